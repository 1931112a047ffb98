using Cluster.Model.Routes;

namespace Cluster.Control.Routes;

/// <summary>Moves a cluster to the extended translation of Traefik's labels, and tells beforehand what that changes.</summary>
public static class TraefikUpgrade
{
    /// <summary>Returns the settings after an administrator has turned labels on or off.</summary>
    public static RouteSettings Confirm(StoreView view, RouteSettings settings) =>
        settings with
        {
            IsTraefikExtended = settings.ReadsTraefikLabels && IsPossible(view),
        };

    /// <summary>Returns a note for each route that the extended translation would open, close or change.</summary>
    public static IEnumerable<RouteNote> Preview(StoreView view)
    {
        RouteSettings settings = RouteCommands.SettingsOf(view);
        if (settings is not { ReadsTraefikLabels: true, IsTraefikExtended: false } || !IsPossible(view))
        {
            yield break;
        }

        ILookup<(string Service, string Address), RouteSpec> before = RoutesUnder(view, settings);
        ILookup<(string Service, string Address), RouteSpec> after = RoutesUnder(view, Confirm(view, settings));
        foreach (
            (string Service, string Address) key in after.Concat(before).Select(static routes => routes.Key).Distinct()
        )
        {
            if (Describe([.. before[key]], [.. after[key]]) is { } change)
            {
                yield return new(
                    key.Service,
                    $"route '{key.Address}' {change} when you run 'cluster route config --traefik-labels' again"
                );
            }
        }
    }

    private static bool IsPossible(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Third };

    private static string? Describe(RouteSpec[] before, RouteSpec[] after)
    {
        if (before.SequenceEqual(after))
        {
            return null;
        }

        RouteSpec[] opened = [.. after.Where(route => route.ReachesTasks() && !before.Any(old => Serves(old, route)))];
        if (opened.Length > 0)
        {
            return opened.All(RouteProtection.IsGuarded)
                ? "will open, with its access rules,"
                : "will open to everyone";
        }

        bool closes = before.Any(RouteProtection.ReachesTasks) && !after.Any(RouteProtection.ReachesTasks);
        return closes ? "will close" : "will change";
    }

    private static bool Serves(RouteSpec old, RouteSpec route)
    {
        bool coversPorts = old.Tls == route.Tls || old.Tls == RouteTls.Optional;
        return coversPorts && old.ReachesTasks() && old.Condition == route.Condition;
    }

    /// <summary>Every route gets Traefik's timeout and handling of slashes, which is not worth a note for each.</summary>
    private static ILookup<(string Service, string Address), RouteSpec> RoutesUnder(
        StoreView view,
        RouteSettings settings
    ) =>
        RouteCommands
            .Translate(view, RouteCommands.Candidates(view, settings), settings)
            .Services.SelectMany(
                static service => service.Routes.Where(static route => !route.IsStandIn()),
                static (service, route) => (service.Name, Route: route)
            )
            .ToLookup(
                static one => (one.Name, RouteSyntax.AddressOf(one.Route)),
                static one => one.Route with { Timeout = default, MergesSlashes = false }
            );
}
