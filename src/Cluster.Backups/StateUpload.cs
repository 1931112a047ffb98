using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Backups;

/// <summary>Makes this machine the only manager of the cluster in a backup.</summary>
internal static class StateUpload
{
    private const int PartBytes = 256 << 10;

    private const string EncryptionNote =
        "Traffic encryption is off in this backup. If you turned it on later, the first node that reconnects turns it "
        + "on again. New nodes, and nodes that join again, cannot: "
        + "run 'cluster node update --encrypt-traffic' before they join.";

    /// <param name="daemon">This machine's daemon.</param>
    /// <param name="settings">The node's name and addresses.</param>
    /// <param name="content">The unencrypted backup.</param>
    /// <param name="context">Gets the result.</param>
    /// <param name="ct">After a cancellation, the machine has all of the state or none.</param>
    /// <returns>The manager's address.</returns>
    public static async Task<string> SendAsync(
        DaemonConnection daemon,
        RestoreRequest settings,
        Stream content,
        CliContext context,
        CancellationToken ct
    )
    {
        using AsyncClientStreamingCall<RestoreRequest, InitResponse> call = daemon.Node.Restore(cancellationToken: ct);
        InitResponse response = await Upload.SendAsync(
            daemon,
            call,
            content,
            PartBytes,
            part => new RestoreRequest(settings) { Data = part },
            ct
        );
        await context.Output.WriteLineAsync(
            $"Cluster restored: this node ({response.NodeId}) is its only manager, at {response.ManagerAddress}."
        );
        await context.Output.FlushAsync(ct);
        if (response.TrafficUnencrypted)
        {
            await context.Error.WriteLineAsync(EncryptionNote);
        }

        await RestoredIdentities.ReportAsync(context, settings, response);
        return response.ManagerAddress;
    }

    /// <summary>Returns what to do when only the state was restored, so that the old nodes have the data.</summary>
    public static string AdviceFor(string managerAddress) =>
        $"The other nodes look for the old managers' addresses. Unless {managerAddress} is one of them, "
        + "each node must join again:\n"
        + "  here:         cluster node rm --force NODE    (prints how to add its labels again)\n"
        + "  on the node:  cluster node leave --force      (stops its tasks)\n"
        + "  on the node:  the command that 'cluster node join-token worker' prints here\n"
        + "Start the old managers one at a time: together they would restore the old cluster's quorum. "
        + "Each returns as a worker.\n"
        + "For about 20 seconds, lists still show the nodes and tasks of the backup. "
        + "If this machine was a node before, remove its old entry (such as m1-2) with 'cluster node rm'.\n"
        + "Services with volumes wait until the nodes have reported their data, and then follow it, "
        + "also if it has moved since the backup.\n"
        + "If data is lost, 'cluster explain SERVICE' names the command that restores or releases it.";
}
