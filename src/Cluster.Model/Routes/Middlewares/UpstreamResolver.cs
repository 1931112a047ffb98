namespace Cluster.Model.Routes.Middlewares;

/// <summary>
/// Finds the services that the URLs of middlewares name. The proxy is on no overlay network, so it reaches them as it
/// reaches routed services. Pure.
/// </summary>
public static class UpstreamResolver
{
    public static IEnumerable<Upstream> Upstreams(this RouteSpec route) =>
        route.Middlewares.OfType<UpstreamMiddleware>().Select(static middleware => middleware.Upstream);

    /// <summary>Returns the names of the configs that have the route's pages.</summary>
    public static IEnumerable<string> PageConfigs(this RouteSpec route) =>
        route.Upstreams().Where(static upstream => upstream.IsConfig).Select(static upstream => upstream.Address);

    public static bool CallsServers(this ServiceRoutes service) =>
        service.Routes.SelectMany(Upstreams).Any(static upstream => upstream.Url is not null);

    /// <summary>Sets <see cref="Upstream.Service"/> in all routes, and adds those services to the table.</summary>
    public static RouteTable WithUpstreams(this RouteTable table, IEnumerable<ServiceRecord> all)
    {
        if (!table.Services.Any(CallsServers))
        {
            return table;
        }

        ServiceDirectory directory = new(all);
        List<RouteNote> notes = [.. table.Notes];
        List<ServiceRoutes> services = [.. table.Services.Select(service => Resolve(service, directory, notes))];
        ILookup<string, int> ports = services
            .SelectMany(static service => service.Routes)
            .SelectMany(Upstreams)
            .Where(static upstream => upstream.Service.Length > 0)
            .ToLookup(
                static upstream => upstream.Service,
                static upstream => upstream.Url!.Port,
                StringComparer.Ordinal
            );
        foreach (
            string name in ports
                .Select(static used => used.Key)
                .Except(table.Services.Select(static one => one.Name), StringComparer.Ordinal)
        )
        {
            ServiceRecord service = directory.Named(name)!;
            services.Add(new(service.Id, name, []) { Wakes = service.Spec.Scaling is { Min: 0 } });
        }

        return table with
        {
            Services =
            [
                .. services.Select(service => service with { UpstreamPorts = [.. ports[service.Name].Distinct()] }),
            ],
            Notes = [.. notes.Distinct()],
        };
    }

    private static ServiceRoutes Resolve(ServiceRoutes service, ServiceDirectory directory, List<RouteNote> notes)
    {
        return service with
        {
            Routes =
            [
                .. service.Routes.Select(route => route with { Middlewares = [.. route.Middlewares.Select(Bind)] }),
            ],
        };

        RouteMiddleware Bind(RouteMiddleware middleware)
        {
            if (middleware is not UpstreamMiddleware { Upstream: { Url: not null } upstream } caller)
            {
                return middleware;
            }

            Result<string> found = directory.Find(upstream, service.Name);
            if (found.Error is { } error && !upstream.IsExternal)
            {
                string effect =
                    middleware is ForwardAuth ? "its routes are closed and return 403" : "its page is not shown";
                notes.Add(new(service.Name, $"{upstream.Address} cannot be reached, so {effect}: {error.Message}"));
            }

            return caller with
            {
                Upstream = upstream with { Service = found.IsOk ? found.Value : "" },
            };
        }
    }
}
