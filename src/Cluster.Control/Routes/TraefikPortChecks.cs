using Cluster.Model.Routes;

namespace Cluster.Control.Routes;

/// <summary>
/// Keeps TCP routers off ports that are in use. Their ports follow from Traefik's configuration, which can change
/// without a check of the routed service.
/// </summary>
internal static class TraefikPortChecks
{
    public static RouteTable WithoutTakenPorts(
        StoreView view,
        RouteTable table,
        IReadOnlyList<(ServiceId Id, ServiceSpec Spec)> services
    )
    {
        List<RouteNote> notes = [.. table.Notes];
        ValueList<ServiceRoutes> kept = table
            .Services.Select(service =>
                service with
                {
                    Routes = [.. service.Routes.Where(route => IsUsable(service, route))],
                }
            )
            .Where(static service => !service.Routes.IsEmpty)
            .ToValueList();
        return table with { Services = kept, Notes = [.. notes] };

        bool IsUsable(ServiceRoutes service, RouteSpec route)
        {
            if (
                route.TcpPort == 0
                || IsOfSpec(service.Name, route.TcpPort)
                || FindProblem(view, route) is not { } problem
            )
            {
                return true;
            }

            notes.Add(new(service.Name, $"route '{RouteSyntax.AddressOf(route)}' is not used: it {problem}"));
            return false;
        }

        bool IsOfSpec(string name, int port) =>
            services.Any(service =>
                service.Spec.Name == name && service.Spec.Routes.Any(route => route.TcpPort == port)
            );
    }

    private static string? FindProblem(StoreView view, RouteSpec route)
    {
        ServiceRecord? publisher = view.Services.FirstOrDefault(service =>
            !service.Removing && service.Spec.Ports.Any(IsSame)
        );
        return publisher is null
            ? RouteChecks.FindPortProblem(view, route)
            : $"needs a port that service {publisher.Spec.Name} publishes";

        bool IsSame(PortSpec port) => port.Protocol == PortProtocol.Tcp && port.PublishedPort == route.TcpPort;
    }
}
