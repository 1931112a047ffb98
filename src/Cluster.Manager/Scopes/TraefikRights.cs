using Cluster.Control.Routes;
using Cluster.Model.Identities;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;
using Cluster.Model.Specs;
using Cluster.Traefik;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Decides whether a scope may have the Traefik labels of a service. Their hosts need the same grants as routes. The names
/// of routers, services and middlewares are shared by all stacks, and a clash closes both routes. Pure.
/// </summary>
internal static class TraefikRights
{
    public static ClusterError? CheckTraefik(this ScopedView view, ServiceSpec spec)
    {
        if (view.Scope.Grants.Contains(new Grant(GrantKind.Hostname, RouteSpec.AnyHost)))
        {
            return null;
        }

        TraefikClaims claims = new(spec);
        if (claims.Unbounded is { } part)
        {
            return Denial.Needing(
                GrantKind.Hostname,
                RouteSpec.AnyHost,
                $"{part} can affect the routes of every host name"
            );
        }

        ValueList<RouteSpec> served = claims.Hosts.Count == 0 ? [] : ServedBy(view, spec.Name);
        return claims.Hosts.FirstError(host => view.CheckHost(host, served))
            ?? claims.Names.FirstError(name => CheckName(view, spec, name))
            ?? claims.Middlewares.FirstError(name => CheckMiddleware(view, name))
            ?? claims.Servers.FirstError(address => CheckServer(view, spec, address));
    }

    private static ValueList<RouteSpec> ServedBy(ScopedView view, string service) =>
        RouteCommands
            .TableOf(view.Store)
            .Services.FirstOrDefault(one => one.Name == service && view.Owns(view.Store.GetService(one.Id)))
            ?.Routes
        ?? [];

    private static ClusterError? CheckName(ScopedView view, ServiceSpec spec, string name)
    {
        string stack = view.StackOf(spec) ?? "";
        return IsOwn(view, name)
            ? null
            : Denial.Of(
                $"the name {name} in its Traefik labels could clash with that of another stack: use {stack}, or begin it with {stack}-"
            );
    }

    /// <summary>Those of other stacks may add their credentials to a request.</summary>
    private static ClusterError? CheckMiddleware(ScopedView view, string name)
    {
        bool isOffered =
            name.EndsWith("@file", StringComparison.Ordinal)
            || view.Store.Services.Any(service => TraefikClaims.IsOfferedBy(service.Spec, name));
        return isOffered || IsOwn(view, name)
            ? null
            : Denial.Of($"middleware {name} is neither of these stacks, nor defined by the cluster's Traefik service");
    }

    private static ClusterError? CheckServer(ScopedView view, ServiceSpec spec, string address)
    {
        Upstream server = new() { Address = address };
        return server.Url is null ? null : view.CheckUpstream(spec, server);
    }

    private static bool IsOwn(ScopedView view, string name) =>
        !name.Contains('@', StringComparison.Ordinal) && view.Prefixes.OwnsTraefikName(name);
}
