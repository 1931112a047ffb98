using Cluster.Model.Addresses;

namespace Cluster.Model.Objects;

/// <summary>An overlay network. Its subnet and VNI stay allocated as long as the record exists.</summary>
public sealed record NetworkRecord
{
    /// <summary>
    /// The name of the network on which nodes forward traffic for published ports. It is created with the first
    /// published port, and cannot be attached to explicitly.
    /// </summary>
    public const string IngressName = "ingress";

    /// <summary>
    /// The id is the same in every cluster, so that a service's networks can be derived from its ports.
    /// </summary>
    public static readonly NetworkId IngressId = NetworkId.Parse("000000000000000000ingress");

    public required NetworkId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required NetworkSpec Spec { get; init; }

    /// <summary>Identifies the network's packets between nodes. 0 if its packets never leave the node.</summary>
    public required int Vni { get; init; }

    /// <summary>Whether a user created the network on one machine, for standalone containers there.</summary>
    public bool IsLocal => Vni == 0;

    public required Subnet Subnet { get; init; }

    /// <summary>None if the network is IPv4-only. See <see cref="DualStack"/>.</summary>
    public Subnet Ipv6Subnet { get; init; }

    public bool IsIngress { get; init; }

    /// <summary>
    /// The search for the next address starts after this one, so that a released address is not reused for a while.
    /// </summary>
    public NetworkAddress LastGiven { get; init; }
}

/// <summary>
/// A network address allocated to one task or service. The record is the allocation, so an address cannot be allocated
/// twice. It is removed in the transaction that records that the owner has terminated or been deleted.
/// </summary>
/// <param name="Owner">The value of the task id or service id.</param>
public sealed record AddressClaim(AttachedAddress Key, UInt128 Owner);

/// <summary>An address on a network.</summary>
public readonly record struct AttachedAddress(NetworkId NetworkId, NetworkAddress Address) : IComparable<AttachedAddress>
{
    public int CompareTo(AttachedAddress other)
    {
        int order = NetworkId.CompareTo(other.NetworkId);
        return order == 0 ? Address.CompareTo(other.Address) : order;
    }
}

/// <summary>
/// A routing mesh port allocated to one service. The record is the allocation, and exists as long as the service
/// publishes the port.
/// </summary>
public sealed record PublishedPort(PublishedPortKey Key, ServiceId ServiceId);

public readonly record struct PublishedPortKey(PortProtocol Protocol, int Port) : IComparable<PublishedPortKey>
{
    public int CompareTo(PublishedPortKey other)
    {
        int order = ((int)Protocol).CompareTo((int)other.Protocol);
        return order == 0 ? Port.CompareTo(other.Port) : order;
    }
}
