using Cluster.Agent.Volumes;
using Cluster.Model.Volumes;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Holds tasks back while their volumes are not ready or are not the assigned data, and stops them when the lease of a
/// volume ends.
/// </summary>
internal sealed partial class TaskController
{
    /// <summary>How often a task that lacks its data looks for it again.</summary>
    private static readonly TimeSpan DataPollPeriod = TimeSpan.FromSeconds(2);

    private readonly SortedSet<TaskId> _waitingForVolumes = [];

    public required VolumeController Volumes { private get; init; }

    /// <summary>Called at the end of every event, before the gates.</summary>
    public void FollowVolumes(ClusterTime now)
    {
        if (!IsAdopted) return;
        Volumes.Advance(now);
        if (Volumes.IsEmpty && _waitingForVolumes.Count == 0) return;
        foreach (StoredTask task in store.All.ToArray())
        {
            if (task is { MayRun: true, IsEnding: false } && Volumes.FindExpired(task, now) is { } volume)
            {
                task.Verdict = StopVerdict.Fenced(volume);
                step.Do(new AgentEffect.LogDecision(
                    task.Id, $"is fenced: neither a leader nor all nodes with a replica of {volume} have renewed its lease"));
                Advance(task, now);
            }
            else if (task is { MayRun: true, IsEnding: false } && Volumes.MustStopForFinalSync(task))
            {
                task.Verdict = StopVerdict.NodeShutdown;
                Advance(task, now);
            }
            else if (_waitingForVolumes.Remove(task.Id))
            {
                Advance(task, now);
            }
        }

        _waitingForVolumes.RemoveWhere(id => store.Find(id) is null);
    }

    private bool WaitsForVolume(StoredTask task, ClusterTime now)
    {
        if (Volumes.FindWait(task, now) is not var (volume, error)) return WaitsForData(task);
        task.VerifiedVolumes = [];
        _waitingForVolumes.Add(task.Id);
        store.Explain(task, $"waiting for volume {volume}", error);
        return true;
    }

    /// <summary>Looks for the task's data, unless it was just found. A process that may run already is past that.</summary>
    private bool WaitsForData(StoredTask task)
    {
        ValueList<ExpectedVolume> expected = ExpectedVolumesOf(task);
        if (expected.IsEmpty || expected == task.VerifiedVolumes || task.MayRun) return false;
        Begin(task, new TaskOperation.FindVolumes([.. expected.Select(static volume => volume.Name)]));
        return true;
    }

    private void VolumesFound(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        if (task.IsEnding) return;
        if (outcome is OperationOutcome.Failed failed) RetryLater(task, "checking the volumes", failed.Error, now);
        if (outcome is not OperationOutcome.VolumesFound found) return;
        foreach (ExpectedVolume expected in ExpectedVolumesOf(task))
        {
            HeldVolume? held = found.Volumes.FirstOrDefault(volume => volume.Name == expected.Name);
            if (VolumeProblems.Find(expected, held?.Identity) is not { } problem) continue;
            store.Explain(task, $"waiting for volume {expected.Name}", problem);
            task.NotBefore = now + DataPollPeriod;
            _timers.Set(task.Id, task.NotBefore);
            return;
        }

        task.VerifiedVolumes = ExpectedVolumesOf(task);
    }

    /// <summary>The runtime checks the paths of bind mounts, which have no identity.</summary>
    private static ValueList<ExpectedVolume> ExpectedVolumesOf(StoredTask task) =>
        task.Assignment!.Volumes.IsEmpty ? [] : [.. task.Assignment.Volumes.Where(static volume => !HostPaths.IsPath(volume.Name))];

    /// <summary>
    /// A task that stops for a shutdown is replaced like the machine's other tasks: when the node is down or back. An
    /// earlier report would use up a restart attempt. A move that has asked for the stop does wait for the report.
    /// </summary>
    public static bool IsReportDeferred(StoredTask task) =>
        task is { Verdict.Cause: TaskCause.NodeShutdown, Assignment.DesiredState: < TaskState.Shutdown };
}
