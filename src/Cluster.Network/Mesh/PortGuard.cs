using Cluster.Model.Addresses;

namespace Cluster.Network.Mesh;

/// <summary>Says which flows from some mesh ports to some tasks may go on. If it admits none, the ports are closed.</summary>
internal sealed record PortGuard(PortProtocol Protocol, ValueList<int> Ports, ValueList<TaskId> Tasks)
{
    /// <summary>A flow may go on if it meets one of them.</summary>
    public ValueList<PortRestriction> Restrictions { get; init; } = [];

    /// <summary>Whether the node's own flows to its loopback may go on.</summary>
    public bool HasLoopback { get; init; }
}
