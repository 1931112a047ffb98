namespace Cluster.Traefik.Steps;

/// <summary>What middlewares need to know about the router that uses them.</summary>
/// <param name="Rule">The router's rule.</param>
/// <param name="IsTlsAssumed">Whether the cluster serves HTTPS too, although Traefik may not.</param>
internal sealed record RouterFacts(TraefikRule Rule, bool IsTlsAssumed);
