using Cluster.Agent.Hosting;
using Cluster.Network.Rules;

namespace Cluster.Network.Firewalls;

/// <summary>
/// The table <c>filter</c> of one variant of iptables, in the calling thread's network namespace. The kernel keeps the
/// rules of the variants apart, and applies both.
/// </summary>
internal sealed record Iptables(IpVersion Ip, bool IsLegacy)
{
    /// <summary>The name as <see cref="Nftables.Tables()"/> returns it, unless the table is a legacy one.</summary>
    public string Table => $"{Ip.Name} filter";

    public string DisplayName => IsLegacy ? $"{Program} table filter" : $"table {Table}";

    private string Program => $"{Ip.Name}tables-{(IsLegacy ? "legacy" : "nft")}";

    /// <summary>Returns the tables that exist and whose programs are installed. Reading another would create it.</summary>
    /// <param name="tables">The tables of nftables.</param>
    public static List<Iptables> InUse(IReadOnlyCollection<string> tables) =>
        [
            .. IpVersion
                .Known.SelectMany(static ip => (Iptables[])[new(ip, IsLegacy: false), new(ip, IsLegacy: true)])
                .Where(one => one.IsLegacy ? one.HasLegacyTable() : tables.Contains(one.Table))
                .Where(static one => Tool.IsInstalled($"{one.Program}-save")),
        ];

    /// <summary>Returns the lines of iptables-save, or null if nft has written rules that iptables cannot read.</summary>
    public string[]? Read()
    {
        (int code, string output, _) = FirewallProgram.Run($"{Program}-save", "iptables", ["-t", "filter"]);
        string[] lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return code == 0 && lines.Contains("*filter") ? lines : null;
    }

    /// <summary>Applies the commands in one transaction, and keeps all other rules.</summary>
    public void Change(IEnumerable<string> commands)
    {
        string input = $"*filter\n{string.Join('\n', commands)}\nCOMMIT\n";
        (int code, _, string errors) = FirewallProgram.Run(
            $"{Program}-restore",
            "iptables",
            ["--noflush", "--wait", "5"],
            input
        );
        if (code != 0)
            throw new IOException($"{Program}-restore refused the rules for containers: {errors.Trim()}");
    }

    private bool HasLegacyTable()
    {
        string names = $"/proc/thread-self/net/{Ip.Name}_tables_names";
        return File.Exists(names) && File.ReadLines(names).Contains("filter");
    }
}
