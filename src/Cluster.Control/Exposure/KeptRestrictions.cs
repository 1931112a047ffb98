using Cluster.Control.Production;
using Cluster.Model.Routes;

namespace Cluster.Control.Exposure;

/// <summary>
/// Keeps an automatic rollback in a production cluster from reopening what the failed update has narrowed, because nobody
/// is there to read a warning. The update's list stays whole, with any client that it adds: the two lists may have none in
/// common, and an empty one would admit all. Ports and routes that the update has removed do come back.
/// </summary>
internal static class KeptRestrictions
{
    /// <summary>Returns the spec to roll back to.</summary>
    /// <param name="view">Has the service with the spec that has failed.</param>
    /// <param name="target">The earlier spec.</param>
    public static ServiceSpec Of(StoreView view, ServiceSpec target)
    {
        if (!ProductionDefaults.AreOn(view) || view.FindServiceByName(target.Name)?.Spec is not { } failed)
        {
            return target;
        }

        return target with
        {
            Ports = [.. target.Ports.SelectMany(port => Narrow(port, failed.Ports)).Distinct()],
            Routes = [.. Narrow(target.Routes, failed.Routes)],
        };
    }

    /// <summary>Says what does not return to the earlier spec, because one of these limits may be why the site is down.</summary>
    /// <param name="target">The earlier spec.</param>
    /// <param name="kept">What <see cref="Of"/> has made of it.</param>
    public static IEnumerable<string> Describe(ServiceSpec target, ServiceSpec kept)
    {
        string[] names =
        [
            .. PortOpenings.NamesOf(kept.Ports.Except(target.Ports)),
            .. kept.Routes.Except(target.Routes).Select(static route => $"route {RouteSyntax.AddressOf(route)}"),
        ];
        return names
            .Distinct(StringComparer.Ordinal)
            .Select(name => $"service {target.Name}: {name} kept the limits of the failed update");
    }

    private static IEnumerable<PortSpec> Narrow(PortSpec port, ValueList<PortSpec> failed)
    {
        PortSpec[] successors = [.. failed.Where(other => PortOpenings.NumberOf(other) == PortOpenings.NumberOf(port))];
        if (!Widens(Reach.Of(port), [.. successors.Select(Reach.Of)]))
        {
            return [port];
        }

        return successors.Select(other =>
            port with
            {
                Restriction = other.Restriction,
                IsLoopbackOnly = other.IsLoopbackOnly,
            }
        );
    }

    private static List<RouteSpec> Narrow(ValueList<RouteSpec> target, ValueList<RouteSpec> failed)
    {
        // The paths of a guarded route that the update has added would fall to a wider route.
        IEnumerable<RouteSpec> added = failed.Where(route =>
            HasGuards(route) && !target.Any(route.Replaces) && target.Any(route.Overlaps)
        );
        List<RouteSpec> routes = [];
        foreach (RouteSpec route in target.SelectMany(earlier => Narrow(earlier, failed)).Concat(added))
        {
            if (!routes.Exists(route.ConflictsWith))
            {
                routes.Add(route);
            }
        }

        return routes;
    }

    private static IEnumerable<RouteSpec> Narrow(RouteSpec route, ValueList<RouteSpec> failed)
    {
        RouteSpec[] successors = [.. failed.Where(route.Replaces)];
        bool reopens = successors.All(HasGuards) && Widens(Reach.Of(route), [.. successors.Select(Reach.Of)]);
        if (reopens)
        {
            return successors.Select(other => WithLimitsOf(WithGuardsOf(route, other), other));
        }

        RouteSpec? successor = Array.Find(successors, other => other.Address == route.Address);
        return [successor is null ? route : WithLimitsOf(route, successor)];
    }

    /// <summary>Keeps revoked users and the end of plain HTTP. Neither is part of a <see cref="Reach"/>, or each new password would warn.</summary>
    private static RouteSpec WithLimitsOf(RouteSpec route, RouteSpec failed)
    {
        if (!failed.Users.IsEmpty && route.Users.Except(failed.Users, StringComparer.Ordinal).Any())
        {
            route = route with { Users = failed.Users };
        }

        bool wouldServePlain = route.Tls == RouteTls.Optional && failed.Tls == RouteTls.Required;
        return wouldServePlain ? route with { Tls = RouteTls.Required, IsOptionalTlsStated = false } : route;
    }

    /// <summary>A guard that the update has removed comes back too. If the guards fit no other way, the update's route stays.</summary>
    private static RouteSpec WithGuardsOf(RouteSpec route, RouteSpec failed)
    {
        Result<RouteSpec> guarded = route.WithoutGuards().KeepingGuardsOf(failed);
        if (guarded.IsOk)
        {
            guarded = guarded.Value.KeepingGuardsOf(route);
        }

        return guarded.IsOk ? guarded.Value : failed with { Port = route.Port };
    }

    private static bool HasGuards(RouteSpec route) => route.GuardNames().Any();

    private static bool Widens(Reach reach, Reach[] present) =>
        reach.IsOpen && present.Length > 0 && !present.Any(other => other.Covers(reach));
}
