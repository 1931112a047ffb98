using System.Threading.Channels;
using Cluster.Control.Dispatcher;
using Cluster.Control.EventLoop;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// Drives the timeouts of this manager's sessions on the event loop. With each tick it reports to the leader which
/// agents have sent heartbeats since the last one, and whether this manager's disk is full.
/// </summary>
internal sealed partial class SessionReporter(
    ManagerEventLoop control, RaftHost raft, AgentSessions sessions, NodeReportsClient leader, TimeProvider timeProvider,
    ILogger<SessionReporter> logger)
{
    private readonly Channel<(IReadOnlyList<SessionReport> Sessions, DiskSpace Room)> _due =
        Channel.CreateBounded<(IReadOnlyList<SessionReport>, DiskSpace)>(1);
    private volatile bool _isReporting, _wasFull;

    /// <summary>Runs on the event loop, and returns the time until it must run again.</summary>
    public TimeSpan Tick()
    {
        Leadership leadership = control.Leadership.Current;
        int leaderless = sessions.Tick(control.Committed.Current, !leadership.Leader.IsNone, control.Core.Elapsed).Leaderless;
        if (leaderless > 0) LogNoLeader(logger, leaderless);
        if (_isReporting) return sessions.TickPeriod;
        IReadOnlyList<SessionReport> reports = sessions.TakeReport(control.Core.Elapsed, leadership.Term);
        DiskSpace room = raft.Room.Current;
        _isReporting = reports.Count > 0 || room.Obstacle is not null || _wasFull;
        if (_isReporting) _due.Writer.TryWrite((reports, room));
        return sessions.TickPeriod;
    }

    /// <summary>Reports this manager's sessions to the leader until cancelled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        await foreach ((IReadOnlyList<SessionReport> reports, DiskSpace room) in _due.Reader.ReadAllAsync(ct))
        {
            try
            {
                IReadOnlyList<NodeId> over = await leader.ReportAsync(reports, raft.Self, room, timeProvider.GetUtcNow(), ct);
                _wasFull = room.Obstacle is not null;
                if (over.Count > 0) await control.PostAsync(() => sessions.End(reports, over), ct);
            }
            catch (RpcException e) when (!ct.IsCancellationRequested)
            {
                // Without a leader the sessions end.
                LogReportFailed(logger, e.Status.Detail);
                await control.PostAsync(sessions.ReportLost, ct);
            }

            _isReporting = false;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This manager has had no leader for too long: {Count} agents must connect to other managers")]
    private static partial void LogNoLeader(ILogger logger, int count);

    [LoggerMessage(Level = LogLevel.Information, Message = "This manager could not report its agent sessions to the leader: {Reason}")]
    private static partial void LogReportFailed(ILogger logger, string reason);
}
