namespace Cluster.Control.Orchestrator;

/// <summary>
/// The rules for services that are not jobs, but are not restarted after they have succeeded. Their spec looks like that of
/// a server, so only their tasks tell that their work is done.
/// </summary>
internal static class OneShotServices
{
    /// <summary>Whether the service has succeeded in all its slots, or its run was skipped.</summary>
    public static bool HasFinished(StoreView view, ServiceRecord service) =>
        service is { Job: null, IsRunSkipped: true } || FindCompletedTasks(view, service).Count > 0;

    /// <summary>
    /// Returns the changed record of a finished service so that it does not run again. Its tasks count for the new template,
    /// which only later tasks use, such as that of a new node.
    /// </summary>
    public static ServiceRecord KeepFinished(
        WorkingTransaction transaction,
        ServiceRecord service,
        ServiceRecord changed
    )
    {
        foreach (TaskRecord task in FindCompletedTasks(transaction, service))
        {
            transaction.Put(task with { Template = changed.Template });
        }

        return changed with
        {
            Update = service.Update,
            Gate = null,
            IsRunSkipped = service.IsRunSkipped,
        };
    }

    /// <summary>Returns the task of each slot if all have succeeded, and otherwise none.</summary>
    private static IReadOnlyList<TaskRecord> FindCompletedTasks(StoreView view, ServiceRecord service)
    {
        if (service.Spec.Mode.IsJob() || service.Spec.Restart.Condition == RestartCondition.Any)
        {
            return [];
        }

        ServiceSlots slots = new();
        slots.Read(view, service);
        bool hasAllSlots = service.Spec.Mode.IsGlobal() || slots.Taken.Count >= service.Spec.Replicas;
        bool haveSucceeded = slots.Taken.All(task =>
            task.Status.State == TaskState.Complete && task.Template == service.Template
        );
        return hasAllSlots && haveSucceeded ? slots.Taken : [];
    }
}
