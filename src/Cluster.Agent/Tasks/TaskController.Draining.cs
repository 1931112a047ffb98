using System.Globalization;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Drains a running task's connections before it is stopped, concurrently with the operation that waits for the
/// container's exit.
/// </summary>
internal sealed partial class TaskController
{
    private readonly TaskTimers _drains = new();

    private void BeginDraining(StoredTask task, ClusterTime now)
    {
        task.Drain = ConnectionDrain.For(task, now);
        if (task.Drain is not { } drain) return;
        if (drain.ClosingAt > now) _drains.Set(task.Id, drain.ClosingAt);
        else Look(task, drain);
    }

    /// <summary>Called when the task has ended or may be stopped.</summary>
    private void EndDraining(StoredTask task)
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
            if (store.Find(taskId) is not { Drain: { } drain } task) continue;
            if (now < drain.Until)
            {
                Look(task, drain);
                continue;
            }

            EndDraining(task);
            Advance(task, now);
        }
    }

    private void Look(StoredTask task, ConnectionDrain drain)
    {
        drain.Begin(++_lastOperationId);
        TaskOperation.Drain look = new(drain.IsClosed ? null : TaskPlanner.Network(task.Assignment!), drain.ServiceId);
        step.Do(new AgentEffect.StartOperation(task.Id, drain.OperationId, look));
        _drains.Set(task.Id, drain.Until); // however long the look takes
    }

    private void LookEnded(StoredTask task, ConnectionDrain drain, OperationOutcome outcome, ClusterTime now)
    {
        if (outcome is not OperationOutcome.Draining { OpenConnections: var open, Clients: var clients })
        {
            drain.End();
        }
        else if (drain.End(open, clients, now))
        {
            EndDraining(task);
            Advance(task, now);
            return;
        }
        else if (drain.IsToBeTold(now))
        {
            store.EnterDraining(task, drain.Since, string.Create(CultureInfo.InvariantCulture, $"draining, open connections: {open}"));
        }

        _drains.Set(task.Id, drain.NextLook(now));
    }
}
