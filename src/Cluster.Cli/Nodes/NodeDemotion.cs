using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Nodes;

/// <summary>Waits until the quorum no longer counts a demoted manager, so that <c>node rm</c> can follow.</summary>
internal static class NodeDemotion
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public static Task WaitAsync(CliContext context, DaemonConnection daemon, string name, CancellationToken ct) =>
        WaitTimeout.WaitAsync(
            context,
            Timeout,
            $"demoting {name}, which needs a quorum of the other managers: 'cluster node ls' shows their status",
            async ending =>
            {
                while (await IsPendingAsync(daemon, name, ending))
                {
                    await Task.Delay(Period, context.Time, ending);
                }
            },
            ct
        );

    private static async Task<bool> IsPendingAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        try
        {
            GetNodeResponse response = await daemon.Control.GetNodeAsync(new() { Node = name }, daemon.Soon(ct));
            return response.Node is { Manager: not null, Spec.Role: NodeRole.Worker };
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // A demoted leader hands over first.
            return true;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.NotFound)
        {
            // The node that this command talks to has become a worker, or the demoted one is already removed.
            return false;
        }
    }
}
