namespace Cluster.Network.Netlink;

/// <summary>The neighbour tables of a device.</summary>
internal enum NeighbourTable
{
    /// <summary>Maps an IP address to a MAC address.</summary>
    Address,

    /// <summary>A VXLAN device's table, which maps a MAC address to its node.</summary>
    Tunnel,

    /// <summary>The forwarding table of the device's bridge, which lists the MAC addresses behind the device.</summary>
    Bridge,
}

/// <summary>A permanent neighbour entry.</summary>
/// <param name="Address">The entry's IP address. Null in the bridge's table.</param>
internal sealed record Neighbour(NeighbourTable Table, string HardwareAddress, IPAddress? Address)
{
    public static Neighbour At(NeighbourTable table, ReadOnlySpan<byte> hardwareAddress, IPAddress? address) =>
        new(table, Convert.ToHexStringLower(hardwareAddress), address);
}
