namespace Cluster.Control.Orchestration;

/// <summary>What of a node decides whether a service may be there.</summary>
internal static class NodeFacts
{
    /// <summary>Ready and active: new tasks may come.</summary>
    public static bool IsAvailable(this NodeRecord node) => node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active };

    public static bool AreSame(NodeRecord a, NodeRecord b) =>
        a.Spec == b.Spec && Lasting(a.Description) == Lasting(b.Description) && a.Certificate.Role == b.Certificate.Role
        && a.Status.Address == b.Status.Address && a.Status.State == b.Status.State;

    /// <summary>Images, volumes, ports, keys and containers come and go, and no constraint asks for them, nor for the way between nodes.</summary>
    private static NodeDescription Lasting(NodeDescription description) =>
        description with
        {
            Images = [], Volumes = [], TcpPorts = [], UdpPorts = [], TunnelKeys = [], DataPathAddress = default, BridgeSubnet = default,
            Attachments = [],
        };
}
