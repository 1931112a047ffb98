namespace Cluster.Traefik;

/// <summary>Builds a cluster's <see cref="RouteTable"/> from its native routes and Traefik's labels. Pure.</summary>
public static class TraefikRouteTable
{
    /// <summary>Whether a service can have routes, or is a Traefik whose configuration applies to those of others.</summary>
    public static bool DependsOn(ServiceSpec spec, bool readsLabels) =>
        RouteTable.MayHaveRoutes(spec, readsLabels) || (readsLabels && TraefikService.ConfiguresRoutes(spec));

    /// <summary>Returns why the extended translation closes all routers of a Traefik, and what to do; or null.</summary>
    public static string? FindUnreadable(ServiceSpec traefik, TraefikFileLookup files) =>
        new TraefikInstance(traefik, isExtended: true, files) is { Problem: { } problem } instance
            ? $"{problem}; {instance.Remedy}"
            : null;

    /// <param name="services">In order of precedence.</param>
    /// <param name="readsLabels">Whether Traefik's labels count.</param>
    /// <param name="isExtended">See <see cref="RouteSettings.IsTraefikExtended"/>.</param>
    /// <param name="files">The configs of Traefik services.</param>
    public static RouteTable Of(
        IReadOnlyList<(ServiceId Id, ServiceSpec Spec)> services,
        bool readsLabels,
        bool isExtended = false,
        TraefikFileLookup? files = null
    )
    {
        TraefikRoutes? traefik = readsLabels
            ? new([.. services.Select(static service => service.Spec)], isExtended, files)
            : null;
        RouteTable table = RouteTable.Of(services, (spec, remarks) => traefik?.Read(spec, remarks) ?? []);
        ValueList<string> secrets = [.. traefik?.SecretValues ?? []];
        return table with
        {
            EntryPoints = traefik?.Trust ?? [],
            SecretValues = secrets,
            Notes = [.. table.Notes.Select(note => note with { Text = RouteSecrets.HideInText(note.Text, secrets) })],
        };
    }
}
