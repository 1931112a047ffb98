namespace Cluster.Agent.Tasks;

/// <summary>
/// Reloads changed secrets and configs in running containers, concurrently with the operation that waits for their
/// exit.
/// </summary>
internal sealed partial class TaskController
{
    private readonly TaskTimers _refreshes = new();

    /// <summary>Advances the tasks that were waiting for newly arrived contents.</summary>
    public void SecretsChanged(ClusterTime now)
    {
        foreach (StoredTask task in store.All.Where(static task => task is { Assignment.Template.Container.Secrets.IsEmpty: false }).ToArray())
        {
            if (task.Presence is ContainerPresence.None or ContainerPresence.Partial) Advance(task, now);
            else ReloadSecrets(task);
        }
    }

    /// <summary>
    /// Skips a container that is being created or started; this is called again when that operation ends.
    /// </summary>
    private void ReloadSecrets(StoredTask task)
    {
        if (task is not { IsEnding: false, Presence: ContainerPresence.Started, Secrets.OperationId: 0 }) return;
        if (task.Assignment?.Template.Container.Secrets is not { } wanted) return;
        long newest = files.NewestRefresh(wanted);
        if (!task.Secrets.IsBehind(newest) || files.FindMissing(wanted) is not null) return;
        if (new SecretPlanner(options, task.Assignment, files).Plan() is not { IsOk: true, Value: { } contents }) return; // what it has is better
        task.Secrets.Begin(++_lastOperationId, newest);
        step.Do(new AgentEffect.StartOperation(task.Id, _lastOperationId, new TaskOperation.Refresh(contents)));
    }

    private void RefreshEnded(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        if (task.Secrets.End(outcome is OperationOutcome.Succeeded) is { } delay) _refreshes.Set(task.Id, now + delay);
        if (task.IsEnding || task.Presence == ContainerPresence.Ended) Advance(task, now); // its removal has waited
        else if (outcome is OperationOutcome.Succeeded) ReloadSecrets(task);
    }

    private void RefreshAgain(ClusterTime now)
    {
        while (_refreshes.TryTakeDue(now, out TaskId taskId))
        {
            if (store.Find(taskId) is { } task) ReloadSecrets(task);
        }
    }

    /// <summary>
    /// Cancels a running reload, and returns whether the container can be removed. A write after the secrets are
    /// unmounted would land on disk.
    /// </summary>
    private bool HasLeftSecrets(StoredTask task)
    {
        _refreshes.Clear(task.Id);
        if (task.Secrets.OperationId == 0) return true;
        step.Do(new AgentEffect.CancelOperation(task.Id, task.Secrets.OperationId));
        return false;
    }
}
