using Cluster.Model.Parsing;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Performs the <see cref="UpdateTrial"/> of a canary or blue-green update. Each step starts new tasks beside old ones,
/// gives them their share when all work, and pauses. Afterwards a rolling update stops the old tasks and replaces those
/// that are left. The methods return null after changing the service, and false if the budget ran out.
/// </summary>
internal sealed partial class Updater
{
    /// <summary>The old tasks of blue-green are measured for at least this long before the switch.</summary>
    private static readonly TimeSpan LeastBaseline = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A new leader watches a trial for this long before it ends a pause, unless the pause is shorter.
    /// </summary>
    private static readonly TimeSpan LeastWatch = TimeSpan.FromSeconds(30);

    private readonly Dictionary<ServiceId, UpdateWatch> _watches = [];

    public void OnLoad(ServiceId service, WorkQueue queue)
    {
        if (_watches.ContainsKey(service)) queue.Services.Add(service);
    }

    /// <summary>Says why the requests to the new tasks call for a rollback; null if they do not.</summary>
    private string? FindFault(StoreView view, ServiceRecord service, ReconcileContext context)
    {
        if (!UpdateWatch.IsNeeded(service)) return null;
        if (_watches.GetValueOrDefault(service.Id) is not { } watch || watch.Template != service.Template)
            _watches[service.Id] = watch = new(service.Template, context.Now);
        return watch.FindFault(view, service, context.Load.Of(service.Id), context.Now);
    }

    /// <summary>Returns the check of the update's responses, or null if it has none.</summary>
    private ResponseCheck? ResponsesOf(ServiceRecord service) =>
        UpdateWatch.IsNeeded(service) ? _watches.GetValueOrDefault(service.Id)?.Responses : null;

    /// <summary>Looks at the service again soon, because test requests and their time limits cause no event.</summary>
    private bool AwaitResponses(ServiceRecord service, ReconcileContext context)
    {
        LookAgain(service.Id, context.Now + ResponseCheck.LookPeriod);
        return true;
    }

    /// <summary>
    /// Stops the tasks of the side that was given up. One that is the only running task of its slot gets traffic again,
    /// until the update replaces it.
    /// </summary>
    private bool? Withdraw(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        UpdateStatus update = service.Update!;
        foreach (TaskRecord task in transaction.TasksOfService(service.Id))
        {
            if (!task.IsCurrent() || task.Template != update.Withdrawn) continue;
            bool isReplaced = transaction.TasksOfSlot(service.Id, task.Slot).Any(
                other => other.IsCurrent() && other.Template != task.Template && (Runs(other) || !Runs(task)));
            if (!isReplaced) continue;
            if (!context.HasRoom(1)) return false;
            TaskReplacement.Retire(task, context);
        }

        return Put(service, update with { Withdrawn = default }, context);
    }

    private bool? Try(
        WorkingTransaction transaction, ServiceRecord service, UpdateTrial trial, ReconcileContext context)
    {
        foreach (TaskRecord task in _slots.Superseded)
        {
            if (!context.HasRoom(1)) return false;
            TaskReplacement.Retire(task, context);
        }

        // An update that this one has superseded may have left tasks that only pull an image.
        foreach (TaskRecord task in _slots.Slots.Select(static slot => slot.PrePull).OfType<TaskRecord>())
        {
            if (!context.HasRoom(1)) return false;
            PrePull.End(task, context);
        }

        UpdateStatus update = service.Update!;
        UpdatePolicy policy = UpdateFailureRules.PolicyOf(transaction, service);
        if (update.Failures > policy.MaxFailureRatio * _slots.Slots.Count && (update.IsGoingOn || trial.Share > 0))
            return Fail(transaction, service, goesBack: true, update.Detail, context);
        if (_slots.Slots.All(static slot => slot.Old is null)) return Put(service, EndOfTrial(update), context);
        UpdateTrial balanced = Balance(trial);
        if (balanced.Share < trial.Share && FindOverdue(transaction, service, context) is { } overdue)
            return Fail(transaction, service, goesBack: true, $"the new tasks did not stay ready: {overdue.Status.Error}", context);
        if (balanced != trial) return Put(service, balanced, context);
        if (update.IsPaused) return true;
        if (trial.IsReached && context.Now >= EndOfPause(service, trial))
        {
            if (_slots.Slots.FirstOrDefault(slot => Runs(slot.New) && !slot.New!.IsReady) is { New: not null } unready)
                return AwaitReadiness(transaction, service, unready, context);
            if (ResponsesOf(service)?.HoldsNextStep(service, context.Now) == true) return AwaitResponses(service, context);
            int next = trial.Strategy == UpdateStrategy.Canary
                ? policy.StepsOrDefault().First(step => step > trial.Share)
                : 100;
            return next == 100
                ? Put(service, EndOfTrial(update), context)
                : Put(service, trial with { Target = next, ReachedAt = default }, context);
        }

        if (trial.IsReached) LookAgain(service.Id, EndOfPause(service, trial));
        return StartNew(transaction, service, trial, policy, context);
    }

    /// <summary>Tasks that are ready only without traffic would be switched to and from forever, so their deadline is not renewed.</summary>
    private TaskRecord? FindOverdue(StoreView view, ServiceRecord service, ReconcileContext context) =>
        _slots.Slots
            .Where(slot => Runs(slot.New))
            .FirstOrDefault(slot => context.Now - slot.New!.Meta.CreatedAt >= UpdateFailureRules.TimeoutFor(view, slot, service, context.Options))
            .New;

    /// <summary>Holds the next step for a new task that is no longer ready.</summary>
    private bool? AwaitReadiness(WorkingTransaction transaction, ServiceRecord service, UpdateSlot slot, ReconcileContext context)
    {
        TimeSpan timeout = UpdateFailureRules.TimeoutFor(transaction, slot, service, context.Options);
        ClusterTime deadline = UpdateFailureRules.DeadlineOf(slot, service.Update!, timeout, _isHeardBy);
        if (context.Now >= deadline) return Fail(transaction, service, goesBack: true, Late(service, slot.New!, timeout), context);
        LookAgain(service.Id, deadline);
        return true;
    }

    private ClusterTime EndOfPause(ServiceRecord service, UpdateTrial trial)
    {
        ClusterTime end = trial.EndOfPause(service.Spec.Update);
        if (end.IsNone || _watches.GetValueOrDefault(service.Id) is not { } watch) return end;
        TimeSpan pause = service.Spec.Update.PauseOrDefault();
        ClusterTime watched = watch.Since + (pause < LeastWatch ? pause : LeastWatch);
        return watched > end ? watched : end;
    }

    /// <summary>Gives the new tasks the step's share.</summary>
    private bool? Reach(ServiceRecord service, UpdateTrial trial, ReconcileContext context)
    {
        if (trial.Target == 100 && _watches.GetValueOrDefault(service.Id) is { } watch)
        {
            if (context.Now < watch.Since + LeastBaseline)
            {
                LookAgain(service.Id, watch.Since + LeastBaseline);
                return true;
            }

            trial = trial with { Baseline = watch.Old };
        }

        return Put(service, trial with { Share = trial.Target, ReachedAt = context.Now }, context);
    }

    /// <summary>Adapts the traffic to the tasks that run now.</summary>
    private UpdateTrial Balance(UpdateTrial trial)
    {
        int running = _slots.Slots.Count(slot => Runs(slot.New) && slot.New!.IsReady);
        int[] old = [.. _slots.Slots.Where(slot => Runs(slot.Old)).Select(static slot => slot.Number)];

        // All new tasks are unready, or lost with their nodes. The old ones serve until there are others.
        if (trial.Share == 100 && running == 0 && old.Length > 0) return trial with { Share = 0, ReachedAt = default };
        int resting = trial.Share is 0 or 100 ? 0 : DeploymentStrategyRules.CountResting(trial.Share, running, old.Length);
        return trial with { RestingSlots = resting == 0 ? 0 : old[resting - 1] };
    }

    /// <summary>Starts the tasks that the step lacks, and gives them its share when they work.</summary>
    private bool? StartNew(
        WorkingTransaction transaction, ServiceRecord service, UpdateTrial trial, UpdatePolicy policy,
        ReconcileContext context)
    {
        // Where even the old task has no place, a new one is not waited for.
        UpdateSlot[] slots = [.. _slots.Slots.Where(
            static slot => slot.New is not null || (slot.Old is { } old && !TaskReplacement.HasNoPlace(old)))];
        int wanted = DeploymentStrategyRules.CountNew(trial.Target, slots.Length);
        int missing = wanted - slots.Count(static slot => slot.New is not null);
        if (missing > 0 && !DependencyGates.Admit(transaction, service))
        {
            _blocked.Add(service.Id);
            return true;
        }

        foreach (UpdateSlot slot in slots.Where(static slot => slot is { New: null, IsMoving: false }).Take(missing))
        {
            if (!context.HasRoom(TaskReplacement.Rows)) return false;
            TaskReplacement.ToNewTemplate(transaction, service, slot.Old!, isBeside: true, context);
            TimeSpan timeout = UpdateFailureRules.TimeoutFor(transaction, slot, service, context.Options);
            LookAgain(service.Id, context.Now + timeout);
        }

        if (trial.IsReached) return true;
        if (wanted == 0) return Put(service, EndOfTrial(service.Update!), context);
        UpdateSlot? late = null;
        foreach (UpdateSlot slot in slots.Where(static slot => slot.New is not null))
        {
            if (TaskHandover.IsReady(transaction, slot.New!, policy, context.Now, out ClusterTime? again))
            {
                wanted--;
                continue;
            }

            TimeSpan timeout = UpdateFailureRules.TimeoutFor(transaction, slot, service, context.Options);
            ClusterTime deadline = UpdateFailureRules.DeadlineOf(slot, service.Update!, timeout, _isHeardBy);
            if (again is null && context.Now >= deadline) late = slot;
            else LookAgain(service.Id, again ?? deadline);
        }

        if (wanted <= 0) return Reach(service, trial, context);
        if (late is not { New: { } task } overdue) return true;
        TimeSpan allowed = UpdateFailureRules.TimeoutFor(transaction, overdue, service, context.Options);
        return Fail(transaction, service, goesBack: true, Late(service, task, allowed), context);
    }

    /// <summary>After the switch, the old tasks must not get traffic again before they are stopped.</summary>
    private static UpdateStatus EndOfTrial(UpdateStatus update) => update with
    {
        Trial = null,
        Withdrawn = update.Trial is { Share: 100 } trial ? trial.From : default,
        Message = update.IsPaused ? update.Message
            : $"{PolicyNames.Of(update.Trial!.Strategy)}: the old tasks are being replaced",
    };

    /// <summary>The message of a pause or of a failure stays.</summary>
    private static bool? Put(ServiceRecord service, UpdateTrial trial, ReconcileContext context)
    {
        UpdateStatus update = service.Update!;
        string message = update.IsPaused || update.Failures > 0 ? update.Message : trial.Describe(service.Spec.Update);
        return Put(service, update with { Trial = trial, Message = message }, context);
    }

    private static bool? Put(ServiceRecord service, UpdateStatus update, ReconcileContext context)
    {
        if (!context.HasRoom(1)) return false;
        context.Put(service, service with { Update = update });
        return null;
    }
}
