using System.Globalization;
using Cluster.Model.Specs;

namespace Cluster.Traefik;

/// <summary>Recognizes the Traefik of a stack, whose ports the nodes need once the cluster reads Traefik's labels.</summary>
public static class TraefikService
{
    /// <summary>
    /// The owner's label on a Traefik service. <c>files</c> says that the configuration which the cluster cannot read
    /// protects nothing; <c>all</c> says so of the arguments too.
    /// </summary>
    public const string IgnoreLabel = "cluster.traefik.ignore";

    /// <summary>Keeps the public TCP ports of a stopped Traefik, as <c>80:8000,443:8443</c>.</summary>
    public const string PortsLabel = "cluster.traefik.ports";

    /// <summary>Takes the place of the published port in <see cref="PortsLabel"/> for a private port 80 or 443.</summary>
    private const string Private = "private:";

    /// <summary>An entry point's redirect, for requests that no other route takes.</summary>
    public static readonly RouteSpec FallbackRedirect =
        new() { Host = RouteSpec.AnyHost, Port = RouteSpec.HttpPort, Tls = RouteTls.Off, Redirect = RouteSpec.ToHttps, Priority = 1 };

    /// <summary>Returns whether the service runs Traefik and publishes port 80 or 443.</summary>
    public static bool IsTraefik(ServiceSpec service) => service.Ports.Any(IsWebPort) && RunsTraefik(service.Container);

    public static bool IsWebPort(PortSpec port) => port.PublishedPort is RouteSpec.HttpPort or RouteSpec.HttpsPort;

    /// <summary>Returns whether the service is a Traefik whose configuration applies to routes from labels.</summary>
    public static bool ConfiguresRoutes(ServiceSpec service) =>
        RunsTraefik(service.Container) && service.Labels.Get(IgnoreLabel) != "all";

    /// <summary>Returns whether the service is stopped, and nothing tells which ports it published.</summary>
    public static bool HasUnknownPorts(ServiceSpec service) =>
        service is { Mode: ServiceMode.Replicated, Replicas: 0, Ports.IsEmpty: true, Network: NetworkMode.Bridge }
        && service.Labels.Get(PortsLabel) is null;

    /// <summary>Returns whether the service is a result of <see cref="Stop"/>.</summary>
    public static bool IsStopped(ServiceSpec service) =>
        service is { Replicas: 0, Ports.IsEmpty: true } && service.Labels.Get(PortsLabel) is not null;

    /// <summary>Returns the service without tasks and ports. Its arguments and labels still apply to routes.</summary>
    public static ServiceSpec Stop(ServiceSpec service)
    {
        IEnumerable<string> restricted = service.Ports
            .Where(static port => port.Restriction is not null && IsWebPort(port)).Select(static port => $"{Private}{port.TargetPort}");
        string ports = string.Join(',', PublicPortsOf(service).Select(static port => $"{port.Published}:{port.Target}").Union(restricted));
        return service with
        {
            Labels = service.Labels.With(PortsLabel, ports),
            Mode = ServiceMode.Replicated,
            Replicas = 0,
            Scaling = null,
            Ports = [],
            DependsOn = [],
        };
    }

    /// <summary>Routes answer on all addresses, so they cannot take the place of a Traefik on 127.0.0.1 or on private ports.</summary>
    public static bool IsReplaceable(ServiceSpec service) =>
        IsTraefik(service) && service.Ports.Where(IsWebPort).Any(static port => port.IsPublic);

    /// <summary>Returns whether the service is stopped, and had port 80 or 443 only as a private port.</summary>
    public static bool WasPrivate(ServiceSpec service) =>
        IsStopped(service)
        && service.Labels.Get(PortsLabel)!.Contains(Private, StringComparison.Ordinal)
        && !PublicPortsOf(service).Exists(static port => port.Published is RouteSpec.HttpPort or RouteSpec.HttpsPort);

    /// <summary>Stops the named services, and drops the dependencies on them.</summary>
    public static StackSpec WithStopped(StackSpec stack, HashSet<string> idle)
    {
        return stack with
        {
            Services = [.. stack.Services.Select(service => idle.Contains(service.Name)
                ? Stop(service)
                : service with { DependsOn = [.. service.DependsOn.Where(other => !idle.Contains(other.Service))] })],
        };
    }

    /// <summary>Returns the TCP ports that other machines reach, or reached before the service was stopped.</summary>
    internal static List<(int Published, int Target)> PublicPortsOf(ServiceSpec service)
    {
        if (service.Network == NetworkMode.Host)
        {
            return [(RouteSpec.HttpPort, RouteSpec.HttpPort), (RouteSpec.HttpsPort, RouteSpec.HttpsPort)];
        }

        if (!service.Ports.IsEmpty)
        {
            return service.Ports
                .Where(static port => port is { Protocol: PortProtocol.Tcp, IsPublic: true })
                .Select(static port => (port.PublishedPort, port.TargetPort))
                .ToList();
        }

        List<(int, int)> ports = [];
        foreach (string pair in TraefikLabels.ListOf(service.Labels.Get(PortsLabel)))
        {
            if (pair.Split(':') is [var left, var right]
                && int.TryParse(left, CultureInfo.InvariantCulture, out int published)
                && int.TryParse(right, CultureInfo.InvariantCulture, out int target))
            {
                ports.Add((published, target));
            }
        }

        return ports;
    }

    private static bool RunsTraefik(ContainerSpec container) =>
        new TraefikImage(container.Image).IsNamedTraefik || TraefikArguments.AreIn(container);
}
