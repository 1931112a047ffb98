using Cluster.Compose.Sections;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Compose.Routes;

/// <summary>
/// Reads <c>x-cluster-routes</c>. An item is the text of <c>--route</c>, or a map with <c>route</c> and the same
/// options,
/// where an option that may be repeated takes a list.
/// </summary>
internal static class RouteSection
{
    public const string Key = "x-cluster-routes";

    public static ValueList<RouteSpec> Read(Field field, Declarations configs)
    {
        List<RouteSpec> routes = [];
        foreach (Field item in field.OneOrMore())
        {
            Result<RouteSpec>? route = item.IsMap ? ReadMap(item) : item.Text() is { } text
                ? RouteSyntax.Parse(text)
                : (Result<RouteSpec>?)null;
            if (route?.Error is { } error) item.Error(error.Message);
            else if (route is { Value: var read })
                routes.Add(read with { Middlewares = [.. read.Middlewares.Select(step => WithFullName(step, item, configs))] });
        }

        return routes.ToValueList();
    }

    /// <summary>A page may be given by its key under <c>configs</c>.</summary>
    private static RouteMiddleware WithFullName(RouteMiddleware middleware, Field item, Declarations configs) =>
        middleware is UpstreamMiddleware { Upstream.IsConfig: true } page && configs.Has(page.Upstream.Address)
            ? page with { Upstream = new() { Address = configs.Use(item, page.Upstream.Address)!.Name } }
            : middleware;

    private static Result<RouteSpec> ReadMap(Field item)
    {
        string? address = null;
        List<(string, string?)> options = [];
        foreach ((string name, Field value) in item.Named())
        {
            // An option without a value is an error, never nothing: an unset variable must not remove a guard.
            if (name == "route") address = value.Text();
            else options.AddRange(
                value.OneOrMore().Select(one => (name, (string?)(one.Text() ?? ""))).DefaultIfEmpty((name, "")));
        }

        return address is null
            ? ClusterError.Invalid("this needs 'route', with a host such as example.org/api")
            : RouteSyntax.Parse(address, options);
    }
}
