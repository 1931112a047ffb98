using Cluster.Agent.Hosting;

namespace Cluster.Network.Rules;

/// <summary>
/// Reads and changes the nftables rules of the calling thread's network namespace. It calls the <c>nft</c> library
/// in-process: a change takes less than a millisecond, whereas starting a process would take twenty times as long on a
/// node with many tasks. Where that is not safe, it uses <see cref="NftProgram"/>.
/// </summary>
internal static class Nftables
{
    private const string BeforeTable = "table ", BeforeChain = "\tchain ";

    /// <summary>
    /// The library uses select(2), which kills the process if a socket's descriptor is 1,024 or more. A node with a
    /// hundred containers has that many files open, so the library runs on a thread that keeps only the lowest
    /// descriptors, which the runtime may need on any thread.
    /// </summary>
    private const uint KeptFiles = 512;

    private static readonly Lock Turn = new(); // it does not promise to serve several threads at a time

    /// <summary>Applies a ruleset in one transaction.</summary>
    public static void Apply(string ruleset)
    {
        (bool isDone, _, string errors) = Run(ruleset, 0);
        if (!isDone) throw new IOException($"nftables refused the rules of the containers' network: {errors.Trim()}");
    }

    /// <summary>Deletes a chain with its rules. The command is JSON, in which no name is a keyword.</summary>
    public static void DeleteChain(string family, string table, string name)
    {
        string chain = $$"""{ "chain": { "family": "{{family}}", "table": "{{table}}", "name": "{{name}}" } }""";
        string commands = $$"""{ "nftables": [{ "flush": {{chain}} }, { "delete": {{chain}} }] }""";
        (bool isDone, _, string errors) = Run(commands, Interop.NftablesJson);
        if (!isDone) throw new IOException($"nftables cannot delete the chain {name} of table {family} {table}: {errors.Trim()}");
    }

    /// <summary>Has the library and the kernel check a ruleset, without applying it.</summary>
    public static void Check(string ruleset)
    {
        (bool isDone, _, string errors) = Run(ruleset, 0, isDryRun: true);
        if (!isDone) throw new IOException($"nftables refuses the rules of the containers' network: {errors.Trim()}");
    }

    /// <param name="what">Such as <c>chains</c>, or <c>table ip filter</c>.</param>
    public static string List(string what) => Ask($"list {what}", 0);

    /// <summary>Returns the chains of all tables, without their rules.</summary>
    public static string ListChainsAsJson() => Ask("list chains", Interop.NftablesJson);

    /// <summary>Returns an IPv4 table as JSON, or null if it does not exist.</summary>
    public static string? ReadTable(string table)
    {
        if (!Tables("ip").Contains(table)) return null;
        return Ask($"list table ip {table}", Interop.NftablesJson);
    }

    /// <summary>The names of all tables of a family.</summary>
    public static IEnumerable<string> Tables(string family)
    {
        string before = family + " ";
        return Tables().Where(table => table.StartsWith(before, StringComparison.Ordinal)).Select(table => table[before.Length..]);
    }

    /// <summary>Returns the chains in a family's tables, such as <c>netdev cluster_mesh leave</c>.</summary>
    public static IEnumerable<string> Chains(string family)
    {
        string table = "";
        foreach (string line in List($"chains {family}").Split('\n'))
        {
            if (line.StartsWith(BeforeTable, StringComparison.Ordinal)) table = line[BeforeTable.Length..].Split(" {")[0];
            else if (line.StartsWith(BeforeChain, StringComparison.Ordinal)) yield return $"{table} {line[BeforeChain.Length..].Split(" {")[0]}";
        }
    }

    /// <summary>All tables with their families, such as <c>ip cluster_nat</c>.</summary>
    public static IEnumerable<string> Tables() => List("tables").Split('\n')
        .Where(static line => line.StartsWith(BeforeTable, StringComparison.Ordinal)).Select(static line => line[BeforeTable.Length..]);

    private static string Ask(string command, uint outputFlags)
    {
        (bool isDone, string output, string errors) = Run(command, outputFlags);
        return isDone ? output : throw new IOException($"nftables cannot {command}: {errors.Trim()}");
    }

    private static (bool IsDone, string Output, string Errors) Run(string text, uint outputFlags, bool isDryRun = false)
    {
        if (NftProgram.IsNeeded()) return NftProgram.Run(text, outputFlags, isDryRun);
        try
        {
            lock (Turn)
            {
                return IsolatedThread.Run("nftables", () =>
                {
                    Interop.LeaveFiles(KeptFiles);
                    return Interop.RunNftables(text, outputFlags, isDryRun);
                });
            }
        }
        catch (DllNotFoundException e)
        {
            throw new IOException("the rules of the containers' network need nftables: install it (Debian: apt-get install nftables)", e);
        }
    }
}
