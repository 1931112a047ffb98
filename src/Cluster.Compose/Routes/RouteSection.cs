using Cluster.Model.Routes;

namespace Cluster.Compose.Routes;

/// <summary>
/// Reads <c>x-cluster-routes</c>. An item is the text of <c>--route</c>, or a map with <c>route</c> and the same
/// options,
/// where an option that may be repeated takes a list.
/// </summary>
internal static class RouteSection
{
    public const string Key = "x-cluster-routes";

    public static ValueList<RouteSpec> Read(Field field)
    {
        List<RouteSpec> routes = [];
        foreach (Field item in field.OneOrMore())
        {
            Result<RouteSpec>? route = item.IsMap ? ReadMap(item) : item.Text() is { } text
                ? RouteSyntax.Parse(text)
                : (Result<RouteSpec>?)null;
            if (route?.Error is { } error) item.Error(error.Message);
            else if (route is { } read) routes.Add(read.Value);
        }

        return routes.ToValueList();
    }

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
