using Cluster.Model.Specs;

namespace Cluster.Model.Routes.Traefik;

/// <summary>Recognizes the Traefik of a stack, whose ports the nodes need once the cluster reads Traefik's labels.</summary>
public static class TraefikService
{
    /// <summary>Returns whether the service runs Traefik's image and publishes port 80 or 443.</summary>
    public static bool IsTraefik(ServiceSpec service) =>
        service.Container.Image.Split('@')[0].Split('/')[^1].Split(':')[0] == "traefik" && service.Ports.Any(IsWebPort);

    public static bool IsWebPort(PortSpec port) => port.PublishedPort is RouteSpec.HttpPort or RouteSpec.HttpsPort;
}
