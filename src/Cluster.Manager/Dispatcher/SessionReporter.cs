using Cluster.Api.V1;
using Cluster.Control.Dispatch;
using Cluster.Manager.Hosting;
using Cluster.Manager.Supervision;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Sessions;

/// <summary>Lets time into the sessions of this manager, on the control thread, and tells the leader once a second who was heard of.</summary>
internal sealed partial class SessionReporter(
    ControlThread control, AgentSessions sessions, NodeReportsClient leader, TimeProvider timeProvider, ILogger<SessionReporter> logger)
{
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(1);

    /// <summary>On the control thread, several times in the shortest heartbeat.</summary>
    public void Tick()
    {
        int leaderless = sessions.Tick(control.Committed.Current, !control.Leadership.Current.Leader.IsNone, control.Core.Elapsed).Leaderless;
        if (leaderless > 0) LogNoLeader(logger, leaderless);
    }

    /// <summary>Tells the leader of the sessions here until cancelled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        using PeriodicTimer timer = new(ReportPeriod, timeProvider);
        while (await timer.WaitForNextTickAsync(ct))
        {
            IReadOnlyList<SessionReport> reports = await control.AskAsync(() => sessions.Report(control.Core.Elapsed), ct);
            if (reports.Count == 0) continue;
            try
            {
                IReadOnlyList<NodeId> over = await leader.ReportAsync(reports, timeProvider.GetUtcNow(), ct);
                await control.PostAsync(() => sessions.End(reports, over), ct);
            }
            catch (RpcException e) when (!ct.IsCancellationRequested)
            {
                // The next report says the same and more; without a leader the sessions end.
                LogReportFailed(logger, e.Status.Detail);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "No leader for too long: {Count} agent sessions end, their agents go to other managers")]
    private static partial void LogNoLeader(ILogger logger, int count);

    [LoggerMessage(Level = LogLevel.Information, Message = "The leader did not take the report of sessions: {Reason}")]
    private static partial void LogReportFailed(ILogger logger, string reason);
}
