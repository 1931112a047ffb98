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

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags) => spec with { Routes = Change(spec, flags).Routes };

    public override IEnumerable<string> NotesOn(ServiceSpec spec, ParseResult flags) => Change(spec, flags).Notes;

    private RouteAdditions Change(ServiceSpec spec, ParseResult flags)
    {
        IEnumerable<string> removed = _routes.Removed(flags).Select(static text => RouteSyntax.AddressOf(Parse(text)));
        return RouteAdditions.Of(_routes.Apply(spec.Routes, removed, [], RouteSyntax.AddressOf), [.. _routes.Added(flags).Select(Parse)]);
    }

    private static RouteSpec Parse(string text) => RouteSyntax.Parse(text).OrFail();
}
