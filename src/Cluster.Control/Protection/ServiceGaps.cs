using Cluster.Control.Production;

namespace Cluster.Control.Protection;

/// <summary>
/// Finds services whose failures or updates do more harm than they must. A policy is a gap if the production defaults would
/// replace it, so what a user has stated, and what a service's data or ports require, is none.
/// </summary>
internal static class ServiceGaps
{
    public static IEnumerable<Gap> Find(StoreSnapshot view, IEnumerable<ServiceRecord> services)
    {
        WorkingTransaction production = new(view, view.Time);
        production.Put(view.Cluster! with { Spec = view.Cluster.Spec with { Production = true } });
        return services.SelectMany(service =>
            service.Spec.Mode.IsJob() ? FindOfJob(view, production, service) : FindOfService(view, production, service)
        );
    }

    private static IEnumerable<Gap> FindOfJob(StoreView view, StoreView production, ServiceRecord job)
    {
        if (
            ProductionDefaults.RestartPolicyOf(view, job.Spec)
            != ProductionDefaults.RestartPolicyOf(production, job.Spec)
        )
        {
            yield return Gap.OfService(GapKind.EndlessRetries, view, job, ClusterGaps.ProductionCommand);
        }
    }

    private static IEnumerable<Gap> FindOfService(StoreView view, StoreView production, ServiceRecord service)
    {
        ServiceSpec spec = service.Spec;
        if (spec is { Mode: ServiceMode.Replicated, Replicas: 0, Scaling: null })
        {
            yield break;
        }

        if (LacksHealthCheck(view, service))
        {
            yield return OfFlag(GapKind.NoHealthCheck, "--health-cmd", "COMMAND");
        }

        if (spec.Resources.Limits.MemoryBytes == 0)
        {
            yield return OfFlag(GapKind.NoMemoryLimit, "--limit-memory", "SIZE");
        }

        UpdatePolicy present = ProductionDefaults.UpdatePolicyOf(view, spec);
        UpdatePolicy safe = ProductionDefaults.UpdatePolicyOf(production, spec);
        bool isSingle = spec is { Mode: ServiceMode.Replicated, Replicas: 1 };
        if (isSingle && present.Strategy == UpdateStrategy.Rolling && present.Order != safe.Order)
        {
            yield return Gap.OfService(GapKind.UpdateDowntime, view, service, ClusterGaps.ProductionCommand);
        }

        // Unlike a pause, this replaces every working task with a broken one.
        if (present.FailureAction == UpdateFailureAction.Continue)
        {
            yield return OfFlag(GapKind.NoRollback, "--update-failure-action", "rollback");
        }
        else if (present.FailureAction != safe.FailureAction)
        {
            yield return Gap.OfService(GapKind.NoRollback, view, service, ClusterGaps.ProductionCommand);
        }

        Gap OfFlag(GapKind kind, string flag, string value) =>
            Gap.OfService(kind, view, service, Gap.UpdateCommand(service, flag, value));
    }

    /// <summary>Only nodes know the check of an image, so a task must have run without one. A check that is turned off is a choice.</summary>
    private static bool LacksHealthCheck(StoreView view, ServiceRecord service)
    {
        if (service.Spec.Container is { HealthCheck.Test.IsEmpty: false } or { Readiness: not null })
        {
            return false;
        }

        TaskRecord[] ready =
        [
            .. view.TasksOfService(service.Id).Where(task => task.IsReady && task.Template == service.Template),
        ];
        return ready.Length > 0 && ready.All(static task => task.Status.Cause != TaskCause.Healthy);
    }
}
