using Cluster.Control.Routes;
using Cluster.Model.Routes;
using Cluster.Traefik;

namespace Cluster.Control.Exposure;

/// <summary>
/// The part of <see cref="Opening.Find"/> that compares routes, including those from Traefik's labels. It follows the
/// requests of each route that comes, goes or changes, because another route may have taken them or take them over.
/// </summary>
internal static class RouteOpenings
{
    public static IEnumerable<Opening> Find(
        StoreView view,
        IReadOnlyList<ServiceSpec> before,
        IReadOnlyList<ServiceSpec> after
    )
    {
        bool readsLabels = RouteCommands.SettingsOf(view).ReadsTraefikLabels;
        ServiceSpec[] changed = [.. before.Except(after), .. after.Except(before)];
        if (!changed.Any(service => TraefikRouteTable.DependsOn(service, readsLabels)))
        {
            return [];
        }

        HashSet<string> names = new(before.Concat(after).Select(static one => one.Name), StringComparer.Ordinal);
        List<(ServiceId Id, ServiceSpec Spec)> others = RouteCommands.Candidates(view);
        others.RemoveAll(other => names.Contains(other.Spec.Name));
        Entry[] earlier = TableWith(before);
        Entry[] later = TableWith(after);
        Entry[] gone = [.. earlier.Except(later)];
        return later
            .Except(earlier)
            .Concat(gone)
            .SelectMany(one => Compare(one, Predecessors(one, earlier, gone), Serving(later, one.Route)))
            .Distinct();

        Entry[] TableWith(IEnumerable<ServiceSpec> services) =>
            [
                .. from service in RouteCommands
                    .Translate(view, [.. others, .. services.Select(static spec => (default(ServiceId), spec))])
                    .Services
                from route in service.Routes
                where !route.IsStandIn()
                select new Entry(service.Name, route),
            ];
    }

    /// <param name="changed">The route whose requests are followed.</param>
    private static IEnumerable<Opening> Compare(Entry changed, List<Entry> before, List<Entry> after)
    {
        foreach (Entry entry in after.Where(static one => one.Route.ReachesTasks()))
        {
            Entry[] same = [.. before.Where(one => one.Service == entry.Service && one.Name == entry.Name)];
            Entry[] earlier = same.Length > 0 ? same : [.. before];

            // A redirect is no restriction.
            Reach[] reaches =
            [
                .. earlier
                    .Where(static one => one.Route.ReachesTasks() || one.Route.IsGuarded())
                    .Select(static one => Reach.Of(one.Route)),
            ];
            Reach reach = Reach.Of(entry.Route);
            string? past = Opening.DescribePast("it", reaches, reach);
            bool isOwn = entry.Name == changed.Name;
            bool isAdded = isOwn && (same.Length == 0 || reaches.Length == 0);
            if (past is not null || isAdded)
            {
                string way = isOwn ? "" : $" through route {entry.Name}";
                yield return new(entry.Service, $"route {changed.Name} {reach.AsChange}{way}{past}", past is null);
            }
        }
    }

    /// <summary>Returns the routes that took the requests of a route, or else the one whose condition refused them.</summary>
    private static List<Entry> Predecessors(Entry changed, Entry[] earlier, Entry[] gone)
    {
        List<Entry> serving = Serving(earlier, changed.Route);
        if (serving.Count == 0)
        {
            return [.. gone.Where(one => one.Service == changed.Service && one.Route.Replaces(changed.Route))];
        }

        // These requests meet the conditions, which therefore restrict none of them.
        return [.. serving.Select(static one => one with { Route = one.Route with { Condition = "" } })];
    }

    /// <summary>Returns the routes that take the requests of a route, on some address and over some protocol.</summary>
    private static List<Entry> Serving(Entry[] table, RouteSpec requests)
    {
        List<Entry> serving = [];
        foreach (
            Entry entry in RouteOrder.Sort(table.Where(one => Takes(one.Route, requests)), static one => one.Route)
        )
        {
            if (!serving.Exists(winner => Hides(winner, entry)))
            {
                serving.Add(entry);
            }
        }

        return serving;
    }

    private static bool Takes(RouteSpec route, RouteSpec requests)
    {
        if (route.TcpPort > 0 || requests.TcpPort > 0)
        {
            return route.TcpPort == requests.TcpPort;
        }

        bool hasHost =
            route.Host == requests.Host
            || route.Host == RouteSpec.AnyHost
            || (route.Host is ['*', '.', .. var parent] && RouteOrder.ParentOf(requests.Host).SequenceEqual(parent));
        bool hasPath = route.Match != PathMatch.Exact || requests.Match == PathMatch.Exact;
        return hasHost
            && hasPath
            && RouteOrder.Matches(route, requests.Path.Length == 0 ? "/" : requests.Path)
            && (route.Condition.Length == 0 || route.Condition == requests.Condition);
    }

    /// <summary>As in the proxy, a guard over one protocol keeps a wider route from answering over the other.</summary>
    private static bool Hides(Entry winner, Entry other)
    {
        bool isWider = winner.Name != other.Name;
        bool takesProtocols = (winner.Route.Tls, other.Route.Tls) switch
        {
            (RouteTls.Off, not RouteTls.Off) => isWider && winner.Route.IsGuarded(),
            (RouteTls.Required or RouteTls.Passthrough, RouteTls.Off) => isWider,
            _ => true,
        };
        return takesProtocols && Reach.Covers(winner.Route.Address, other.Route.Address);
    }

    private sealed record Entry(string Service, RouteSpec Route)
    {
        public string Name => RouteSyntax.AddressOf(Route);
    }
}
