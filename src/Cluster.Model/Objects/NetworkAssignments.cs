using Cluster.Model.Addresses;
using Cluster.Model.Encryption;

namespace Cluster.Model.Objects;

/// <summary>A network that a node takes part in.</summary>
/// <param name="Vni">0 for a local network; see <see cref="IsLocal"/>.</param>
public sealed record NetworkAssignment(NetworkId Id, string Name, int Vni, Subnet Subnet, bool IsIngress)
{
    /// <summary>Whether the network exists on this node only, so that its packets never leave the node.</summary>
    public bool IsLocal => Vni == 0;

    /// <summary>None if the network is IPv4-only. See <see cref="DualStack"/>.</summary>
    public Subnet Ipv6Subnet { get; init; }

    /// <summary>See <see cref="NetworkSpec.IsEncrypted"/>.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>See <see cref="NetworkSpec.Mtu"/>.</summary>
    public int Mtu { get; init; }

    /// <summary>See <see cref="NetworkSpec.IsInternal"/>.</summary>
    public bool IsInternal { get; init; }
}

/// <summary>
/// The address at which a node sends and receives overlay traffic. It is the <see cref="TaskEndpoint.NodeAddress"/> of
/// the node's tasks.
/// </summary>
public sealed record NodeEndpoint(NodeId Id, NetworkAddress Address)
{
    /// <summary>See <see cref="NodeDescription.TunnelKeys"/>.</summary>
    public ValueList<TunnelKey> TunnelKeys { get; init; } = [];

    /// <summary>The source address of the node's own processes. Overlay traffic may use a different address.</summary>
    public NetworkAddress SessionAddress { get; init; }

    /// <summary>See <see cref="ClusterRecord.Encryption"/>. It is the same for all nodes.</summary>
    public EncryptionStage Encryption { get; init; }

    /// <summary>Whether the node is down. Always false while <see cref="Encryption"/> is off.</summary>
    public bool IsDown { get; init; }

    /// <summary>Whether the node's version answers path probes. The silence of an older one means nothing.</summary>
    public bool AnswersProbes { get; init; }

    /// <summary>Whether the cluster has a firewalled team, so that every node needs this address. It is the same for all nodes.</summary>
    public bool HasFirewalls { get; init; }

    /// <summary>See <see cref="NodeDescription.Addresses"/>. Empty without <see cref="HasFirewalls"/>.</summary>
    public ValueList<NetworkAddress> Addresses { get; init; } = [];
}

/// <summary>Describes how a service is reached on a node's networks and through the routing mesh.</summary>
public sealed record ServiceEndpoint
{
    public required ServiceId Id { get; init; }

    public required string Name { get; init; }

    /// <summary>The service's networks, with its aliases on each.</summary>
    public ValueList<NetworkAttachment> Networks { get; init; } = [];

    /// <summary>See <see cref="ServiceRecord.PrivateNameOn"/>.</summary>
    public ValueList<NetworkId> PrivateNameOn { get; init; } = [];

    /// <summary>The service's virtual IP on each network. Empty if its name resolves to its tasks' addresses.</summary>
    public ValueList<AttachedAddress> Addresses { get; init; } = [];

    /// <summary>The ports published on every node.</summary>
    public ValueList<PortSpec> PublishedPorts { get; init; } = [];
}

/// <summary>The network location of one task of a <see cref="ServiceEndpoint"/>.</summary>
public sealed record TaskEndpoint
{
    public required TaskId Id { get; init; }

    public required ServiceId ServiceId { get; init; }

    /// <summary>Whether this is a standalone container, which counts as a service of its own.</summary>
    public bool IsStandalone => Id.Value == ServiceId.Value;

    public int Slot { get; init; }

    public required NodeId NodeId { get; init; }

    /// <summary>The node's address for overlay traffic.</summary>
    public required NetworkAddress NodeAddress { get; init; }

    public ValueList<AttachedAddress> Addresses { get; init; } = [];

    /// <summary>
    /// Whether DNS and published ports route to the task: it is running, is not unhealthy, and should keep running.
    /// </summary>
    public bool TakesConnections { get; init; }

    /// <summary>Set while the task's node is down. <see cref="TakesConnections"/> is false then.</summary>
    public EndpointAbsence Absence { get; init; }

    /// <summary>Whether routes lead to the task although it takes no other connections.</summary>
    public bool IsOnlyRouted { get; init; }

    /// <summary>See <see cref="TaskTraffic.CanaryShare"/>.</summary>
    public int CanaryShare { get; init; }

    /// <summary>Whether peers find the task although it takes no connections: a member, or see <see cref="TaskStatus.IsOpening"/>.</summary>
    public bool IsOpening { get; init; }

    public Members.MemberRole Role { get; init; }

    /// <summary>The host name that the container was given, with placeholders filled in; empty: none.</summary>
    public string Hostname { get; init; } = "";
}
