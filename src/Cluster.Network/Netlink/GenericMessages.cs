namespace Cluster.Network.Netlink;

/// <summary>
/// Generic netlink, in which kernel subsystems have names and dynamically assigned ids (linux/genetlink.h). Pure.
/// </summary>
internal static class GenericMessages
{
    public const int HeaderBytes = 4;

    private const byte GetFamily = 3, Version = 1;
    private const ushort FamilyId = 1, FamilyName = 2;

    /// <summary>The id of the controller family, which resolves the others.</summary>
    public const NetlinkType Control = (NetlinkType)16;

    public static byte[] Find(uint sequence, string name) =>
        new NetlinkWriter(Control, NetlinkFlags.Request | NetlinkFlags.Acknowledge, sequence).GenericHeader(GetFamily, Version)
            .Text(FamilyName, name).Build();

    public static ushort ParseFamily(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadUInt16LittleEndian(NetlinkReader.Attribute(payload, HeaderBytes, FamilyId));
}
