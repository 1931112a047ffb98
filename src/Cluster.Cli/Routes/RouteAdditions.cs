using Cluster.Model;
using Cluster.Model.Routes;
using Cluster.Model.Specs;

namespace Cluster.Cli.Routes;

/// <summary>
/// The routes of a service after <c>--route-add</c>. An added route replaces the one for the same requests, but keeps the
/// guards that it does not mention, so that an omission opens nothing.
/// </summary>
/// <param name="Notes">Name the guards that were kept.</param>
internal sealed record RouteAdditions(ValueList<RouteSpec> Routes, IReadOnlyList<string> Notes)
{
    /// <param name="present">The routes that <c>--route-rm</c> has left.</param>
    public static RouteAdditions Of(ValueList<RouteSpec> present, IReadOnlyList<RouteSpec> added)
    {
        List<RouteSpec> routes = [.. present];
        List<string> notes = [];

        // A route with the address of an added one is that one's to replace.
        List<RouteSpec> unclaimed = [.. present.Where(old => !added.Any(route => IsOnSameAddress(route, old)))];
        foreach (RouteSpec route in added)
        {
            RouteSpec? replaced = present.FirstOrDefault(old => IsOnSameAddress(route, old))
                ?? unclaimed.Find(route.Replaces);
            int index = replaced is null ? -1 : routes.FindIndex(old => ReferenceEquals(old, replaced));
            if (index < 0)
            {
                routes.Add(route);
                continue;
            }

            unclaimed.Remove(routes[index]);
            routes[index] = Replace(routes[index], route, notes);
        }

        return new([.. routes], notes);
    }

    private static bool IsOnSameAddress(RouteSpec route, RouteSpec other) =>
        route.Replaces(other) && route.Address == other.Address;

    private static RouteSpec Replace(RouteSpec earlier, RouteSpec route, List<string> notes)
    {
        List<string> kept = [.. earlier.GuardNames().Except(route.GuardNames(), StringComparer.Ordinal)];
        if (earlier.Tls == RouteTls.Required && route is { Tls: RouteTls.Optional, IsOptionalTlsStated: false })
        {
            route = route with { Tls = RouteTls.Required };
            kept.Add("tls=required");
        }

        if (kept.Count == 0)
        {
            return route;
        }

        string name = RouteSyntax.AddressOf(route);
        string note =
            $"route {name} keeps {string.Join(", ", kept)}; to replace all its options, also give --route-rm '{name}'";
        notes.Add(note);
        Result<RouteSpec> guarded = route.KeepingGuardsOf(earlier);
        return guarded.Error is { } error ? throw new CliException($"{error.Message}: {note}") : guarded.Value;
    }
}
