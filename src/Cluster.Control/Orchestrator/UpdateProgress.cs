namespace Cluster.Control.Orchestration;

/// <summary>How far an update is, read from the slots at one time.</summary>
internal sealed class UpdateProgress
{
    private readonly List<UpdateSlot> _outdated = [];

    private UpdateProgress()
    {
    }

    /// <summary>Slots without anything of the new template: those whose task fitted nowhere, those where nothing runs, the rest.</summary>
    public IEnumerable<UpdateSlot> Outdated => _outdated;

    /// <summary>How many more slots may be exchanged now.</summary>
    public int MayExchange { get; private set; }

    /// <summary>Slots whose new task should have come to run long ago.</summary>
    public int Overdue { get; private set; }

    /// <summary>One of them.</summary>
    public TaskRecord? LateTask { get; private set; }

    /// <summary>How long that was waited for.</summary>
    public TimeSpan LatePatience { get; private set; }

    /// <summary>When time alone makes a difference.</summary>
    public ClusterTime? NextChange { get; private set; }

    /// <summary>Every slot that is there has been exchanged, and what is watched has run for long enough.</summary>
    public bool IsOver { get; private set; }

    public static UpdateProgress Of(
        StoreView view, IReadOnlyList<UpdateSlot> slots, ServiceRecord service, UpdatePolicy policy, ClusterTime isHeardBy, DecisionContext context,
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
            if (slot.IsOutdated(service.Template)) progress._outdated.Add(slot);

            // Those that follow a failure are not waited for, nor further slots that fit nowhere.
            if (slot.New is not { } task || !task.IsLive()) continue;
            if (!task.StartAfter.IsNone && (!slot.IsNew || SlotReplacement.HasNoPlace(task))) continue;
            if (runs(task))
            {
                if (progress.IsBefore(task.Status.Since + policy.Delay, context)) open++;
                if (progress.IsBefore(task.Status.Since + policy.Monitor, context)) isQuiet = false;
            }
            else if (UpdateRules.PatienceFor(view, slot, policy, context.Options) is var patience
                && (task.WaitsForOthers || progress.IsBefore(UpdateRules.DeadlineOf(slot, service.Update!, patience, isHeardBy), context)))
            {
                open++;
                isQuiet = false;
            }
            else
            {
                progress.Overdue++;
                (progress.LateTask, progress.LatePatience) = (task, patience);
            }
        }

        progress.IsOver = progress._outdated.Count == 0 && isQuiet;
        progress.Sort(runs);
        bool mayGoOn = service.Update!.Failures == 0 || !progress.IsBefore(service.Update.FailedAt + policy.Delay, context);
        progress.MayExchange = !anyRuns || policy.Parallelism == 0 ? int.MaxValue : mayGoOn ? policy.Parallelism - open : 0;
        return progress;
    }

    private void Sort(Func<TaskRecord?, bool> runs)
    {
        if (_outdated.Count < 2) return;
        List<UpdateSlot> bySlot = [.. _outdated];
        _outdated.Clear();
        _outdated.AddRange(bySlot.Where(static slot => slot.Old is { } old && SlotReplacement.HasNoPlace(old)));
        _outdated.AddRange(bySlot.Where(slot => !runs(slot.Old) && !(slot.Old is { } old && SlotReplacement.HasNoPlace(old))));
        _outdated.AddRange(bySlot.Where(slot => runs(slot.Old)));
    }

    /// <summary>Whether the time is still to come; then it is a time to look again.</summary>
    private bool IsBefore(ClusterTime time, DecisionContext context)
    {
        if (context.Now >= time) return false;
        NextChange = Decision.Earlier(NextChange, time);
        return true;
    }
}
