using Cluster.Model.Hashing;
using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Builds the new record of a service whose spec is changed by a user or automatically. It writes nothing: the caller
/// puts both the record and the spec's template into the transaction.
/// </summary>
internal static class ServiceRevisions
{
    /// <summary>
    /// Starts an update, superseding an unfinished one, if the new spec needs new containers or changed constraints
    /// exclude the nodes of existing tasks. An in-place change leaves a running update and the rollback target as they
    /// are, except for the replica count and the limit on unavailable members: a rollback undoes neither.
    /// </summary>
    public static ServiceRecord Change(WorkingTransaction transaction, ServiceRecord service, ServiceSpec spec)
    {
        // Within a range the count is nothing to roll back to.
        if (spec.Scaling is not null && service.Spec with { Replicas = spec.Replicas } == spec)
            return service with { Spec = spec, SpecVersion = transaction.NextVersion };
        TemplateId template = TemplateOf(transaction, service, spec);
        ServiceRecord changed = service with
        {
            Spec = spec,
            SpecVersion = transaction.NextVersion,
            Revision = StampOf(transaction, service, spec),
            Template = template,
            PreviousSpec = FindGood(service, template),
            IsRunSkipped = service.IsRunSkipped && template == service.Template && spec.Restart == service.Spec.Restart && spec.Schedule is null,
        };
        if (spec.Mode.IsJob()) return JobRuns.Follow(transaction, service, WithGate(transaction, service, changed) with { PreviousSpec = null });
        if (template != service.Template || MovesTasks(transaction, service, changed))
        {
            UpdateStatus update = Begin(transaction, UpdateState.Updating, "update in progress");

            // The version that worked last may have no task left to ask.
            if (service.Update is { IsUnfinished: true } superseded && spec.Routes == service.Spec.Routes)
                update = update with { BaselineStatus = superseded.BaselineStatus };
            return WithGate(transaction, service, changed with { Update = DeploymentStrategyRules.Begin(transaction, service, changed, update) });
        }

        if (service.Update is not { IsOpen: true }) return changed;
        return changed with
        {
            PreviousSpec = service.PreviousSpec is { } previous
                ? ScalingPolicy.WithNearest(previous.WithLimitsOf(spec), spec.Replicas)
                : null,
        };
    }

    /// <summary>
    /// Returns the rollback target for after a switch to another spec. A spec that is known to have failed, or whose
    /// dependencies never held, is not returned.
    /// </summary>
    public static ServiceSpec? FindReturn(ServiceRecord service, ServiceSpec other)
    {
        bool hasFailed = service.Gate is not null || service.Update is { CompletedAt.IsNone: true } and ({ IsPaused: true } or { Failures: > 0 });
        return !hasFailed ? service.Spec : service.PreviousSpec == other ? null : service.PreviousSpec;
    }

    /// <param name="spec">The spec to roll back to.</param>
    /// <param name="previous">The target of a further rollback, or null if there is none.</param>
    /// <param name="reason">The status message, which stays after the rollback completes.</param>
    public static ServiceRecord RollBack(
        WorkingTransaction transaction, ServiceRecord service, ServiceSpec spec, ServiceSpec? previous, string reason) =>
        service with
    {
        Spec = ScalingPolicy.WithNearest(Production.StatedDefaults.KeepStopFirst(spec, service.Spec), service.Spec.Replicas),
        SpecVersion = transaction.NextVersion,
        Revision = StampOf(transaction, service, spec),
        Template = TemplateOf(transaction, service, spec),
        PreviousSpec = previous,
        IsRunSkipped = false,

        // A rollback does not wait for dependencies, unless no version of the service has got past them yet.
        Gate = service.Gate is { Previous.IsNone: true } ? service.Gate : null,
        Update = Begin(transaction, UpdateState.RollbackStarted, reason) with
        {
            Withdrawn = DeploymentStrategyRules.FindWithdrawn(service, TemplateOf(transaction, service, spec)),
        },
    };

    /// <summary>Holds a new template back until the service's dependencies hold.</summary>
    private static ServiceRecord WithGate(WorkingTransaction transaction, ServiceRecord before, ServiceRecord after)
    {
        if (after.Template == before.Template) return after;
        TemplateId previous = before switch
        {
            { IsRunSkipped: true } => default,
            { Gate: { } gate } => gate.Previous,
            _ => TemplateOf(transaction, before, after.PreviousSpec ?? before.Spec),
        };
        return after with { Gate = DependencyGates.Close(transaction, after, previous) };
    }

    /// <summary>Returns the last good spec: the current one, unless its update has not completed.</summary>
    private static ServiceSpec FindGood(ServiceRecord service, TemplateId next) => service.Update switch
    {
        { CompletedAt.IsNone: false } or null => service.Spec, // what fails to move afterwards says nothing about it
        { Trial.Share: 100 } when next != service.Template => service.Spec, // its tasks are the next old ones
        { IsPaused: true } or { State: UpdateState.Updating } => service.PreviousSpec ?? service.Spec,
        _ => service.Spec,
    };

    /// <summary>
    /// Starts an update that moves tasks without changing the spec. It never rolls back to another spec.
    /// </summary>
    public static ServiceRecord Move(WorkingTransaction transaction, ServiceRecord service)
    {
        bool wasRolledBack = service.Update is { State: UpdateState.RollbackCompleted };
        return service with
        {
            Update = Begin(
                transaction, wasRolledBack ? UpdateState.RollbackStarted : UpdateState.Updating,
                wasRolledBack ? service.Update!.Message : "moves tasks whose nodes no longer meet the placement constraints")
                with { CompletedAt = transaction.Now, StatedCause = wasRolledBack ? service.Update!.StatedCause : default },
        };
    }

    /// <summary>
    /// Starts an update that moves the given tasks to other nodes without changing the spec. It never rolls back to
    /// another spec.
    /// </summary>
    public static ServiceRecord Rebalance(WorkingTransaction transaction, ServiceRecord service, ValueList<TaskId> moves) => service with
    {
        Update = Begin(transaction, UpdateState.Updating, "rebalances tasks") with { CompletedAt = transaction.Now, Moves = moves },
    };

    /// <summary>
    /// Resumes an update that is paused, or that completed without a node that is now back. Its failure count is reset.
    /// </summary>
    public static ServiceRecord Resume(WorkingTransaction transaction, ServiceRecord service, string message) =>
        service with
        {
            Update = Begin(
                transaction,
                service.Update!.State is UpdateState.Paused or UpdateState.Completed ? UpdateState.Updating : UpdateState.RollbackStarted,
                message) with
            {
                CompletedAt = service.Update.CompletedAt,
                Trial = service.Update.Trial,
                Withdrawn = service.Update.Withdrawn,
                BaselineStatus = service.Update.BaselineStatus,
                Warning = service.Update.Warning,
            },
        };

    /// <summary>
    /// A change of constraints also supersedes an unfinished update, since it may correct the constraints on which that
    /// update got stuck.
    /// </summary>
    private static bool MovesTasks(StoreView view, ServiceRecord before, ServiceRecord after) =>
        before.Spec.Placement.Constraints != after.Spec.Placement.Constraints
            && (before.Update is { IsOpen: true } || TaskHandover.HasMisplaced(view, after));

    /// <summary>
    /// Returns the spec's template, or a template of the existing tasks that differs only in its stop periods.
    /// </summary>
    private static TemplateId TemplateOf(StoreView view, ServiceRecord service, ServiceSpec spec)
    {
        TemplateId own = TaskTemplates.IdOf(spec);
        if (own == service.Template || !TaskHandover.IsAllowed(view)) return own;
        TemplateId[] present =
        [
            .. view.TasksOfService(service.Id).Where(static task => task.IsCurrent()).Select(static task => task.Template).Prepend(service.Template)
                .Distinct(),
        ];
        return present.Contains(own)
            ? own
            : present.FirstOrDefault(id => view.GetTemplate(id) is { } template && TaskTemplates.IsOf(spec, template), own);
    }

    private static RevisionStamp StampOf(WorkingTransaction transaction, ServiceRecord service, ServiceSpec spec) =>
        service.Spec.WithLimitsOf(spec) == spec ? service.Revision : Api.RevisionStamps.Of(transaction, service.Revision.Number + 1);

    private static UpdateStatus Begin(WorkingTransaction transaction, UpdateState state, string message) =>
        new() { State = state, StartedAt = transaction.Now, Message = message };
}
