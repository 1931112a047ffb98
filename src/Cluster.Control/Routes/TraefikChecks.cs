using Cluster.Compose.Routes;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;
using Cluster.Traefik;

namespace Cluster.Control.Routes;

/// <summary>
/// Keeps the configuration of a Traefik service while it protects sites. Removing a real Traefik takes its sites down,
/// but the proxy would keep serving them, without their guards.
/// </summary>
internal static class TraefikChecks
{
    /// <summary>Checks services that are removed together.</summary>
    public static ClusterError? Removal(StoreView view, IEnumerable<ServiceRecord> removed)
    {
        ServiceRecord[] leaving = [.. removed.Where(static service => !service.Removing)];
        ServiceSpec[] traefiks =
        [
            .. leaving.Select(static service => service.Spec).Where(TraefikService.ConfiguresRoutes),
        ];
        if (traefiks.Length == 0 || !RouteCommands.SettingsOf(view).ReadsTraefikLabels)
        {
            return null;
        }

        ServiceSpec[] others = ServicesExcept(view, leaving);
        return Compare(view, traefiks[0].Name, before: [.. others, .. traefiks], after: others);
    }

    /// <summary>Checks a deployment that has pruned services. A Traefik in the new file replaces the old one.</summary>
    public static ClusterError? Pruning(StoreView view, StackSpec stack, IEnumerable<ServiceRecord> pruned) =>
        stack.Services.Any(TraefikService.ConfiguresRoutes) ? null : Removal(view, pruned);

    /// <summary>Checks an update after which the service is no Traefik, or no longer tells its ports.</summary>
    public static ClusterError? Update(StoreView view, ServiceSpec spec)
    {
        if (!RouteCommands.SettingsOf(view).ReadsTraefikLabels || spec.Labels.Get(TraefikService.IgnoreLabel) == "all")
        {
            return null;
        }

        if (view.FindServiceByName(spec.Name) is not { } present || !TraefikService.ConfiguresRoutes(present.Spec))
        {
            return null;
        }

        bool losesPorts = TraefikService.HasUnknownPorts(spec) && !TraefikService.HasUnknownPorts(present.Spec);
        if (TraefikService.ConfiguresRoutes(spec) && !losesPorts)
        {
            return null;
        }

        ServiceSpec[] others = ServicesExcept(view, [present]);
        return Compare(view, spec.Name, before: [.. others, present.Spec], after: [.. others, spec]);
    }

    /// <summary>Refuses new content with a syntax error for a file of Traefik, because it would close all sites.</summary>
    public static ClusterError? FileUpdate(StoreView view, SecretRecord file, SecretSpec next)
    {
        if (RouteCommands.SettingsOf(view) is not { ReadsTraefikLabels: true, IsTraefikExtended: true })
        {
            return null;
        }

        IEnumerable<ClusterError> errors =
            from service in view.ServicesOfSecret(file.Id)
            where TraefikService.ConfiguresRoutes(service.Spec)
            from reference in service.Spec.Container.Secrets
            where reference.Id == file.Id && TraefikFile.FormatOf(reference.Target).Length > 0
            where TraefikFiles.Find(view, reference, service.Spec.Container.Env) is { Problem: null }
            let problem = TraefikFileParser
                .Parse(reference.Target, next.Content.AsSpan(), service.Spec.Container.Env)
                .Problem
            where problem is not null
            select ClusterError.Invalid(
                $"service {service.Spec.Name} reads {file.Name} as {reference.Target}, and its sites would close: {problem}"
            );
        return errors.FirstOrDefault();
    }

    private static ServiceSpec[] ServicesExcept(StoreView view, ServiceRecord[] excluded) =>
        RouteCommands
            .Candidates(view)
            .Where(service => excluded.All(other => other.Id != service.Id))
            .Select(static service => service.Spec)
            .ToArray();

    private static ClusterError? Compare(StoreView view, string traefik, ServiceSpec[] before, ServiceSpec[] after)
    {
        HashSet<RouteSpec> oldRoutes = [.. RoutesOf(view, before)];
        RouteSpec[] newRoutes = RoutesOf(view, after);
        RouteSpec[] lostGuards = [.. oldRoutes.Except(newRoutes).Where(IsLostGuard)];
        RouteSpec? exposed = newRoutes
            .Where(RouteProtection.ReachesTasks)
            .FirstOrDefault(route => !WasServed(route) || lostGuards.Any(guard => Covered(guard, route)));
        if (exposed is null)
        {
            return null;
        }

        return ClusterError.FailedPrecondition(
            $"service {traefik} has the Traefik configuration that protects route '{RouteSyntax.AddressOf(exposed)}', "
                + "which would be served without it: remove that site first, or move the protection into its labels and "
                + $"run 'cluster service update --label-add {TraefikService.IgnoreLabel}=all {traefik}'"
        );

        // A site that only gains HTTPS is open to nobody new.
        bool WasServed(RouteSpec route) =>
            oldRoutes.Contains(route) || oldRoutes.Contains(route with { Tls = RouteTls.Off });

        bool IsLostGuard(RouteSpec route) =>
            route.Protects() && !newRoutes.Contains(route with { Tls = RouteTls.Optional });
    }

    /// <summary>The redirect of the lowest priority takes no request from a route that outranks it.</summary>
    private static bool Covered(RouteSpec guard, RouteSpec route)
    {
        bool isFallback = guard with { IsPermanent = false } == TraefikService.FallbackRedirect;
        return route.Overlaps(guard) && (!isFallback || route.Priority == guard.Priority);
    }

    /// <summary>Returns the routes without the options that protect nothing.</summary>
    private static RouteSpec[] RoutesOf(StoreView view, ServiceSpec[] services) =>
        RouteCommands
            .Translate(view, [.. services.Select(static spec => (default(ServiceId), spec))])
            .Services.SelectMany(static service => service.Routes)
            .Select(static route =>
                route with
                {
                    Timeout = default,
                    MergesSlashes = false,
                    Certificate = "",
                    Key = "",
                    CertificateDomains = [],
                    Middlewares =
                    [
                        .. route.Middlewares.Where(static step => step is not Compression).Select(WithoutCaller),
                    ],
                }
            )
            .ToArray();

    private static RouteMiddleware WithoutCaller(RouteMiddleware step) =>
        step is UpstreamMiddleware caller ? caller with { Upstream = caller.Upstream with { Caller = "" } } : step;
}
