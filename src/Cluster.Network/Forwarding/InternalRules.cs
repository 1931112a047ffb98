using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Rules for tasks that are only on internal networks. Over the node's bridge they may reply on their published ports,
/// but may not open connections to the outside, the node or other containers. Their packets, of any family, are marked
/// as they leave the task's veth pair. Every packet that the node receives passes through the table, so it is created
/// only with the first such task.
/// </summary>
internal static class InternalRules
{
    public const string Removal = $"table {Name}\ndelete table {Name}\n";

    /// <summary>The table's name as <see cref="Nftables.Tables()"/> returns it.</summary>
    public const string Name = $"inet {Table}";

    /// <summary>The statement for the rules of a veth pair.</summary>
    public const string SetMark = $"meta mark set {Mark}";

    private const string Table = "cluster_internal", Chain = "cl_leave", UnprefixedChain = "leave";

    /// <summary>
    /// "task" in ASCII. The whole mark is compared, so that bits set by other rules are not mistaken for it.
    /// </summary>
    private const string Mark = "0x7461736b";

    /// <summary>
    /// Replaces the chain of an older release, if the kernel has it. The new chain comes first, so that no packet slips
    /// through in between.
    /// </summary>
    public static void TakeOver()
    {
        if (!Nftables.Chains("inet").Contains($"{Name} {UnprefixedChain}")) return;
        Nftables.Apply(Render());
        Nftables.DeleteChain("inet", Table, UnprefixedChain);
    }

    public static string Render()
    {
        const string hook = "type filter hook prerouting priority mangle; policy accept;";
        return NftText.ReplaceRules(Name, Chain, hook, [
            $"meta mark != {Mark} accept",
            "ct direction reply meta mark set 0 accept",
            "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } meta mark set 0 accept", // no connection goes without
            "reject with icmpx type admin-prohibited"]);
    }
}
