namespace Cluster.Control.Orchestrator;

/// <summary>Decides when an update has an <see cref="UpdateTrial"/>, and how many tasks each side needs.</summary>
internal static class DeploymentStrategyRules
{
    /// <summary>
    /// Adds a trial to the status of a new update if the strategy has one. A service without a running old task has
    /// nothing to protect or to compare with, and is updated at once.
    /// </summary>
    public static UpdateStatus Begin(StoreView view, ServiceRecord before, ServiceRecord after, UpdateStatus update)
    {
        if (before.Template == after.Template)
            return update with { Trial = before.Update?.Trial, Withdrawn = before.Update?.Withdrawn ?? default };
        update = update with { Withdrawn = FindWithdrawn(before, after.Template) };
        UpdatePolicy policy = after.Spec.Update;
        if (policy.Strategy == UpdateStrategy.Rolling) return update;
        TaskRecord? old = view.TasksOfService(after.Id)
            .Where(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }
                && task.Template != after.Template && task.Template != update.Withdrawn)
            .MinBy(static task => (task.Meta.CreatedVersion, task.Id.Value));
        if (old is null) return update;
        int target = policy.Strategy == UpdateStrategy.Canary ? policy.StepsOrDefault()[0] : 100;
        UpdateTrial trial = new() { Strategy = policy.Strategy, From = old.Template, Target = target };
        return update with { Trial = trial, Message = trial.Describe(policy) };
    }

    /// <summary>
    /// Returns the side of a trial that is given up when the service gets another template: the old side after the
    /// switch, unless the service returns to it, and otherwise the new side.
    /// </summary>
    public static TemplateId FindWithdrawn(ServiceRecord service, TemplateId next)
    {
        TemplateId side = service.Update?.Trial switch
        {
            null => service.Update?.Withdrawn ?? default,
            { Share: 100 } trial when trial.From != next => trial.From,
            _ => service.Template,
        };
        return side == next ? default : side;
    }

    /// <summary>Scaling up adds tasks to the side that carries the load: the old one until the switch.</summary>
    public static TemplateId TemplateOfNewSlots(StoreView view, ServiceRecord service) =>
        service.Update?.Trial is { Share: < 100 } trial
        && view.TasksOfService(service.Id).Any(task => task.IsCurrent() && task.Template == trial.From)
            ? trial.From
            : service.Template;

    /// <summary>
    /// Returns the number of new tasks for a share, so that none gets more requests than an old one had.
    /// </summary>
    public static int CountNew(int share, int slots) => ((share * slots) + 99) / 100;

    /// <summary>
    /// Returns how many old tasks must rest so that the new tasks' part of equally shared connections is nearest to
    /// the share. One old task always stays, and no more rest than new ones run.
    /// </summary>
    public static int CountResting(int share, int newTasks, int oldTasks) =>
        Enumerable.Range(0, Math.Max(0, Math.Min(newTasks, oldTasks - 1)) + 1)
            .MinBy(resting => Math.Abs((100.0 * newTasks / Math.Max(1, newTasks + oldTasks - resting)) - share));
}
