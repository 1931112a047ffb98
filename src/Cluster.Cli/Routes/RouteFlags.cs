using Cluster.Cli.Services.Flags;
using Cluster.Model.Routes;
using Cluster.Model.Specs;

namespace Cluster.Cli.Routes;

/// <summary>The flags for a service's routes, like <c>x-cluster-routes</c> in a Compose file.</summary>
internal sealed class RouteFlags : SpecFlags
{
    private readonly ListFlag _routes;

    public RouteFlags(bool isUpdate)
        : base(isUpdate) => _routes = List(
            "--route",
            "Route requests for a host name on ports 80 and 443 of every node to the service: shop.example.org, example.org/api,port=8080,strip "
                + "or tcp:5432. "
                + $"Options: {string.Join(", ", RouteSyntax.Options)}",
            "route", "its host and path");

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags) => spec with
    {
        Routes = _routes.Apply(
            spec.Routes, _routes.Removed(flags).Select(static text => RouteSyntax.AddressOf(Parse(text))),
            _routes.Added(flags).Select(Parse), KeyOf,
            static (route, address) => RouteSyntax.AddressOf(route) == address),
    };

    /// <summary>Routes of one address that take different requests do not replace each other.</summary>
    private static string KeyOf(RouteSpec route) => RouteSyntax.AddressOf(route)
        + (route.Match == PathMatch.Exact ? ",exact" : "") + (route.Tls == RouteTls.Off ? ",tls=off" : "");

    private static RouteSpec Parse(string text) => RouteSyntax.Parse(text).OrFail();
}
