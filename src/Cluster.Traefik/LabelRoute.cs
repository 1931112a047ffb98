namespace Cluster.Traefik;

/// <summary>A route of one router, whose final form depends on the other routes of the cluster.</summary>
internal sealed record LabelRoute(RouteSpec Spec)
{
    /// <summary>Whether it stands in for a router that is not served, only to keep other routes from its requests.</summary>
    public bool IsBlocker { get; init; }

    /// <summary>The router's rule, if the route may match more than that does.</summary>
    public string? InexactRule { get; init; }

    /// <inheritdoc cref="RouterPorts.IsTlsAssumed"/>
    public bool IsTlsAssumed { get; init; }
}
