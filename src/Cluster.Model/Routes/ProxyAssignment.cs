using Cluster.Model.Hashing;
using Cluster.Model.Routes.Edge;

namespace Cluster.Model.Routes;

/// <summary>
/// What a proxy needs besides routes and secrets. It travels as a service without routes, so it changes together with
/// the routes, nodes store it with them, and a worker of an older release accepts and ignores it.
/// </summary>
public sealed record ProxyAssignment(ProxySettings Settings)
{
    public static readonly ProxyAssignment Default = new(ProxySettings.Default);

    private static readonly ServiceId Id = new(UInt128.MaxValue - 8);

    public ValueList<EntryPointTrust> EntryPoints { get; init; } = [];

    /// <summary>Sorted. Empty without a health endpoint. An agent passes only its own node on to its proxy.</summary>
    public ValueList<NodeId> DrainedNodes { get; init; } = [];

    /// <summary>Returns the service that carries this assignment, or none if everything has its default.</summary>
    public IEnumerable<ServiceRoutes> AsServices() =>
        this == Default ? [] : [new(Id, "cluster:proxy", []) { Proxy = this }];

    /// <summary>Leaves out what concerns other nodes.</summary>
    public ProxyAssignment For(NodeId node) => this with { DrainedNodes = DrainedNodes.Contains(node) ? [node] : [] };

    internal void AddTo(CanonicalHash hash)
    {
        hash.Add(string.Join(',', Settings.TrustedProxies));
        hash.Add(string.Join(',', Settings.ProxyProtocolPeers));
        hash.Add((long)Settings.HealthPort);
        hash.Add((long)Settings.AccessLog);
        hash.Add(string.Join(',', DrainedNodes));
        foreach (EntryPointTrust entryPoint in EntryPoints)
        {
            hash.Add((long)entryPoint.Port);
            hash.Add(string.Join(',', entryPoint.TrustedProxies));
            hash.Add(string.Join(',', entryPoint.ProxyProtocolPeers));
        }
    }
}
