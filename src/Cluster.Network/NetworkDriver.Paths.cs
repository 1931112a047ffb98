using Cluster.Model.Paths;

namespace Cluster.Network;

public sealed partial class NetworkDriver
{
    /// <summary>What this node's probes have found. Thread-safe.</summary>
    public NodePaths Paths { get; } = NodePaths.None;
}
