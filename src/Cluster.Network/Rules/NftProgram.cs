using Cluster.Agent.Hosting;
using Cluster.Network.Firewalls;

namespace Cluster.Network.Rules;

/// <summary>
/// Runs commands through the program <c>nft</c> where its library could crash this process. Before most commands, the
/// library reads the sets of all tables in the namespace, and version 1.0.6 dereferences a null pointer on those that
/// version 1.1.7 has written. Such sets come from a container with its own nftables, or from a package upgrade.
/// </summary>
internal static class NftProgram
{
    private const string Name = "nft";
    private const string Package = "nftables";
    private const string OwnTablePrefix = "cluster";

    /// <summary>A process that a signal has ended has this exit code plus the signal's number.</summary>
    private const int Signalled = 128;

    /// <summary>The program and its library are upgraded together, but this process keeps the library that it has.</summary>
    private static readonly DateTime? FirstInstalled = ReadInstalled();

    /// <summary>Whether the calling thread's network namespace may have sets that the loaded library did not write.</summary>
    public static bool IsNeeded()
    {
        // This also fails if the kernel has no netfilter sockets, in which case the library would end the process.
        using NetfilterSocket rules = new();
        DateTime? installed = ReadInstalled();
        if (installed is null)
            return false;
        if (installed != FirstInstalled)
            return true;
        try
        {
            return rules.TablesOfSets.Any(static table => !table.StartsWith(OwnTablePrefix, StringComparison.Ordinal));
        }
        catch (IOException)
        {
            // The kernel has no nftables, which the program explains, or the rules keep changing.
            return true;
        }
    }

    /// <inheritdoc cref="Interop.RunNftables"/>
    public static (bool IsDone, string Output, string Errors) Run(string text, uint outputFlags, bool isDryRun)
    {
        // With --json, nft reads a file twice, which a pipe does not allow. These commands are short.
        bool isJson = outputFlags == Interop.NftablesJson;
        string[] arguments = isJson ? ["--json", text] : ["--file", "-"];
        if (isDryRun)
            arguments = ["--check", .. arguments];
        (int code, string output, string errors) = FirewallProgram.Run(
            Name,
            Package,
            arguments,
            isJson ? "" : text + "\n"
        );
        if (code > Signalled)
        {
            errors =
                $"nft was ended by signal {code - Signalled}, as happens if a newer version of nftables has written rules "
                + "here: upgrade this node's nftables, or stop the program or container that wrote them";
        }

        return (code == 0, output, errors);
    }

    private static DateTime? ReadInstalled() => Tool.Find(Name) is { } path ? File.GetLastWriteTimeUtc(path) : null;
}
