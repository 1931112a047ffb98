using System.Security.Cryptography;
using System.Text;

namespace Cluster.Network.Rules;

/// <summary>
/// Turns a ruleset that <see cref="NftText"/> wrote into the commands that replace only its changed chains. Chains with
/// a hook, sets and maps must be unchanged for that. It keeps only digests. Pure.
/// </summary>
internal sealed class ChainUpdates
{
    private const string TableStart = "table ";
    private const string ChainStart = "\tchain ";
    private const string BlockStart = " {";

    private Dictionary<string, UInt128> _chains = [];
    private UInt128? _rest;

    /// <summary>Returns the commands that lead from the previous ruleset to this one, or null if there are none.</summary>
    public string? Next(string ruleset)
    {
        (string rest, List<Chain> chains) = Split(ruleset);
        UInt128? restBefore = _rest;
        Dictionary<string, UInt128> before = _chains;
        _rest = DigestOf(rest);
        _chains = chains.ToDictionary(
            static chain => chain.Name,
            static chain => DigestOf(string.Join('\n', chain.Rules))
        );
        if (_rest != restBefore)
            return null;

        StringBuilder commands = new();
        foreach (Chain chain in chains.Where(chain => _chains[chain.Name] != before[chain.Name]))
        {
            NftText.Line(commands, $"flush chain {chain.Name}");
            foreach (string rule in chain.Rules)
                NftText.Line(commands, $"add rule {chain.Name} {rule}");
        }

        return commands.Length > 0 ? commands.ToString() : null;
    }

    private static (string Others, List<Chain> Chains) Split(string ruleset)
    {
        StringBuilder others = new();
        List<Chain> chains = [];
        string table = "";
        Chain? open = null;
        foreach (ReadOnlySpan<char> line in ruleset.AsSpan().EnumerateLines())
        {
            if (line is "\t}" || line.StartsWith("\t\ttype ", StringComparison.Ordinal))
                open = null;
            if (open is not null)
            {
                open.Rules.Add(line.TrimStart().ToString());
                continue;
            }

            others.Append(line).Append('\n');
            if (!line.EndsWith(BlockStart, StringComparison.Ordinal))
                continue;
            if (line.StartsWith(TableStart, StringComparison.Ordinal))
                table = line[TableStart.Length..^BlockStart.Length].ToString();
            else if (line.StartsWith(ChainStart, StringComparison.Ordinal))
                chains.Add(open = new Chain($"{table} {line[ChainStart.Length..^BlockStart.Length]}", []));
        }

        return (others.ToString(), chains);
    }

    private static UInt128 DigestOf(string text) =>
        BitConverter.ToUInt128(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <param name="Name">With its family and table.</param>
    /// <param name="Rules">Empty if the chain has a hook.</param>
    private sealed record Chain(string Name, List<string> Rules);
}
