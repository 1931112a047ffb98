using System.Threading.Channels;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Control.Scaling;
using Cluster.Store;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// Tells this manager's agents which services to report the load of, and passes their reports on to the leader. A
/// report is soon outdated, so it is dropped rather than repeated, and never holds up a session.
/// </summary>
internal sealed class LoadRelay(AgentSessions sessions, NodeReportsClient leader, TimeProvider time)
{
    private const int MaxQueued = 4096, BatchBytes = 256 << 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly Channel<LoadOfNode> _reports = Channel.CreateBounded<LoadOfNode>(
        new BoundedChannelOptions(MaxQueued) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });
    private volatile ManagerMessage? _watch;

    /// <summary>The message for a session that begins, or null if no service is watched. Safe on any thread.</summary>
    public ManagerMessage? Watch => _watch;

    /// <summary>Runs on the event loop.</summary>
    public void Committed(StoreView state, IReadOnlyList<Change> changes)
    {
        if (changes.Any(static change => change.Table == Table.Services
            && ClusterLoad.WatchOf(change.Before as Model.Objects.ServiceRecord)
                != ClusterLoad.WatchOf(change.After as Model.Objects.ServiceRecord)))
            Follow(state);
    }

    /// <summary>Runs on the event loop.</summary>
    public void Follow(StoreView state)
    {
        ManagerMessage message = new() { LoadWatch = new() };
        message.LoadWatch.Services.Add(
            state.Services.Where(ClusterLoad.IsWatched).Select(static one => ClusterLoad.WatchOf(one)!.ToProto()));
        if (message.LoadWatch.Services.Count == 0 && _watch is null) return;
        _watch = message.LoadWatch.Services.Count == 0 ? null : message;
        foreach (Model.Objects.NodeRecord node in state.Nodes)
            (sessions.Find(node.Id)?.Stream as AgentStream)?.TrySend(message);
    }

    /// <summary>Queues an agent's report. Safe on any thread.</summary>
    /// <exception cref="CodecException">The report is malformed, and would spoil those of other nodes.</exception>
    public void Take(NodeId node, LoadOfNode report)
    {
        _ = report.ToModel();
        report.NodeId = node.ToString();
        _reports.Writer.TryWrite(report);
    }

    /// <summary>Sends the reports that have arrived during one call together in the next.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        while (await _reports.Reader.WaitToReadAsync(ct))
        {
            ReportLoadRequest request = new();
            for (int bytes = 0; bytes < BatchBytes && _reports.Reader.TryRead(out LoadOfNode? report);)
            {
                request.Nodes.Add(report);
                bytes += report.CalculateSize();
            }

            using CancellationTokenSource timeout = new(Timeout, time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
            try
            {
                await leader.ReportLoadAsync(request, either.Token);
            }
            catch (Exception e) when (!ct.IsCancellationRequested && e is RpcException or OperationCanceledException)
            {
                // The leader takes the gap as missing figures, and the queued reports are as old as the failed ones.
                while (_reports.Reader.TryRead(out _))
                {
                }
            }
        }
    }
}

/// <summary>
/// Limits the load reports of one session. A surplus report is dropped, because a delay would hold up the heartbeats
/// behind it. An agent's reports pass, also when the network delivers some together.
/// </summary>
internal sealed class LoadRateLimit(TimeProvider time)
{
    private const double AtOnce = 20;

    private double _allowed = AtOnce;
    private long _last = time.GetTimestamp();

    public bool TryPass()
    {
        long now = time.GetTimestamp();
        double earned = time.GetElapsedTime(_last, now) / Model.Scaling.LoadReport.LeastGap;
        (_allowed, _last) = (Math.Min(AtOnce, _allowed + earned), now);
        if (_allowed < 1) return false;
        _allowed--;
        return true;
    }
}
