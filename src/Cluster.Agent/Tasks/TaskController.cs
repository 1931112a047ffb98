using Cluster.Agent.Runtime;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Decides the next operation for a task. <see cref="Advance"/> is called after anything that may affect the task, and
/// <c>OperationEnded</c> (in another file) with an operation's outcome. Level-triggered: it compares the task's current
/// and desired state, and ignores how the task got there. A task has one operation at a time; preparations, starts and
/// removals each pass a concurrency gate.
/// </summary>
internal sealed partial class TaskController(AgentCoreOptions options, SecretStore files, TaskStore store, StepBuilder step)
{
    /// <summary>How long to wait for the exit code of a process that has been stopped.</summary>
    private static readonly TimeSpan ExitCodeTimeout = TimeSpan.FromSeconds(10);

    private readonly OperationGate _preparationGate = new(options.ParallelPreparations);
    private readonly OperationGate _startGate = new(options.ParallelStarts);
    private readonly OperationGate _removalGate = new(options.ParallelStarts);
    private readonly NetworkHolders _holders = new();
    private readonly TaskTimers _timers = new();
    private long _lastOperationId;
    private bool _isOpen;

    /// <summary>No operation starts until this is set: the agent must first know what exists on the machine.</summary>
    public bool IsAdopted { get; set; }

    /// <summary>No preparation or removal starts while the networks are being reconciled.</summary>
    public bool AreNetworksBusy { get; set; }

    public required LocalRestarter Restarter { get; init; }

    public ClusterTime? NextWake =>
        AgentCore.Earlier(AgentCore.Earlier(_timers.Next, _checks.Next), AgentCore.Earlier(_drains.Next, _refreshes.Next));

    public void FireTimers(ClusterTime now)
    {
        while (_timers.TryTakeDue(now, out TaskId taskId))
        {
            if (store.Find(taskId) is not { } task) continue;
            if (task.Operation is { Kind: TaskOperation.Wait } operation && task.IsStopped) Cancel(task, operation);
            Advance(task, now);
        }

        BeginChecks(now);
        GoOnDraining(now);
        RefreshAgain(now);
    }

    /// <summary>Starts queued operations for which a gate has room. Called at the end of every event.</summary>
    public void DrainGates(ClusterTime now)
    {
        if (AreNetworksBusy) return;
        _isOpen = true;
        while (_startGate.TryDequeue(out TaskId taskId) || _preparationGate.TryDequeue(out taskId) || _removalGate.TryDequeue(out taskId))
        {
            if (store.Find(taskId) is not { } task) continue;
            task.IsQueued = false;
            Advance(task, now);
        }

        _isOpen = false;
    }

    public void StatusesAcknowledged(ClusterTime now)
    {
        foreach (TaskId taskId in Restarter.LeaderResponded()) Advance(store.Find(taskId)!, now);
    }

    public void Advance(StoredTask task, ClusterTime now)
    {
        if (!IsAdopted) return;
        if (Restarter.Advance(task, now) is { } restartAt)
        {
            EndChecks(task);
            _timers.Set(task.Id, restartAt);
            return;
        }

        if (task is { Status.Cause: TaskCause.AwaitingRestart, Assignment.RestartsIfUnhealthy: true, IsEnding: false })
            Condemn(task, task.Status.Error, now);
        if (!task.IsEnding && (task.IsTerminal || !task.IsWantedToRun)) BeginEnding(task, now);
        if (task.IsTerminal) EndDraining(task);
        if (task.Operation is { } operation)
        {
            bool isInTheWay = operation.Kind is TaskOperation.Prepare or TaskOperation.FindVolumes
                || (operation.Kind is TaskOperation.Start or TaskOperation.Wait && task.MayRun);
            if (task.IsEnding && isInTheWay && task.Drain is null) Cancel(task, operation);
            return;
        }

        if (task.IsQueued || task.NotBefore > now) return;
        if (task.IsEnding) AdvanceToEnd(task, now);
        else AdvanceToRun(task, now);
    }

    /// <summary>
    /// Acquires the ports and addresses of a task that was found on the machine, since its network may still exist.
    /// </summary>
    public void HoldPorts(StoredTask task)
    {
        if (task.Presence is ContainerPresence.Prepared or ContainerPresence.Started) _holders.Take(task);
        else if (task.Presence == ContainerPresence.Partial) _holders.TakeOrFindHeld(task);
    }

    /// <summary>
    /// Returns whether the task's network should exist: the task is running, may be running, or will run.
    /// </summary>
    public bool NeedsNetwork(StoredTask task) => task.Presence is ContainerPresence.Partial or ContainerPresence.Prepared or ContainerPresence.Started
        && task.Assignment is not null && (task.MayRun || !task.IsEnding) && _holders.Holds(task);

    private void BeginEnding(StoredTask task, ClusterTime now)
    {
        task.IsEnding = true;
        task.Failures = 0;
        task.NotBefore = default;
        _timers.Clear(task.Id);
        _preparationGate.Remove(task.Id);
        _startGate.Remove(task.Id);
        _removalGate.Remove(task.Id);
        task.IsQueued = false;
        EndChecks(task);
        BeginDraining(task, now);
    }

    private void AdvanceToRun(StoredTask task, ClusterTime now)
    {
        switch (task.Presence)
        {
            case ContainerPresence.None or ContainerPresence.Partial:
                if (!WaitsForVolume(task, now)) Prepare(task, now);
                break;
            case ContainerPresence.Prepared:
                if (task.Status.State < TaskState.Ready) store.Enter(task, TaskState.Ready, "prepared", now);
                if (task.Assignment!.DesiredState < TaskState.Running || WaitsForPredecessor(task)) return;
                if (WaitsForVolume(task, now)) return;
                if (!PassGate(_startGate, task, isUrgent: false)) return;
                if (task.Status.State < TaskState.Starting) store.Enter(task, TaskState.Starting, "starting", now);
                task.MayRun = true;
                Begin(task, new TaskOperation.Start(PortsOf(task)) { IsOneOff = IsOneOff(task) });
                break;
            case ContainerPresence.Started:
                // Where it was found running: one that is not healthy yet has been starting since then.
                WatchHealth(task, task.Status.LocalRestarts?.LastAt ?? task.Status.Since, now);
                Begin(task, new TaskOperation.Wait { OneOffStop = IsOneOff(task) ? TaskPlanner.Stop(task.Assignment) : null });
                ReloadSecrets(task);
                break;
            case ContainerPresence.Ended when task.IsRestarting:
                EndChecks(task);
                if (!HasLeftSecrets(task) || !PassGate(_removalGate, task, isUrgent: true)) return;
                Begin(task, new TaskOperation.Remove { IsForRestart = true });
                break;
            default:
                throw new InvariantException($"task {task.Id} has ended ({task.Presence}) without a final state");
        }
    }

    private void Prepare(StoredTask task, ClusterTime now)
    {
        Result<TaskPlan> plan = TaskPlanner.Plan(options, task.Assignment!);
        if (!plan.IsOk)
        {
            End(task, TaskState.Rejected, "rejected", plan.Error!.Message, now);
            return;
        }

        ValueList<SecretReference> wanted = task.Assignment!.Template.Container.Secrets;
        if (files.FindMissing(wanted) is { } missing)
        {
            store.Explain(
                task, $"waiting for the {missing.Kind.ToString().ToLowerInvariant()} {missing.Name}", "no manager has sent its content yet");
            return;
        }

        if (task.Assignment.CsiMounts.FirstOrDefault(static mount => mount.Obstacle.Length > 0) is { } unmounted)
        {
            store.Explain(task, $"waiting for volume {unmounted.Name}", $"volume {unmounted.Name}: {unmounted.Obstacle}");
            return;
        }

        Result<ValueList<ContainerSecret>> contents = new SecretPlanner(options, task.Assignment, files).Plan();
        if (!contents.IsOk)
        {
            End(task, TaskState.Rejected, "rejected", contents.Error!.Message, now);
            return;
        }

        if (_holders.TakeOrFindHeld(task) is { } held)
        {
            store.Explain(task, $"waiting for {held}", "another task on this node is releasing it");
            return;
        }

        if (!PassGate(_preparationGate, task, isUrgent: false)) return;
        if (task.Status.State < TaskState.Preparing || task.Status.Error.Length > 0)
        {
            TaskCause cause = task.IsRestarting ? TaskCause.Restarting : TaskCause.Other;
            store.Enter(task, task.Status.State < TaskState.Preparing ? TaskState.Preparing : task.Status.State, "preparing", now, cause: cause);
        }

        if (task.Presence == ContainerPresence.None)
            task.Secrets.Made(files.NewestRefresh(wanted)); // an attempt that failed may have made it with less
        task.Presence = ContainerPresence.Partial;
        Begin(task, new TaskOperation.Prepare(TaskPlanner.Network(task.Assignment!), plan.Value with { Secrets = contents.Value }));
    }

    private void AdvanceToEnd(StoredTask task, ClusterTime now)
    {
        if (task.Drain is not null)
        {
            Begin(task, new TaskOperation.Wait()); // it may end by itself
            return;
        }

        if (task.MayRun)
        {
            Begin(task, new TaskOperation.Stop(TaskPlanner.Stop(task.Assignment)));
            return;
        }

        switch (task.Presence)
        {
            case ContainerPresence.Started when !task.IsTerminal && !task.IsLeaving:
                Begin(task, new TaskOperation.Wait());
                if (task.IsStopped) _timers.Set(task.Id, now + ExitCodeTimeout);
                break;
            case ContainerPresence.None:
                EnterShutdown(task, now);
                ReleasePorts(task, now);
                if (task.IsLeaving) Drop(task);
                else store.MarkCleared(task);
                break;
            case ContainerPresence.Cleared:
                if (task.IsLeaving && PassGate(_removalGate, task, isUrgent: false)) Begin(task, new TaskOperation.Purge());
                break;
            default:
                EnterShutdown(task, now);
                if (HasLeftSecrets(task) && PassGate(_removalGate, task, isUrgent: true)) Begin(task, new TaskOperation.Remove());
                break;
        }
    }

    private void EnterShutdown(StoredTask task, ClusterTime now)
    {
        if (task.IsTerminal) return;
        if (task.Verdict is { } verdict) store.Enter(task, TaskState.Failed, verdict.Message, now, verdict.Error, cause: verdict.Cause);
        else store.Enter(task, TaskState.Shutdown, "shut down", now);
    }

    /// <summary>Puts the task in a terminal state; its remains are then removed.</summary>
    private void End(StoredTask task, TaskState state, string message, string error, ClusterTime now, TaskCause cause = TaskCause.Other)
    {
        if (!task.IsTerminal) store.Enter(task, state, message, now, error, cause: cause);
        Advance(task, now);
    }

    /// <summary>
    /// Every operation is queued at the gate once, so that none is overtaken; <see cref="DrainGates"/> calls this
    /// again.
    /// </summary>
    private bool PassGate(OperationGate gate, StoredTask task, bool isUrgent)
    {
        if (_isOpen && gate.HasRoom) return true;
        task.IsQueued = true;
        gate.Enqueue(task.Id, isUrgent);
        return false;
    }

    private void Drop(StoredTask task)
    {
        _timers.Clear(task.Id);
        store.Remove(task);
    }

    private void ReleasePorts(StoredTask task, ClusterTime now)
    {
        foreach (TaskId waiting in _holders.Release(task.Id))
        {
            if (store.Find(waiting) is { } other) Advance(other, now);
        }
    }

    private static bool IsOneOff(StoredTask task) => task.Assignment?.Template.Container.OneOff is not null;

    private static ValueList<HostPort> PortsOf(StoredTask task) => task.Assignment?.HostPorts ?? [];

    // Makes a task wait for its predecessor in the slot. Both may write to the same volume, so they run together only if
    // the managers want that. But a node that was disconnected may receive the successor together with the shutdown of the
    // task that kept running.

    private bool WaitsForPredecessor(StoredTask task)
    {
        if (!store.All.Any(other => other is { IsEnding: true, MayRun: true } && AreOfOneSlot(other, task))) return false;
        store.Explain(task, "waiting for the previous task to stop", "it is still running on this node");
        return true;
    }

    private void WakeSuccessors(StoredTask ended, ClusterTime now)
    {
        StoredTask[] waiting =
            [.. store.All.Where(task => task is { Presence: ContainerPresence.Prepared, IsEnding: false } && AreOfOneSlot(ended, task))];
        foreach (StoredTask next in waiting) Advance(next, now);
    }

    private static bool AreOfOneSlot(StoredTask one, StoredTask other) => one != other && one.Assignment is { } a && other.Assignment is { } b
        && a.ServiceId == b.ServiceId && a.Slot == b.Slot;
}

/// <summary>
/// Limits the number of concurrent operations of one kind. The others wait in arrival order, urgent ones first.
/// </summary>
internal sealed class OperationGate(int limit)
{
    private readonly SortedSet<(int Class, long Ticket, TaskId TaskId)> _waiting = [];
    private readonly Dictionary<TaskId, (int Class, long Ticket)> _tickets = [];
    private long _lastTicket;

    public int Running { get; private set; }

    public bool HasRoom => Running < limit;

    public void Enqueue(TaskId taskId, bool isUrgent)
    {
        (int Class, long Ticket) ticket = (isUrgent ? 0 : 1, ++_lastTicket);
        _tickets.Add(taskId, ticket);
        _waiting.Add((ticket.Class, ticket.Ticket, taskId));
    }

    public bool TryDequeue(out TaskId taskId)
    {
        taskId = default;
        if (!HasRoom || _waiting.Count == 0) return false;
        taskId = _waiting.Min.TaskId;
        Remove(taskId);
        return true;
    }

    public void Remove(TaskId taskId)
    {
        if (_tickets.Remove(taskId, out (int Class, long Ticket) ticket)) _waiting.Remove((ticket.Class, ticket.Ticket, taskId));
    }

    public void Begin() => Running++;

    public void End()
    {
        Running--;
        Invariant.Check(Running >= 0, "an operation ends once");
    }
}
