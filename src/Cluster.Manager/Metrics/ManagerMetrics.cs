using Cluster.Control.Dispatcher;
using Cluster.Control.Volumes;
using Cluster.Manager.Dispatcher;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Metrics;
using Cluster.Model.Time;
using Cluster.Raft;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>
/// Collects a manager's metrics about itself and the cluster. It makes short queries to Raft and the event loop,
/// and reads everything else on the caller's thread from published state or files.
/// </summary>
internal sealed class ManagerMetrics(
    RaftHost raft, ManagerEventLoop control, AgentSessions sessions, AssignmentMessages assignments, ControlLoopMeter loops, FailedTasks failed,
    Control.Api.ServiceCountCache counts, NodeReports reports, FailoverCounts failovers, Alerts.AlertRunner alerts, string logDirectory,
    int maxRequests)
{
    public async Task WriteAsync(MetricsText text, CancellationToken ct)
    {
        RaftStatus status = await raft.DescribeAsync(ct);
        (int Served, int Unacknowledged, int Waiting) now = await control.AskAsync(
            () => (sessions.Count, control.Core.UnacknowledgedEntries, control.Core.WaitingChanges), ct);
        StoreSnapshot committed = control.Committed.Current;
        RaftMetrics.Write(text, status, control.Core.AppliedIndex, committed);
        StoreMetrics.WriteDisk(text, logDirectory, status.LastIndex + 1 - status.FirstIndex);
        StoreMetrics.Write(text, committed, maxRequests);
        text.Gauge("cluster_control_unacknowledged_entries", "Changes on the leader waiting for a majority of managers.", now.Unacknowledged);
        text.Gauge("cluster_control_waiting_changes", "Changes on the leader waiting to be applied.", now.Waiting);
        (long passes, double seconds, long rows) = (loops.Passes, loops.Time.TotalSeconds, loops.Rows);
        text.Counter("cluster_orchestrator_passes_total", "Passes of the leader's control loops.", passes);
        text.Counter("cluster_orchestrator_seconds_total", "Time spent in the leader's control loops.", seconds);
        text.Counter("cluster_orchestrator_rows_written_total", "Rows written by the leader's control loops.", rows);
        text.Counter("cluster_kernel_passes_total", "Former name of cluster_orchestrator_passes_total.", passes);
        text.Counter("cluster_kernel_seconds_total", "Former name of cluster_orchestrator_seconds_total.", seconds);
        text.Counter(
            "cluster_kernel_rows_written_total", "Former name of cluster_orchestrator_rows_written_total.", rows);
        text.Gauge("cluster_agent_sessions", "Agent sessions on this manager.", now.Served);
        text.Counter("cluster_assignments_sent_total", "Assignments that this manager has sent to nodes.", assignments.Sent.Items);
        text.Counter("cluster_assignment_bytes_sent_total",
            "Bytes of assignment messages that this manager has sent to nodes.", assignments.Sent.Bytes);
        ClusterMetrics.Write(text, committed, counts, failed);
        (ClusterTime time, ClusterTime scheduleTime, VolumeHealth[] volumes) =
            await control.AskAsync(() => (control.Core.Now, control.Core.ScheduleNow, JudgeVolumes(committed)), ct);
        JobMetrics.Write(text, committed, time, time - scheduleTime);
        DrillMetrics.Write(text, committed);
        GitMetrics.Write(text, committed);
        VolumeMetrics.WriteReplicas(text, volumes);
        VolumeMetrics.WriteFailovers(text, committed, failovers);
        VolumeMetrics.WriteMissingData(text, committed);
        Alerts.AlertMetrics.Write(text, committed, alerts, control.IsLeading);
    }

    /// <summary>Runs on the event loop.</summary>
    private VolumeHealth[] JudgeVolumes(StoreSnapshot committed) => control.IsLeading
        ? [.. VolumeMetrics.Replicated(committed).Select(volume => reports.Volumes.HealthOf(committed, volume, control.Core.Now))]
        : [];
}
