using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// Drives the timeouts of this manager's sessions on the event loop. Once a second it reports to the leader which
/// agents have sent heartbeats, and whether this manager's disk is full.
/// </summary>
internal sealed partial class SessionReporter(
    ManagerEventLoop control, RaftHost raft, AgentSessions sessions, NodeReportsClient leader, TimeProvider timeProvider,
    ILogger<SessionReporter> logger)
{
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Runs on the event loop, several times per shortest heartbeat period.</summary>
    public void Tick()
    {
        int leaderless = sessions.Tick(control.Committed.Current, !control.Leadership.Current.Leader.IsNone, control.Core.Elapsed).Leaderless;
        if (leaderless > 0) LogNoLeader(logger, leaderless);
    }

    /// <summary>Reports this manager's sessions to the leader until cancelled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        using PeriodicTimer timer = new(ReportPeriod, timeProvider);
        bool wasFull = false;
        while (await timer.WaitForNextTickAsync(ct))
        {
            IReadOnlyList<SessionReport> reports = await control.AskAsync(() => sessions.Report(control.Core.Elapsed), ct);
            DiskSpace room = raft.Room.Current;
            if (reports.Count == 0 && room.Obstacle is null && !wasFull) continue;
            try
            {
                IReadOnlyList<NodeId> over = await leader.ReportAsync(reports, raft.Self, room, timeProvider.GetUtcNow(), ct);
                wasFull = room.Obstacle is not null;
                await control.PostAsync(() => sessions.End(reports, over), ct);
            }
            catch (RpcException e) when (!ct.IsCancellationRequested)
            {
                // The next report supersedes this one; without a leader the sessions end.
                LogReportFailed(logger, e.Status.Detail);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This manager has had no leader for too long: {Count} agents must connect to other managers")]
    private static partial void LogNoLeader(ILogger logger, int count);

    [LoggerMessage(Level = LogLevel.Information, Message = "This manager could not report its agent sessions to the leader: {Reason}")]
    private static partial void LogReportFailed(ILogger logger, string reason);
}
