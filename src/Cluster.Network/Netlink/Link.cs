using System.Text;

namespace Cluster.Network.Netlink;

/// <summary>A network device as the kernel reports it.</summary>
internal sealed record Link(int Index, string Name, string Alias, int Master, int Mtu = 0, string Kind = "")
{
    /// <summary>A value of <see cref="Kind"/>. Physical devices have no kind.</summary>
    public const string Bridge = "bridge";

    private const int FixedBytes = 16;
    private const int UpFlag = 1; // IFF_UP

    /// <summary>In hexadecimal.</summary>
    public string HardwareAddress { get; init; } = "";

    /// <summary>Whether it is switched on, with or without a carrier.</summary>
    public bool IsUp { get; init; }

    public static Link Parse(ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> master = NetlinkReader.Attribute(payload, FixedBytes, NetlinkAttribute.LinkMaster);
        ReadOnlySpan<byte> mtu = NetlinkReader.Attribute(payload, FixedBytes, NetlinkAttribute.LinkMtu);
        return new Link(
            BinaryPrimitives.ReadInt32LittleEndian(payload[4..]),
            Text(NetlinkReader.Attribute(payload, FixedBytes, NetlinkAttribute.LinkName)),
            Text(NetlinkReader.Attribute(payload, FixedBytes, NetlinkAttribute.LinkAlias)),
            master.Length >= 4 ? BinaryPrimitives.ReadInt32LittleEndian(master) : 0,
            mtu.Length >= 4 ? BinaryPrimitives.ReadInt32LittleEndian(mtu) : 0,
            Text(NetlinkReader.Attribute(NetlinkReader.Attribute(payload, FixedBytes, NetlinkAttribute.LinkInfo), 0, NetlinkAttribute.InfoKind)))
        {
            HardwareAddress = Convert.ToHexString(NetlinkReader.Attribute(payload, FixedBytes, NetlinkAttribute.LinkAddress)),
            IsUp = (BinaryPrimitives.ReadInt32LittleEndian(payload[8..]) & UpFlag) != 0,
        };
    }

    private static string Text(ReadOnlySpan<byte> value) => Encoding.UTF8.GetString(value.TrimEnd((byte)0));
}
