using System.Globalization;

namespace Cluster.Traefik;

/// <summary>
/// The port for routers without a port label. Traefik's Docker provider takes the lowest one that the container exposes,
/// by its image, <c>expose</c> or <c>ports</c>, and serves no container without any. Labels keep what a spec lacks.
/// </summary>
public static class TraefikContainerPort
{
    /// <summary>Keeps the lowest TCP port of a Compose file's <c>expose</c>.</summary>
    internal const string ExposeLabel = "cluster.traefik.expose";

    /// <summary>Managers set it to the lowest TCP port of the image, <see cref="None"/> or <see cref="Unknown"/>.</summary>
    private const string ImageLabel = "cluster.traefik.image-port";

    private const string None = "none";
    private const string Unknown = "unknown";
    private const string Advice = "add the label traefik.http.services.NAME.loadbalancer.server.port";

    /// <summary>Records a Compose file's <c>expose</c> in a service that needs it.</summary>
    public static ServiceSpec WithExposed(ServiceSpec service, IEnumerable<string> exposed)
    {
        bool isNeeded = new TraefikLabels(service.Labels).LacksPort || LacksPort(service);
        return isNeeded && LowestOf(exposed) is { } lowest ? With(service, ExposeLabel, $"{lowest}") : service;
    }

    /// <summary>Records the ports of the service's image, if its routes depend on them.</summary>
    /// <param name="service">A spec that is about to be stored.</param>
    /// <param name="present">The spec that it replaces, or null.</param>
    /// <param name="readsLabels">Whether <paramref name="present"/> has routes from its labels.</param>
    /// <returns>Null if the image must be read first, for <see cref="WithImage"/>.</returns>
    public static ServiceSpec? TryComplete(ServiceSpec service, ServiceSpec? present, bool readsLabels)
    {
        string? recorded = present?.Labels.Get(ImageLabel);

        // An earlier version has served this site without reading its image, and it must stay on that port.
        bool keepsDefault = readsLabels && present is not null && recorded is null && DependsOnImage(present);
        if (keepsDefault || !DependsOnImage(service))
        {
            return service with { Labels = service.Labels.Without(ImageLabel) };
        }

        bool isKnown = recorded is not (null or Unknown) && present!.Container.Image == service.Container.Image;
        return isKnown ? With(service, ImageLabel, recorded!) : null;
    }

    /// <param name="service">A spec whose routes depend on its image.</param>
    /// <param name="exposed">Such as <c>80/tcp</c>; null if the image cannot be read.</param>
    public static ServiceSpec WithImage(ServiceSpec service, IEnumerable<string>? exposed)
    {
        if (exposed is null)
        {
            return With(service, ImageLabel, Unknown);
        }

        return With(service, ImageLabel, LowestOf(exposed)?.ToString(CultureInfo.InvariantCulture) ?? None);
    }

    /// <summary>Returns null for the default port of routes.</summary>
    public static int? Of(ServiceSpec service)
    {
        int? exposed = Parse(service.Labels.Get(ExposeLabel));
        string? ofImage = service.Labels.Get(ImageLabel);
        if (ofImage is null)
        {
            return exposed;
        }

        IEnumerable<int?> published = service
            .Ports.Where(static port => port.Protocol == PortProtocol.Tcp)
            .Select(static port => (int?)port.TargetPort);
        return published.Append(exposed).Append(Parse(ofImage)).Min();
    }

    /// <summary>Returns why the routers of its container labels are closed, or null. A guess could expose another port.</summary>
    internal static string? FindProblem(ServiceSpec service) =>
        service.Labels.Get(ImageLabel) switch
        {
            Unknown => $"it has no port label, and its image could not be read: deploy it again, or {Advice}",
            None when Of(service) is null => $"it has no port label, and its image exposes no TCP port: {Advice}",
            _ => null,
        };

    /// <summary>Returns a warning if an earlier version has stored the service, or null.</summary>
    internal static string? FindGuess(ServiceSpec service) =>
        DependsOnImage(service) && service.Labels.Get(ImageLabel) is null && Of(service) is null
            ? $"its routers use the default port, because the ports of its image were not read: {Advice}"
            : null;

    private static bool LacksPort(ServiceSpec service) => new TraefikLabels(service.Container.Labels).LacksPort;

    private static bool DependsOnImage(ServiceSpec service) =>
        LacksPort(service) && !TraefikService.ConfiguresRoutes(service);

    private static ServiceSpec With(ServiceSpec service, string label, string value) =>
        service with
        {
            Labels = service.Labels.With(label, value),
        };

    private static int? LowestOf(IEnumerable<string> exposed) =>
        exposed
            .Where(static text => !text.EndsWith("/udp", StringComparison.OrdinalIgnoreCase))
            .Min(static text => Parse(text.Split('/', '-')[0]));

    private static int? Parse(string? text) =>
        ushort.TryParse(text, CultureInfo.InvariantCulture, out ushort port) && port > 0 ? port : null;
}
