using Cluster.Api.V1;
using Cluster.Rpc;
using Grpc.Core;

namespace Cluster.Client.Ssh;

/// <summary>Finds the first node of an SSH context that responds and is a manager of its cluster.</summary>
internal static class SshManagerProbe
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Blocks, as <see cref="ManagerProbe"/> does, so that no deadline of a call runs while ssh prompts.</summary>
    /// <exception cref="CliException">No node will do.</exception>
    public static RpcChannel Connect(CliContext context, SshContext target, bool mayPrompt)
    {
#pragma warning disable VSTHRD002 // This program has no synchronization context to deadlock with.
        return ConnectAsync(context, target, mayPrompt).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }

    private static async Task<RpcChannel> ConnectAsync(CliContext context, SshContext target, bool mayPrompt)
    {
        List<string> failures = [];
        foreach (SshNode node in target.Nodes)
        {
            SshProgram ssh = new(context, node.Address) { MayPrompt = mayPrompt };
            HostShell shell = new(node.Address.ToString(), ssh.StartShell, SudoPassword.None, context.Time);
            try
            {
                return await ConnectAsync(shell, target.ClusterId, context.Time);
            }
            catch (CliException e)
            {
                failures.Add(e.Message);
            }
        }

        throw new CliException($"no manager of the context responds: {string.Join("; ", failures.Distinct())}");
    }

    private static async Task<RpcChannel> ConnectAsync(HostShell shell, string clusterId, TimeProvider time)
    {
        RpcChannel channel = DaemonTunnel.CreateChannel(
            shell,
            await DaemonTunnel.DialAsync(shell, CancellationToken.None)
        );
        string? obstacle;
        try
        {
            DateTime deadline = time.GetUtcNow().UtcDateTime + StatusTimeout;
            LocalNode.LocalNodeClient node = new(channel);
            obstacle = ObstacleOf(await node.GetStatusAsync(new GetNodeStatusRequest(), deadline: deadline), clusterId);
        }
        catch (RpcException e)
        {
            obstacle = $"clusterd does not respond ({e.Status.Detail})";
        }

        if (obstacle is null)
        {
            return channel;
        }

        await channel.DisposeAsync();
        throw new CliException($"{shell.Name}: {obstacle}");
    }

    private static string? ObstacleOf(GetNodeStatusResponse status, string clusterId) =>
        status switch
        {
            { State: LocalNodeState.Inactive } => "it is in no cluster",
            { State: LocalNodeState.Locked } => "it is locked: run 'cluster node unlock' there",
            { State: not LocalNodeState.Active } => $"its roles have not started {status.Error}".TrimEnd(),
            _ when clusterId.Length > 0 && status.ClusterId != clusterId => "it belongs to another cluster",
            { Role: not NodeRole.Manager } => "it is a worker",
            _ => null,
        };
}
