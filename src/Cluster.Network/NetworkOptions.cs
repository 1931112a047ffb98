using Cluster.Model.Addresses;
using Cluster.Network.Bridge;
using Cluster.Network.NameServer;

namespace Cluster.Network;

/// <summary>The settings for this node's container networking.</summary>
public sealed record NetworkOptions
{
    /// <summary>
    /// The directory, such as <c>/run/cluster</c>, that holds the network namespaces of tasks (<c>netns/</c>) and
    /// overlay networks (<c>networks/</c>).
    /// </summary>
    public required string RunDirectory { get; init; }

    /// <summary>Answers DNS queries in a process that outlives this one. If null, the driver answers them itself.</summary>
    public NameServerSupervisor? NameServer { get; init; }

    internal string TaskNamespaceDirectory => Path.Combine(RunDirectory, "netns");

    public string BridgeName { get; init; } = NodeDevices.Bridge;

    /// <summary>
    /// The bridge's IPv4 subnet, such as <c>172.31.240.0/20</c>. Null means the first candidate that overlaps none of
    /// this node's routes.
    /// </summary>
    public string? BridgeSubnet { get; init; }

    /// <summary>
    /// Returns the reason why the text is not a valid <see cref="BridgeSubnet"/>, or null if it is valid.
    /// </summary>
    public static string? WhyNoBridgeSubnet(string text)
    {
        try
        {
            BridgeSubnets.Parse(text);
            return null;
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    /// <summary>The UDP port on which every node receives overlay traffic.</summary>
    public int TunnelPort { get; init; } = ClusterPorts.Tunnel;

    /// <summary>
    /// The cluster's own ports on this node, which a published port never takes over, with any protocol.
    /// </summary>
    public IReadOnlyList<int> ReservedPorts { get; init; } = [ClusterPorts.Managers];

    /// <summary>
    /// Whether published ports are balanced with IPVS if the kernel fully supports it. If false, nftables is always
    /// used.
    /// </summary>
    public bool UsesIpvs { get; init; } = true;

    /// <summary>Whether BPF programs pass packets to tasks before the node's firewall sees them.</summary>
    public bool UsesFastPath { get; init; }

    /// <summary>
    /// The files that list this node's name servers. The first is the one that its programs use. The second has the
    /// real servers if the first names only the loopback, as with systemd-resolved.
    /// </summary>
    public IReadOnlyList<string> ResolverFiles { get; init; } = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];

    /// <summary>The age at which this node's newest encryption key is rotated. Swarm uses the same period.</summary>
    public TimeSpan KeyPeriod { get; init; } = TimeSpan.FromHours(12);

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;
}
