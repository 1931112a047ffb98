using Cluster.Model.Addresses;

namespace Cluster.Model.Paths;

/// <summary>A node's verdict on one of its data paths.</summary>
/// <param name="Peer">The node at the other end.</param>
/// <param name="Address">The peer's address for overlay traffic.</param>
/// <param name="State">The verdict. A path that has failed keeps it until it has worked for a while.</param>
public sealed record PeerPath(NodeId Peer, NetworkAddress Address, PathState State)
{
    /// <summary>Whether this is the separate path of encrypted networks. A peer can have both.</summary>
    public bool IsOfEncryptedNetworks { get; init; }

    /// <summary>Whether the path has recently failed and recovered several times.</summary>
    public bool IsFlapping { get; init; }

    /// <summary>The share of recent probes that were not answered.</summary>
    public int LossPercent { get; init; }

    /// <summary>The size of a full-size probe on the physical network, which is the MTU of the node's interface.</summary>
    public int Mtu { get; init; }

    /// <summary>Whether the node avoids the peer's tasks where it has a choice.</summary>
    public bool IsBroken => State > PathState.Unknown;
}
