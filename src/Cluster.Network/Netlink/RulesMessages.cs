namespace Cluster.Network.Netlink;

/// <summary>Builds queries about the kernel's nftables rules (linux/netfilter/nf_tables.h). Pure.</summary>
internal static class RulesMessages
{
    public const NetlinkType Version = (NetlinkType)0xa0f; // NFT_MSG_NEWGEN
    public const NetlinkType Set = (NetlinkType)0xa09; // NFT_MSG_NEWSET

    private const NetlinkType GetVersion = (NetlinkType)0xa10; // NFT_MSG_GETGEN
    private const NetlinkType GetSets = (NetlinkType)0xa0a; // NFT_MSG_GETSET
    private const ushort TableOfSet = 1; // NFTA_SET_TABLE
    private const int HeaderBytes = 4; // struct nfgenmsg
    private const ushort Id = 1; // NFTA_GEN_ID

    public static byte[] AskVersion(uint sequence) =>
        new NetlinkWriter(GetVersion, NetlinkFlags.Request | NetlinkFlags.Acknowledge, sequence).NetfilterHeader(NetlinkFamily.Any).Build();

    public static uint ParseVersion(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadUInt32BigEndian(NetlinkReader.Attribute(payload, HeaderBytes, Id));

    public static byte[] ListSets(uint sequence) =>
        new NetlinkWriter(GetSets, NetlinkFlags.Request | NetlinkFlags.Dump, sequence).NetfilterHeader(NetlinkFamily.Any).Build();

    public static string ParseTableOfSet(ReadOnlySpan<byte> payload) =>
        System.Text.Encoding.UTF8.GetString(NetlinkReader.Attribute(payload, HeaderBytes, TableOfSet).TrimEnd((byte)0));
}
