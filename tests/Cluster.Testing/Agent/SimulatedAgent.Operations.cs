using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Time;

namespace Cluster.Testing.Agent;

/// <summary>Carrying out operations, with faults, and checking that the core asks for nothing that it must not.</summary>
public sealed partial class SimulatedAgent
{
    private int _reconciling;

    private void Begin(AgentEffect.StartOperation start)
    {
        Check(start);
        Count(start.Operation.GetType().Name);
        Pending pending = new(start.TaskId, start.OperationId, start.Operation);
        _pending.Add(start.OperationId, pending);
        if (start.Operation is TaskOperation.Wait)
        {
            After(TimeSpan.FromMilliseconds(1), () => BeginWait(pending));
            return;
        }

        After(Delay(), () => Complete(pending));
    }

    private void Check(AgentEffect.StartOperation start)
    {
        Invariant.Check(
            _pending.Values.All(p => p.TaskId != start.TaskId || KindOf(p.Operation) != KindOf(start.Operation)),
            $"task {start.TaskId} has one operation at a time, and one check, one look at its connections and one exchange of files beside it");
        int starting = _pending.Values.Count(static p => p.Operation is TaskOperation.Start),
            preparing = _pending.Values.Count(static p => p.Operation is TaskOperation.Prepare);
        Invariant.Check(
            start.Operation is not TaskOperation.Start || starting < _options.ParallelStarts, "not more starts at once than allowed");
        Invariant.Check(
            start.Operation is not TaskOperation.Prepare || preparing < _options.ParallelPreparations, "not more preparations at once than allowed");
        bool isChange = start.Operation is TaskOperation.Prepare or TaskOperation.Remove;
        Invariant.Check(!isChange || _reconciling == 0, "nothing more changes a network while all are reconciled");
        bool isEnd = start.Operation is TaskOperation.Stop or TaskOperation.Remove or TaskOperation.Purge;
        bool mayEnd = !isEnd || Core.IsVerified || _disk.Build().Statuses.Any(t => t.TaskId == start.TaskId);
        Invariant.Check(mayEnd, $"nothing of task {start.TaskId}, which no assignment names, is removed before assignments are verified");
    }

    private static int KindOf(TaskOperation operation) => operation switch
    {
        TaskOperation.Check { Plan.Kind: "readiness" } => 4,
        TaskOperation.Check { Plan.Kind: "primary" } => 5,
        TaskOperation.Check or TaskOperation.FindOpen => 1,
        TaskOperation.Drain => 2,
        TaskOperation.Refresh => 3,
        _ => 0,
    };

    private void Complete(Pending pending)
    {
        if (!_pending.ContainsKey(pending.OperationId)) return;
        double dice = _random.NextDouble();
        OperationOutcome outcome;
        if (dice < Faults.Temporary)
        {
            Count("temporary fault");
            if (_random.Next(2) == 0) TryPerform(pending);
            outcome = new OperationOutcome.Failed("the machine is out of sorts", IsTemporary: true);
        }
        else if (dice < Faults.Temporary + Faults.Fatal && pending.Operation is TaskOperation.Prepare or TaskOperation.Start && !Runs(pending.TaskId))
        {
            Count("fatal fault");
            outcome = new OperationOutcome.Failed("this task cannot run here", IsTemporary: false);
        }
        else
        {
            outcome = TryPerform(pending);
        }

        End(pending, outcome);
    }

    /// <summary>An earlier attempt may have worked unseen; a runtime does not refuse for good to start what runs.</summary>
    private bool Runs(TaskId taskId) =>
        Machine.Containers.TryGetValue(taskId, out SimulatedContainer? container) && container.State == RuntimeTaskState.Running;

    private void BeginWait(Pending pending)
    {
        if (!_pending.ContainsKey(pending.OperationId)) return;
        try
        {
            if (Machine.ExitOf(pending.TaskId) is { } exit) End(pending, new OperationOutcome.Exited(exit));
        }
        catch (RuntimeException e)
        {
            End(pending, new OperationOutcome.Failed(e.Message, e.IsTemporary));
        }
    }

    private void CompleteWaits(TaskId taskId, ContainerExit exit)
    {
        if (_core is null) return;
        foreach (Pending pending in _pending.Values.Where(p => p.TaskId == taskId && p.Operation is TaskOperation.Wait).ToArray())
        {
            After(TimeSpan.FromMilliseconds(1), () => End(pending, new OperationOutcome.Exited(exit)));
        }
    }

    private void Cancel(AgentEffect.CancelOperation cancel)
    {
        if (!_pending.TryGetValue(cancel.OperationId, out Pending? pending)) return;
        After(TimeSpan.FromMilliseconds(1), () =>
        {
            if (!_pending.ContainsKey(pending.OperationId)) return;
            if (pending.Operation is not TaskOperation.Wait && _random.Next(2) == 0) TryPerform(pending);
            Count("cancelled");
            End(pending, OperationOutcome.Cancelled.Instance);
        });
    }

    private void End(Pending pending, OperationOutcome outcome)
    {
        if (_pending.Remove(pending.OperationId)) Give(new AgentEvent.OperationEnded(pending.TaskId, pending.OperationId, outcome));
    }

    private void Reconcile(AgentEffect.ReconcileNetworks reconcile)
    {
        Count("Reconcile");
        _reconciling++;
        int life = _life;
        _scheduler.Schedule(Delay(), () =>
        {
            if (life != _life) return;
            _reconciling--;
            string? error = _random.NextDouble() < Faults.Temporary ? "the kernel is out of sorts" : null;
            Give(new AgentEvent.NetworksReconciled(error ?? ReconcileOnMachine(reconcile.Wanted)));
        });
    }

    private OperationOutcome TryPerform(Pending pending)
    {
        try
        {
            return PerformOnMachine(pending.TaskId, pending.Operation);
        }
        catch (RuntimeException e)
        {
            return new OperationOutcome.Failed(e.Message, e.IsTemporary);
        }
    }

    private OperationOutcome PerformOnMachine(TaskId taskId, TaskOperation operation)
    {
        DateTimeOffset now = new(_scheduler.Now.Ticks, TimeSpan.Zero);
        switch (operation)
        {
            case TaskOperation.Prepare prepare:
                return new OperationOutcome.Prepared(Machine.Prepare(prepare.Plan.In(Machine.Attach(prepare.Network))));
            case TaskOperation.FindVolumes wanted:
                return new OperationOutcome.VolumesFound([.. Machine.FindVolumes(wanted.Names)]);
            case TaskOperation.Start:
                return new OperationOutcome.Started(Machine.Start(taskId), Machine.IsOpen(taskId));
            case TaskOperation.FindOpen:
                return new OperationOutcome.Checked(Machine.IsOpen(taskId) ? HealthResult.Healthy : new HealthResult(HealthResult.NotRun, ""));
            case TaskOperation.Check check:
                return new OperationOutcome.Checked(Machine.CheckHealth(taskId, check.Plan.Kind));
            case TaskOperation.Drain drain:
                if (drain.Closing is not null) Machine.Close(taskId);
                return new OperationOutcome.Draining(Machine.CountConnections(taskId), Machine.ListClients(taskId));
            case TaskOperation.Refresh refresh:
                Machine.RefreshFiles(taskId, refresh.Secrets);
                break;
            case TaskOperation.Stop:
                Machine.End(taskId, new ContainerExit(143, now, OutOfMemory: false));
                break;
            case TaskOperation.Remove remove:
                Machine.Remove(taskId, now);
                if (!remove.IsForRestart) Machine.Detach(taskId);
                break;
            case TaskOperation.Purge:
                Machine.RemoveLogs(taskId);
                break;
        }

        return OperationOutcome.Succeeded.Instance;
    }
}
