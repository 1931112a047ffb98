using Cluster.Control.Scaling;
using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>How the task of a new slot begins.</summary>
/// <param name="Waits">See <see cref="TaskRecord.WaitsForOthers"/>.</param>
internal readonly record struct SlotStart(TemplateId Template, bool Waits);

/// <summary>
/// Decides when a service has a <see cref="DependencyGate"/>, and which version its added tasks get meanwhile. A
/// replacement keeps the template of its predecessor, so only new slots, new runs and updates have to ask.
/// </summary>
internal static class DependencyGates
{
    /// <summary>Whether tasks of the service's template may start now.</summary>
    public static bool Admit(StoreView view, ServiceRecord service) =>
        service.Gate is null && Dependencies.Hold(view, service);

    /// <summary>Returns the gate for a service that has just got its template, or null if it needs none.</summary>
    /// <param name="previous">The last template that was admitted and has not failed, or none.</param>
    public static DependencyGate? Close(WorkingTransaction transaction, ServiceRecord service, TemplateId previous)
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third } || service.Template == previous)
        {
            return null;
        }

        if (service.Spec.DependsOn.IsEmpty && !ScalingRules.NeedsTestTask(service))
        {
            return null;
        }

        // A job without a schedule runs because it has changed, so its old version has nothing to do.
        bool runsOnce = service.Spec.Mode.IsJob() && service.Spec.Schedule is null;
        bool keepsPrevious = !runsOnce && transaction.GetTemplate(previous) is not null;
        return new DependencyGate { Since = transaction.Now, Previous = keepsPrevious ? previous : default };
    }

    /// <summary>
    /// Returns the service with its gate opened, or marked with what it waits for. An update that a failed dependency
    /// has paused resumes when that dependency runs again.
    /// </summary>
    public static ServiceRecord Follow(WorkingTransaction transaction, ServiceRecord service)
    {
        if (service is not { Removing: false, Gate: { } gate })
        {
            return service;
        }

        DependencyGate? next = Examine(transaction, service, gate);
        if (next == gate)
        {
            return service;
        }

        ServiceRecord changed = service with { Gate = next };
        bool hasRecovered = gate.HasFailed && next is not { HasFailed: true };
        return hasRecovered && service.Update is { State: UpdateState.Paused, IsPausedOnRequest: false }
            ? ServiceRevisions.Resume(transaction, changed, $"resumes because {gate.Dependency} runs again")
            : changed;
    }

    /// <param name="present">The tasks of the service's other slots, or of a job's current run.</param>
    public static SlotStart StartOf(StoreView view, ServiceRecord service, IEnumerable<TaskRecord> present)
    {
        if (!IsClosed(view, service))
        {
            return new(DeploymentStrategyRules.TemplateOfNewSlots(view, service), MustWait(view, service, present));
        }

        TemplateId old = FindOldVersion(view, service);
        return old.IsNone ? new(service.Template, Waits: true) : new(old, Waits: false);
    }

    private static DependencyGate? Examine(StoreView view, ServiceRecord service, DependencyGate gate)
    {
        string? awaited = null;
        foreach (ServiceRecord migration in Migrations.AwaitedBy(view, service))
        {
            if (Migrations.FindFailure(view, migration, gate.Since) is { } failure)
            {
                return gate with { Dependency = migration.Spec.Name, Failure = failure };
            }

            if (awaited is null && !Migrations.HasCompleted(view, migration))
            {
                awaited = migration.Spec.Name;
            }
        }

        awaited ??= service.Spec.DependsOn.FirstOrDefault(other => !Dependencies.Holds(view, other))?.Service;
        bool staysClosed = awaited is not null || AwaitsOldTask(view, service, gate);
        return staysClosed ? gate with { Dependency = awaited ?? "", Failure = "" } : null;
    }

    /// <summary>A service at zero starts its old version first, so that the new one can be compared with it.</summary>
    private static bool AwaitsOldTask(StoreView view, ServiceRecord service, DependencyGate gate) =>
        !gate.Previous.IsNone
        && ScalingRules.IsTestedAtZero(service)
        && !view.TasksOfService(service.Id).Any(static task => task.TakesSlot());

    /// <summary>An update that began below <see cref="FeatureLevels.Third"/> has no gate, and is held back too.</summary>
    private static bool IsClosed(StoreView view, ServiceRecord service)
    {
        if (service.Gate is not null)
        {
            return true;
        }

        if (service.Spec.DependsOn.IsEmpty || service.Update is not { IsUnfinished: true })
        {
            return false;
        }

        bool hasBegun = view.TasksOfService(service.Id)
            .Any(task => task.Template == service.Template && !task.WaitsForOthers);
        return !hasBegun && !Dependencies.Hold(view, service);
    }

    private static TemplateId FindOldVersion(StoreView view, ServiceRecord service)
    {
        // A run that a user has started is meant for the new version.
        if (service.Job is { Present: null or { DueAt.IsNone: true } })
        {
            return default;
        }

        if (service.Gate is { } gate)
        {
            return gate.Previous;
        }

        TaskRecord? oldest = view.TasksOfService(service.Id)
            .Where(static task => task.IsCurrent() && !task.WaitsForOthers)
            .MinBy(static task => (task.Meta.CreatedVersion, task.Id.Value));
        return oldest?.Template ?? default;
    }

    /// <summary>New slots wait for the dependencies until one task of the service has stopped waiting.</summary>
    private static bool MustWait(StoreView view, ServiceRecord service, IEnumerable<TaskRecord> present)
    {
        if (service.Spec.DependsOn.IsEmpty || !present.All(static task => task.WaitsForOthers))
        {
            return false;
        }

        // This version has passed its gate. A later migration must not keep it from waking up for a request.
        bool isWaking =
            view.Cluster is { FeatureLevel: >= FeatureLevels.Third }
            && ScalingPolicy.Wakes(service.Spec)
            && !present.Any();
        return !isWaking
            || service.Spec.DependsOn.Any(other =>
                other.Condition != DependencyCondition.Completed && !Dependencies.Holds(view, other)
            );
    }
}
