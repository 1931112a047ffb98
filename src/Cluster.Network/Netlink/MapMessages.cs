namespace Cluster.Network.Netlink;

/// <summary>An element of an nftables map.</summary>
/// <param name="Family">The table's family; see <see cref="NetlinkFamily"/>.</param>
/// <param name="Map">The map's name.</param>
/// <param name="Key">The key. Each of its parts fills a multiple of four bytes.</param>
/// <param name="Value">The value, unless the key maps to a chain.</param>
/// <param name="Chain">The chain in which packets with this key continue.</param>
internal readonly record struct MapElement(byte Family, string Map, byte[] Key, byte[]? Value, string? Chain = null);

/// <summary>
/// Builds requests that change only the elements of nftables maps (linux/netfilter/nf_tables.h). Pure.
/// </summary>
internal static class MapMessages
{
    private const NetlinkType Begin = (NetlinkType)0x10, End = (NetlinkType)0x11; // NFNL_MSG_BATCH_*
    private const NetlinkType Add = (NetlinkType)0xa0c, Remove = (NetlinkType)0xa0e; // NFT_MSG_NEWSETELEM, NFT_MSG_DELSETELEM
    private const byte Rules = 10; // NFNL_SUBSYS_NFTABLES
    private const ushort BatchVersion = 1; // NFNL_BATCH_GENID
    private const ushort Table = 1, Map = 2, Elements = 3, Element = 1, Key = 1, Data = 2, Value = 1, Verdict = 2, VerdictCode = 1, VerdictChain = 2;
    private const int Goto = -4;

    /// <summary>The attribute that holds the elements has a 16-bit length.</summary>
    private const int ElementsAtOnce = 400;

    /// <summary>
    /// All messages share one sequence number, so the kernel's first response to any of them answers the whole batch.
    /// </summary>
    public static byte[] Change(uint sequence, string table, uint version, IEnumerable<MapElement> removed, IEnumerable<MapElement> added)
    {
        List<byte[]> messages = [
            new NetlinkWriter(Begin, NetlinkFlags.Request, sequence).NetfilterHeader(NetlinkFamily.Any, Rules)
                .Number(BatchVersion, BinaryPrimitives.ReverseEndianness((int)version)).Build(),
            .. Parts(removed, Remove, NetlinkFlags.Request), .. Parts(added, Add, NetlinkFlags.Request | NetlinkFlags.Create)];
        MarkLast(messages[^1]);
        messages.Add(new NetlinkWriter(End, NetlinkFlags.Request, sequence).NetfilterHeader(NetlinkFamily.Any, Rules).Build());
        return [.. messages.SelectMany(static message => message)];

        IEnumerable<byte[]> Parts(IEnumerable<MapElement> elements, NetlinkType type, NetlinkFlags flags) =>
            from ofMap in elements.GroupBy(static element => (element.Family, element.Map))
            from part in ofMap.Chunk(ElementsAtOnce)
            select new NetlinkWriter(type, flags, sequence).NetfilterHeader(ofMap.Key.Family)
                .Text(Table, table).Text(Map, ofMap.Key.Map).Nest(Elements, list => WriteAll(list, part)).Build();
    }

    private static void WriteAll(NetlinkWriter list, MapElement[] elements)
    {
        foreach (MapElement element in elements)
        {
            list.Nest(Element, row =>
            {
                row.Nest(Key, key => key.Bytes(Value, element.Key));
                if (element.Value is { } value) row.Nest(Data, data => data.Bytes(Value, value));
                if (element.Chain is { } chain)
                    row.Nest(Data, data => data.Nest(Verdict, verdict => verdict
                        .Number(VerdictCode, BinaryPrimitives.ReverseEndianness(Goto)).Text(VerdictChain, chain)));
            });
        }
    }

    /// <summary>Requests an acknowledgement, which the kernel sends once the whole batch is done.</summary>
    private static void MarkLast(byte[] message) => message[6] |= (byte)NetlinkFlags.Acknowledge;
}
