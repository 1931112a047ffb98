namespace Cluster.Network.Netlink;

/// <summary>
/// A policy routing rule: packets with this mark that arrive on this device use their own routing table.
/// </summary>
/// <param name="Family">See <see cref="NetlinkFamily"/>.</param>
internal sealed record RoutingRule(byte Family, int Priority, string Input, uint Mark, int Table);

/// <summary>Builds requests for routing rules. Pure.</summary>
internal static class RuleMessages
{
    private const int HeaderBytes = 12;
    private const NetlinkFlags Change = NetlinkFlags.Request | NetlinkFlags.Acknowledge;

    /// <summary>RTPROT_KERNEL. systemd-networkd removes rules with any other protocol whenever it starts.</summary>
    private const byte Kernel = 2;

    public static byte[] Add(uint sequence, RoutingRule rule) =>
        Write(new NetlinkWriter(NetlinkType.NewRule, Change | NetlinkFlags.Create | NetlinkFlags.Exclude, sequence), rule)
            .Bytes(NetlinkAttribute.RuleProtocol, [Kernel]).Build();

    /// <summary>Deletes the rule, whichever program created it.</summary>
    public static byte[] Delete(uint sequence, RoutingRule rule) =>
        Write(new NetlinkWriter(NetlinkType.DeleteRule, Change, sequence), rule).Build();

    public static byte[] List(uint sequence, byte family) =>
        new NetlinkWriter(NetlinkType.GetRule, NetlinkFlags.Request | NetlinkFlags.Dump, sequence).RuleHeader(family).Build();

    /// <summary>Whether a listed rule leads to this routing table.</summary>
    public static bool LeadsTo(ReadOnlySpan<byte> payload, int table) =>
        NetlinkReader.Attribute(payload, HeaderBytes, NetlinkAttribute.RuleTable).SequenceEqual(BitConverter.GetBytes(table));

    private static NetlinkWriter Write(NetlinkWriter writer, RoutingRule rule) => writer
        .RuleHeader(rule.Family)
        .Number(NetlinkAttribute.RulePriority, rule.Priority)
        .Text(NetlinkAttribute.RuleInput, rule.Input)
        .Number(NetlinkAttribute.RuleMark, unchecked((int)rule.Mark))
        .Number(NetlinkAttribute.RuleMarkMask, -1)
        .Number(NetlinkAttribute.RuleTable, rule.Table);
}
