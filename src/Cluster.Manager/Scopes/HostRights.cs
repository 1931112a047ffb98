using Cluster.Control.Routes;
using Cluster.Manager.Routes;
using Cluster.Model.Identities;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Traefik.Rules;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Decides whether a scope may serve a host name. A name that no route has at the moment may still be another stack's,
/// so every name needs a grant. A pattern covers only the names that nobody else has. Pure.
/// </summary>
internal static class HostRights
{
    /// <param name="present">The routes that the service has already.</param>
    public static ClusterError? CheckHost(this ScopedView view, string host, ValueList<RouteSpec> present)
    {
        if (view.Scope.Grants.Contains(new Grant(GrantKind.Hostname, host)))
        {
            return null;
        }

        bool isAllowed = view.Scope.Allows(GrantKind.Hostname, host) && !BelongsToOthers(view, host, present);
        return isAllowed ? null : Denial.OfForeign(GrantKind.Hostname, "the host name", host);
    }

    private static bool BelongsToOthers(ScopedView view, string host, ValueList<RouteSpec> present)
    {
        RouteSpec[] foreign =
        [
            .. RouteCommands
                .TableOf(view.Store)
                .Services.Where(service => !view.Owns(view.Store.GetService(service.Id)))
                .SelectMany(static service => service.Routes),
        ];
        if (foreign.Any(route => route.Host == host))
        {
            return true;
        }

        // A wildcard or grant that came later must not lock a team out of its site.
        if (present.Any(route => route.Host == host || route.CertificateDomains.Contains(host)))
        {
            return false;
        }

        return foreign.Any(route => Overlaps(route, host)) || IsGrantedToOthers(view, host);
    }

    /// <summary>A route for all hosts is a fallback, which takes no name from anybody.</summary>
    private static bool Overlaps(RouteSpec route, string host)
    {
        if (route.Host == RouteSpec.AnyHost)
        {
            return RouteCondition.SelectsHost(route.Condition, host);
        }

        return route.Host == SiteValidity.WildcardOf(host) || host == SiteValidity.WildcardOf(route.Host);
    }

    private static bool IsGrantedToOthers(ScopedView view, string host)
    {
        bool Reserves(Grant grant) =>
            grant.Kind == GrantKind.Hostname
            && (grant.Pattern == host || SiteValidity.WildcardOf(grant.Pattern) == host);
        return WriterScopes
            .InUse(view.Store)
            .Where(other => other.Grants.Any(Reserves))
            .Any(other => !view.Scope.SharesStacksWith(other));
    }
}
