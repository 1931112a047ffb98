using System.Globalization;

namespace Cluster.Agent.Tasks;

/// <summary>Lets connections to a running task end before it is asked to stop, beside the operation that waits for its container's end.</summary>
internal sealed partial class TaskMachine
{
    private readonly TaskTimers _drains = new();

    private void BeginDraining(HeldTask task, ClusterTime now)
    {
        task.Drain = DrainWatch.For(task, now);
        if (task.Drain is not { } drain) return;
        if (drain.ClosingAt > now) _drains.Set(task.Id, drain.ClosingAt);
        else Look(task, drain);
    }

    /// <summary>The task has ended, or may be stopped.</summary>
    private void EndDraining(HeldTask task)
    {
        if (task.Drain is not { } drain) return;
        _drains.Clear(task.Id);
        if (drain.OperationId > 0) step.Do(new AgentEffect.CancelOperation(task.Id, drain.OperationId));
        task.Drain = null;
        task.NotBefore = default; // what could not watch the container need not be waited for
    }

    private void GoOnDraining(ClusterTime now)
    {
        while (_drains.TryTakeDue(now, out TaskId taskId))
        {
            if (ledger.Find(taskId) is not { Drain: { } drain } task) continue;
            if (now < drain.Until)
            {
                Look(task, drain);
                continue;
            }

            EndDraining(task);
            Advance(task, now);
        }
    }

    private void Look(HeldTask task, DrainWatch drain)
    {
        drain.Begin(++_lastOperationId);
        step.Do(new AgentEffect.StartOperation(
            task.Id, drain.OperationId, new TaskOperation.Drain(drain.IsClosed ? null : TaskPlanner.Network(task.Assignment!))));
        _drains.Set(task.Id, drain.Until); // however long the look takes
    }

    private void LookEnded(HeldTask task, DrainWatch drain, OperationOutcome outcome, ClusterTime now)
    {
        if (outcome is not OperationOutcome.Draining { OpenConnections: var open })
        {
            drain.End();
        }
        else if (drain.End(open, now))
        {
            EndDraining(task);
            Advance(task, now);
            return;
        }
        else if (drain.IsToBeTold(now))
        {
            ledger.EnterDraining(task, drain.Since, string.Create(CultureInfo.InvariantCulture, $"draining, open connections: {open}"));
        }

        _drains.Set(task.Id, drain.NextLook(now));
    }
}
