using Cluster.Model.Addresses;

namespace Cluster.Model.Specs;

/// <summary>The user's configuration of an overlay network.</summary>
public sealed record NetworkSpec
{
    /// <summary>A unique name.</summary>
    public required string Name { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    /// <summary>None means the next free subnet of the cluster's pool.</summary>
    public Subnet Subnet { get; init; }

    /// <summary>Whether the network has IPv6 in addition to IPv4.</summary>
    public bool IsDualStack { get; init; }

    /// <summary>None means a subnet derived from the IPv4 subnet.</summary>
    public Subnet Ipv6Subnet { get; init; }

    /// <summary>
    /// Whether traffic between nodes is encrypted, so that no third party can read it and only cluster nodes could
    /// forge it.
    /// </summary>
    public bool IsEncrypted { get; init; }

    /// <summary>An address that is never allocated. None means the subnet's first address.</summary>
    public NetworkAddress Gateway { get; init; }

    /// <summary>
    /// The part of the subnet from which tasks and services get addresses. None means the whole subnet.
    /// </summary>
    public Subnet IpRange { get; init; }

    /// <summary>
    /// An IPv6 address that is never used. None means the one that matches <see cref="Gateway"/>. Stored from
    /// <see cref="FeatureLevels.Third"/> on, as is <see cref="Ipv6Range"/>.
    /// </summary>
    public NetworkAddress Ipv6Gateway { get; init; }

    /// <summary>A part of the IPv6 subnet that contains all derived addresses. None means the whole subnet.</summary>
    public Subnet Ipv6Range { get; init; }

    /// <summary>Further addresses that are never allocated.</summary>
    public ValueList<AuxiliaryAddress> AuxiliaryAddresses { get; init; } = [];

    /// <summary>
    /// The MTU of the containers' interfaces, in bytes. 0 means the largest that the underlay can carry.
    /// </summary>
    public int Mtu { get; init; }

    /// <summary>Containers that are only on internal networks cannot open connections beyond them.</summary>
    public bool IsInternal { get; init; }

    /// <summary>Whether standalone containers may attach to the network, in addition to services.</summary>
    public bool IsAttachable { get; init; }
}

/// <summary>An address reserved for something other than a task or service.</summary>
public sealed record AuxiliaryAddress(string Name, NetworkAddress Address);

/// <summary>Attaches a service's containers to a network.</summary>
/// <param name="Name">The network's name. User input may also give its id or an id prefix.</param>
/// <param name="Id">Set by the managers when they accept the spec; none before that.</param>
/// <param name="Aliases">Additional DNS names of the service on the network.</param>
public sealed record NetworkAttachment(string Name, NetworkId Id, ValueList<string> Aliases)
{
    /// <summary>The fixed address of a service's single replica. None lets the cluster choose.</summary>
    public NetworkAddress Address { get; init; }
}
