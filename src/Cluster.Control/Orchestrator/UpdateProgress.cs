namespace Cluster.Control.Orchestrator;

/// <summary>The progress of an update, computed from the slots at one point in time.</summary>
internal sealed class UpdateProgress
{
    private readonly List<UpdateSlot> _outdated = [];

    private UpdateProgress()
    {
    }

    /// <summary>
    /// The slots without a task of the new template: first those whose task fitted nowhere, then those where nothing
    /// runs, then the rest, with the primary last.
    /// </summary>
    public IEnumerable<UpdateSlot> Outdated => _outdated;

    /// <summary>The number of further slots that may be updated now.</summary>
    public int MayExchange { get; private set; }

    /// <summary>The number of slots whose new task has missed its deadline to run.</summary>
    public int Overdue { get; private set; }

    /// <summary>One of the overdue tasks.</summary>
    public TaskRecord? LateTask { get; private set; }

    /// <summary>The timeout that <see cref="LateTask"/> has exceeded.</summary>
    public TimeSpan LateTimeout { get; private set; }

    /// <summary>The next time at which the progress changes without an event.</summary>
    public ClusterTime? NextChange { get; private set; }

    /// <summary>
    /// Whether every available slot has been updated and all monitored tasks have run for long enough.
    /// </summary>
    public bool IsOver { get; private set; }

    public static UpdateProgress Of(
        StoreView view, IReadOnlyList<UpdateSlot> slots, ServiceRecord service, UpdatePolicy policy, ClusterTime isHeardBy, ReconcileContext context,
        Func<TaskRecord?, bool> runs)
    {
        UpdateProgress progress = new();
        int open = 0;
        bool isQuiet = true;
        bool anyRuns = false;
        foreach (UpdateSlot slot in slots)
        {
            anyRuns |= runs(slot.New) || runs(slot.Old);
            if (slot.IsAway) continue;
            if (slot.IsOutdated(service)) progress._outdated.Add(slot);
            if (slot.IsMoving) (open, isQuiet) = (open + 1, false);

            // The update does not wait for restarts after a failure, nor for added slots that fit nowhere.
            if (slot.New is not { } task || !task.IsLive()) continue;
            if (runs(task) && slot.Old is not null) isQuiet = false;
            if (!task.StartAfter.IsNone && (!SlotChanges.IsFirst(view, task) || TaskReplacement.HasNoPlace(task)))
                continue;
            if (runs(task) && task.IsReady)
            {
                // A new task next to an old one has not yet proved that it works.
                if (progress.IsBefore(task.Status.Since + policy.Delay, context) || slot.Old is not null) open++;
                if (progress.IsBefore(task.Status.Since + policy.Monitor, context)) isQuiet = false;
            }
            else if (UpdateFailureRules.TimeoutFor(view, slot, service, context.Options) is var timeout
                && (task.WaitsForOthers
                || progress.IsBefore(UpdateFailureRules.DeadlineOf(slot, service.Update!, timeout, isHeardBy), context)
                    || Volumes.VolumeGroup.RecordsOf(view, task)
                    .Any(volume => progress.IsBefore(DeadlineFor(volume, timeout, context), context))))
            {
                open++;
                isQuiet = false;
            }
            else
            {
                progress.Overdue++;
                (progress.LateTask, progress.LateTimeout) = (task, timeout);
            }
        }

        progress.IsOver = progress._outdated.Count == 0 && isQuiet;
        progress.Sort(runs);
        bool mayGoOn = service.Update!.Failures == 0 || !progress.IsBefore(service.Update.FailedAt + policy.Delay, context);
        progress.MayExchange = !anyRuns || policy.Parallelism == 0 ? int.MaxValue : mayGoOn ? policy.Parallelism - open : 0;
        return progress;
    }

    /// <summary>The time that a volume needs to move does not count against its task.</summary>
    private static ClusterTime DeadlineFor(VolumeRecord volume, TimeSpan timeout, ReconcileContext context) =>
        volume.Move is not null ? context.Now + timeout
        : volume.Event is { Action: VolumeEvent.Moved or VolumeEvent.Failover } arrival ? arrival.At + timeout
        : default;

    private void Sort(Func<TaskRecord?, bool> runs)
    {
        if (_outdated.Count < 2) return;
        List<UpdateSlot> bySlot = [.. _outdated];
        _outdated.Clear();
        _outdated.AddRange(bySlot.Where(static slot => slot.Old is { } old && TaskReplacement.HasNoPlace(old)));
        _outdated.AddRange(bySlot.Where(slot => !runs(slot.Old) && !(slot.Old is { } old && TaskReplacement.HasNoPlace(old))));
        _outdated.AddRange(bySlot.Where(slot => runs(slot.Old)).OrderBy(static slot => (slot.Old!.IsReady, slot.Old.Status.IsPrimary)));
    }

    /// <summary>Whether the time is in the future. If so, it is also noted as a time to check again.</summary>
    private bool IsBefore(ClusterTime time, ReconcileContext context)
    {
        if (context.Now >= time) return false;
        NextChange = ReconcileResult.Earlier(NextChange, time);
        return true;
    }
}
