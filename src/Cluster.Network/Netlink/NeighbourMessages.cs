namespace Cluster.Network.Netlink;

/// <summary>Builds requests for neighbour and forwarding table entries. Pure.</summary>
internal static class NeighbourMessages
{
    private const ushort NoArp = 0x40, Permanent = 0x80; // NUD_*: the bridge's own word for "stays", and the others'
    private const byte OfDevice = 2, OfBridge = 4; // NTF_SELF, NTF_MASTER
    private const NetlinkFlags Change = NetlinkFlags.Request | NetlinkFlags.Acknowledge;

    public static byte[] Set(uint sequence, int index, Neighbour neighbour) =>
        Build(new NetlinkWriter(NetlinkType.NewNeighbour, Change | NetlinkFlags.Create | NetlinkFlags.Replace, sequence), index, neighbour);

    public static byte[] Delete(uint sequence, int index, Neighbour neighbour) =>
        Build(new NetlinkWriter(NetlinkType.DeleteNeighbour, Change, sequence), index, neighbour);

    /// <param name="sequence">Echoed in the response.</param>
    /// <param name="family">The bridge family for bridge and VXLAN entries, or any family for IP address
    /// entries.</param>
    public static byte[] List(uint sequence, byte family) =>
        new NetlinkWriter(NetlinkType.GetNeighbour, NetlinkFlags.Request | NetlinkFlags.Dump, sequence).NeighbourHeader(family, 0, 0, 0).Build();

    /// <summary>Returns null unless the entry is a static entry of this device.</summary>
    public static Neighbour? Parse(ReadOnlySpan<byte> payload, int index)
    {
        const int fixedBytes = 12;
        if (payload.Length < fixedBytes || BinaryPrimitives.ReadInt32LittleEndian(payload[4..]) != index) return null;
        ushort state = BinaryPrimitives.ReadUInt16LittleEndian(payload[8..]);
        NeighbourTable table = payload[0] != NetlinkFamily.Bridge ? NeighbourTable.Address
            : (payload[10] & OfDevice) != 0 ? NeighbourTable.Tunnel : NeighbourTable.Bridge;
        ReadOnlySpan<byte> destination = NetlinkReader.Attribute(payload, fixedBytes, NetlinkAttribute.NeighbourDestination);
        ReadOnlySpan<byte> hardwareAddress = NetlinkReader.Attribute(payload, fixedBytes, NetlinkAttribute.NeighbourHardwareAddress);
        if (hardwareAddress.Length != 6) return null;
        if (table == NeighbourTable.Bridge) return state == NoArp ? Neighbour.At(table, hardwareAddress, null) : null;
        return (state & Permanent) != 0 && destination.Length is (4 or 16) ? Neighbour.At(table, hardwareAddress, new IPAddress(destination)) : null;
    }

    private static byte[] Build(NetlinkWriter writer, int index, Neighbour neighbour)
    {
        (byte family, ushort state, byte flags) = neighbour.Table switch
        {
            NeighbourTable.Address => (NetlinkFamily.Of(neighbour.Address!), Permanent, (byte)0),
            NeighbourTable.Tunnel => (NetlinkFamily.Bridge, Permanent, OfDevice),
            _ => (NetlinkFamily.Bridge, NoArp, OfBridge),
        };
        writer.NeighbourHeader(family, index, state, flags)
            .Bytes(NetlinkAttribute.NeighbourHardwareAddress, Convert.FromHexString(neighbour.HardwareAddress));
        if (neighbour.Address is { } address) writer.Bytes(NetlinkAttribute.NeighbourDestination, address.GetAddressBytes());
        return writer.Build();
    }
}
