using System.Threading.Channels;
using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Logs;
using Cluster.Model.Logs;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.RouteLogs;

/// <summary>
/// One reader's search of the access logs of all nodes. Entries are merged by time until all nodes have caught up; later
/// ones are passed on as they arrive.
/// </summary>
internal sealed class RouteLogSearch(
    RouteLogPlan plan,
    NodeRouteLogClient client,
    Observed<StoreSnapshot> committed,
    TimeProvider time
) : IDisposable
{
    private const int MaxOpenings = 64;
    private const int MaxQueuedBatches = 16;

    private static readonly TimeSpan WatchPeriod = TimeSpan.FromSeconds(1);

    private readonly Channel<V1.RouteLogBatch> _live = Channel.CreateBounded<V1.RouteLogBatch>(MaxQueuedBatches);
    private readonly SemaphoreSlim _openings = new(MaxOpenings);
    private readonly Dictionary<NodeId, Task> _running = [];
    private readonly long _beganTicks = time.GetUtcNow().UtcTicks;
    private AccessLogMode _mode;

    public async Task RunAsync(IAsyncStreamWriter<V1.RouteLogBatch> responses, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task watching = Task.CompletedTask;
        try
        {
            NodeRouteLog[] nodes =
            [
                .. plan.NodesIn(committed.Current).Select(node => Start(node, hasJoined: false, ending.Token)),
            ];
            RouteLogMerger merger = new(plan.Tail, responses);
            await merger.RunAsync(nodes.Select(static node => node.History), ct);
            V1.RouteLogBatch last = new()
            {
                CaughtUp = true,
                Incomplete = nodes.Any(static node => node.HasFailedUnexpectedly),
                Positions = { merger.Positions },
                Warnings = { plan.Warnings, DescribeMissing(nodes), DescribeNewMode() },
            };
            await responses.WriteAsync(last, ct);
            if (!plan.Follows)
            {
                return;
            }

            watching = WatchAsync(ending.Token);
            await foreach (V1.RouteLogBatch batch in _live.Reader.ReadAllAsync(ct))
            {
                await responses.WriteAsync(batch, ct);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await watching;
            await Task.WhenAll(_running.Values);
        }
    }

    public void Dispose() => _openings.Dispose();

    private NodeRouteLog Start(NodeRecord node, bool hasJoined, CancellationToken ct)
    {
        NodeRouteLog log = new(node, plan, client, committed, time)
        {
            Live = _live.Writer,
            Openings = _openings,
            BeganTicks = _beganTicks,
        };
        _running[node.Id] = log.RunAsync(hasJoined, ct);
        return log;
    }

    /// <summary>Adds the nodes that join, and completes the live channel at the end of the time range. Never throws.</summary>
    private async Task WatchAsync(CancellationToken ct)
    {
        try
        {
            while (time.GetUtcNow().UtcTicks <= plan.Filter.UntilTicks)
            {
                await Task.Delay(WatchPeriod, time, ct);
                foreach (NodeRecord node in plan.NodesIn(committed.Current))
                {
                    if (node.Status.State == NodeState.Ready && !_running.ContainsKey(node.Id))
                    {
                        Start(node, hasJoined: true, ct);
                    }
                }

                if (DescribeNewMode() is [var warning])
                {
                    await _live.Writer.WriteAsync(new() { Warnings = { warning } }, ct);
                }
            }

            await Task.WhenAll(_running.Values);
            _live.Writer.TryComplete();
        }
        catch (Exception e)
        {
            _live.Writer.TryComplete(e);
        }
    }

    private string[] DescribeMissing(NodeRouteLog[] nodes)
    {
        MissingNodes missing = new();
        foreach (NodeRouteLog node in nodes.Where(static node => node.Failure is not null))
        {
            missing.Add(node.Name, node.Failure!);
        }

        foreach (RemovedNode node in plan.RemovedNodesIn(committed.Current))
        {
            missing.Add(node.Name, MissingNodes.Removed);
        }

        return missing.ToWarnings();
    }

    private string[] DescribeNewMode()
    {
        AccessLogMode before = _mode;
        _mode = RouteCommands.SettingsOf(committed.Current).Proxy.AccessLog;
        return _mode switch
        {
            _ when _mode == before => [],
            AccessLogMode.Off => ["the access log is off: 'cluster route config --access-log on' turns it on"],
            AccessLogMode.Errors =>
            [
                "only errors are logged: 'cluster route config --access-log on' logs all requests",
            ],
            _ => ["all requests are logged again"],
        };
    }
}
