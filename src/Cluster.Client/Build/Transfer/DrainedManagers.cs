using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Build.Transfer;

/// <summary>Moves a context off a drained manager before it builds, if it has another one.</summary>
internal static class DrainedManagers
{
    /// <summary>A build needs no leader, so it does not wait long for the list of nodes.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <param name="daemon">A remote connection with no other call in progress.</param>
    public static async Task AvoidAsync(CliContext context, DaemonConnection daemon, CancellationToken ct)
    {
        Node[] managers = await ListAsync(context, daemon, ct);
        Node[] drained = Array.FindAll(managers, static node => node.Spec.Availability == NodeAvailability.Drain);
        if (drained.Length < managers.Length && IsDrained(daemon.Manager))
        {
            daemon.ChooseAgain(IsDrained);
        }

        bool IsDrained(string address) => Array.Exists(drained, node => IsAt(node, address));
    }

    /// <summary>A context names a manager by the address that it advertises, or by a host name.</summary>
    private static bool IsAt(Node node, string address)
    {
        string host = HostOf(address);
        return host == HostOf(node.Manager.Address) || host.Split('.')[0] == node.Spec.Name;
    }

    private static string HostOf(string address) =>
        Uri.TryCreate($"ssh://{address.Split("://")[^1]}", UriKind.Absolute, out Uri? uri) ? uri.Host : address;

    private static async Task<Node[]> ListAsync(CliContext context, DaemonConnection daemon, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Patience, context.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            return [.. (await daemon.ListNodesAsync(either.Token)).Where(static node => node.Manager is not null)];
        }
        catch (Exception e) when (e is RpcException or CliException or OperationCanceledException)
        {
            ct.ThrowIfCancellationRequested();
            return []; // the build reports what is wrong with the connection
        }
    }
}
