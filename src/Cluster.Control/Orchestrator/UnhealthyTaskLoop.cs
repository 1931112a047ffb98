namespace Cluster.Control.Orchestrator;

/// <summary>
/// Decides when tasks that fail their health check are restarted. Replicas that fail together mostly lack a dependency,
/// which no restart brings back, so they take turns. The others recover by themselves when it is back.
/// </summary>
internal sealed class UnhealthyTaskLoop : IControlLoop
{
    /// <summary>How long each replacement that does not become ready delays the next restart.</summary>
    private static readonly TimeSpan TurnLength = TimeSpan.FromMinutes(5);

    /// <summary>If another replica stays ready for this long, and for one more check, the cause is not shared.</summary>
    private static readonly TimeSpan Spread = TimeSpan.FromSeconds(30);

    /// <summary>The services that have such tasks, with the time of the next turn.</summary>
    private readonly SortedDictionary<ServiceId, ClusterTime?> _watched = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Row is TaskRecord task && (IsAffected(task) || _watched.ContainsKey(task.ServiceId)))
        {
            queue.Services.Add(task.ServiceId);
        }
        else if (_watched.Count > 0 && change.Row is NodeRecord or ServiceRecord)
        {
            queue.Services.UnionWith(_watched.Keys);
        }
    }

    public void Reset() => _watched.Clear();

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (_watched.Count == 0 && queue.IsEmpty)
        {
            return ReconcileResult.Done;
        }

        queue.Services.UnionWith(_watched.Where(one => one.Value <= context.Now).Select(static one => one.Key));
        foreach (ServiceId id in queue.Services.ToArray())
        {
            _watched.Remove(id);
            if (transaction.GetService(id) is { } service && !Decide(service, context))
            {
                return ReconcileResult.Done with { MoreWork = true };
            }

            queue.Services.Remove(id);
        }

        return ReconcileResult.Done with
        {
            NextWake = _watched.Values.Min(),
        };
    }

    private static bool IsWaiting(TaskRecord task) => task.Status.StatedCause == TaskCause.AwaitingRestart;

    private static bool IsAffected(TaskRecord task) =>
        IsWaiting(task) ? task.IsCurrent() : task.UnhealthyAction != UnhealthyAction.Wait && task.IsReady;

    /// <summary>Whether the slot has had its turn, and has no ready task yet.</summary>
    private static bool IsRestarting(SlotHealth slot)
    {
        if (slot.Running is not null || slot.Current.IsOver)
        {
            return false;
        }

        TaskRecord task = slot.Current;
        if (IsWaiting(task))
        {
            return task.UnhealthyAction == UnhealthyAction.Restart;
        }

        return task.Status.Cause is TaskCause.Unhealthy or TaskCause.Restarting || task.EndedBefore > 0;
    }

    /// <summary>Returns when the task is restarted if nothing else changes.</summary>
    private static ClusterTime TurnOf(TaskRecord task, ServiceHealth health, int restarting)
    {
        // An update must learn at once that its tasks fail.
        ServiceRecord service = health.Service;
        bool isOnTrial =
            service.Update is { IsGoingOn: true } or { Trial: not null } && task.Template == service.Template;
        if (restarting == 0 || isOnTrial || service.Spec.Mode.IsJob())
        {
            return default;
        }

        ClusterTime since = task.Status.UnreadySince;
        bool isShared = !health.ReadyTasks.Any(ready => ready.Status.Since <= since);
        TimeSpan interval = service.Spec.Container.HealthCheck?.Interval ?? HealthCheck.DefaultInterval;
        return since + (isShared ? restarting * TurnLength : Spread + interval);
    }

    /// <summary>Returns false if the budget ran out.</summary>
    private bool Decide(ServiceRecord service, ReconcileContext context)
    {
        ServiceHealth health = context.View.HealthOf(service);
        int restarting = health.Slots.Count(IsRestarting);

        // Pages that do not need the missing dependency still work. A readiness check has the last word on traffic.
        bool serves = health.Running == 0 && service.Spec.Container.Readiness is null;
        foreach (TaskRecord task in context.View.TasksOfService(service.Id).Where(IsAffected).ToArray())
        {
            UnhealthyAction action = IsWaiting(task) ? task.UnhealthyAction : UnhealthyAction.Wait;
            if (IsWaiting(task) && action != UnhealthyAction.Restart)
            {
                ClusterTime turn = TurnOf(task, health, restarting);
                if (turn <= context.Now)
                {
                    action = UnhealthyAction.Restart;
                    restarting++;
                }
                else
                {
                    action = serves ? UnhealthyAction.Serve : UnhealthyAction.Wait;
                    _watched[service.Id] = ReconcileResult.Earlier(_watched.GetValueOrDefault(service.Id), turn);
                }
            }

            if (action == task.UnhealthyAction)
            {
                continue;
            }

            if (!context.HasRoom(1))
            {
                return false;
            }

            context.Put(task, task with { UnhealthyAction = action });
        }

        return true;
    }
}
