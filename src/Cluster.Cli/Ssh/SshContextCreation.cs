using Cluster.Api.V1;
using Cluster.Client.Ssh;

namespace Cluster.Cli.Ssh;

/// <summary>Makes an SSH context for the nodes of an existing cluster.</summary>
internal static class SshContextCreation
{
    /// <summary>Connects as the context will, so that a context which is saved also works.</summary>
    public static async Task<SshContext> DiscoverAsync(
        CliContext context,
        IReadOnlyList<SshAddress> addresses,
        CancellationToken ct
    )
    {
        await using SshHosts hosts = new(context, SudoPassword.None);
        SshContext? found = null;
        foreach (SshAddress address in addresses)
        {
            SshHost host = hosts.Get(address);
            await host.LogInAsync(Privilege.DaemonSocket, ct);
            GetNodeStatusResponse status = await host.GetStatusAsync(ct);
            ClusterHosts.RequireMember(host, status, found?.ClusterId);
            found = (found ?? new SshContext(status.ClusterId, [])).With(SshNode.Of(address, status));
        }

        return found is not null && found.Managers.Any()
            ? found
            : throw new CliException("all of these nodes are workers: give the address of a manager too");
    }
}
