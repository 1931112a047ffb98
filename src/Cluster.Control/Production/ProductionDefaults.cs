using Cluster.Model.Csi;
using Cluster.Model.Routes;

namespace Cluster.Control.Production;

/// <summary>
/// The policies that are in effect for a service. With <see cref="ClusterSpec.Production"/>, safe defaults replace those
/// settings of its spec that the user has not stated. Specs stay as they were written, so switching rewrites nothing. Pure.
/// </summary>
public static class ProductionDefaults
{
    /// <summary>The retries of a job without a limit of its own.</summary>
    public const int JobRetries = 3;

    public static bool AreOn(StoreView view) => view.Cluster is { Spec.Production: true };

    public static UpdatePolicy UpdatePolicyOf(StoreView view, ServiceSpec service)
    {
        UpdatePolicy policy = service.Update;
        if (!AreOn(view) || RunsToCompletion(view, service))
        {
            return policy;
        }

        if (policy is { FailureAction: UpdateFailureAction.Pause, IsPauseStated: false })
        {
            policy = policy with { FailureAction = UpdateFailureAction.Rollback };
        }

        return MayStartFirst(service) ? policy with { Order = UpdateOrder.StartFirst } : policy;
    }

    public static UpdatePolicy RollbackPolicyOf(StoreView view, ServiceSpec service)
    {
        UpdatePolicy policy = service.Rollback;
        if (!AreOn(view) || policy.IsStopFirstStated || RunsToCompletion(view, service))
        {
            return policy;
        }

        return MayStartFirst(service) ? policy with { Order = UpdateOrder.StartFirst } : policy;
    }

    /// <summary>A job that is retried for ever blocks its later runs and the services that wait for it.</summary>
    public static RestartPolicy RestartPolicyOf(StoreView view, ServiceSpec service)
    {
        bool isUnbounded = service.Restart is { Condition: not RestartCondition.None, MaxAttempts: 0 };
        if (!AreOn(view) || !service.Mode.IsJob() || !isUnbounded)
        {
            return service.Restart;
        }

        return service.Restart with
        {
            MaxAttempts = JobRetries,
            Window = TimeSpan.Zero,
        };
    }

    /// <summary>Whether plain requests for a route as its service declares it are redirected by default.</summary>
    public static bool Redirects(RouteSpec route)
    {
        // Traefik's routers have priorities, and say themselves which of their ports redirect.
        bool isNative = route.Priority == 0;
        bool hasHostName = route.Host is not ("" or RouteSpec.AnyHost);
        return isNative && hasHostName && route is { Tls: RouteTls.Optional, IsOptionalTlsStated: false };
    }

    /// <summary>Returns the table with the redirects that are in effect.</summary>
    public static RouteTable WithRedirects(StoreView view, RouteTable table)
    {
        if (!AreOn(view))
        {
            return table;
        }

        return table with
        {
            Services = [.. table.Services.Select(static one => one with { Routes = [.. one.Routes.Select(InEffect)] })],
        };

        static RouteSpec InEffect(RouteSpec route) => Redirects(route) ? route with { Tls = RouteTls.Required } : route;
    }

    /// <summary>Whether an old and a new task can run side by side without sharing anything that only one may have.</summary>
    private static bool MayStartFirst(ServiceSpec service)
    {
        if (service.Update.IsStopFirstStated || service.HasMembers() || CsiDriver.IsDriver(service.Container))
        {
            return false;
        }

        bool holdsPorts =
            service.Network == NetworkMode.Host || service.Ports.Any(static port => port.Mode == PublishMode.Host);
        bool holdsDevices = !service.Resources.Generic.IsEmpty || !service.Container.Privileges.Devices.IsEmpty;
        bool holdsData = service.Container.Mounts.Any(static one => one.Type == MountType.Cluster || one.MayHoldData());
        return !holdsPorts && !holdsDevices && !holdsData;
    }

    /// <summary>A rollback would run the previous migration again, and start-first two at once.</summary>
    private static bool RunsToCompletion(StoreView view, ServiceSpec service)
    {
        if (service.Mode.IsJob())
        {
            return true;
        }

        ServiceDependency completion = new(service.Name, DependencyCondition.Completed);
        return service.Restart.Condition != RestartCondition.Any
            && view.Services.Any(other => other.Spec.DependsOn.Contains(completion));
    }
}
