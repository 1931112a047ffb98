namespace Cluster.Model.Routes;

/// <summary>The settings of <c>route config</c> that every proxy gets. From feature level 3 on. Nodes store them on disk.</summary>
public sealed record ProxySettings
{
    public static readonly ProxySettings Default = new();

    public AccessLogMode AccessLog { get; init; }

    /// <summary>The addresses and subnets whose X-Forwarded-* headers count.</summary>
    public ValueList<string> TrustedProxies { get; init; } = [];

    /// <summary>The addresses and subnets that begin each connection with a header of the PROXY protocol.</summary>
    public ValueList<string> ProxyProtocolPeers { get; init; } = [];

    /// <summary>The port of the health endpoint for load balancers; 0 if there is none.</summary>
    public int HealthPort { get; init; }
}
