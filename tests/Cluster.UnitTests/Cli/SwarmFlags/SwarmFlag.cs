using Cluster.UnitTests.Architecture;

namespace Cluster.UnitTests.Cli.SwarmFlags;

/// <summary>A line of <c>flags.txt</c>.</summary>
/// <param name="Command">Such as <c>service create</c>.</param>
/// <param name="Names">All names of one flag; of those that Swarm does not have, one line names them all.</param>
/// <param name="Proof">What stands behind.</param>
internal sealed record SwarmFlag(string Command, string[] Names, string Proof)
{
    public const string Directory = "tests/Cluster.UnitTests/Cli/SwarmFlags";

    private const string Refused = "refused: ", Noted = "noted: ", Own = "not Swarm's";

    /// <summary>Why it is refused; null: it is built.</summary>
    public string? Refusal => Proof.StartsWith(Refused, StringComparison.Ordinal) ? Proof[Refused.Length..] : null;

    /// <summary>Why it is not needed; null for other flags.</summary>
    public string? Note => Proof.StartsWith(Noted, StringComparison.Ordinal) ? Proof[Noted.Length..] : null;

    /// <summary>Names of tests, <c>Class.Method</c>, which together prove its effect.</summary>
    public string[] Tests => Refusal is null && Note is null && Proof != Own ? Proof.Split(' ') : [];

    public bool IsSwarms => Proof != Own;

    public static IReadOnlyList<SwarmFlag> ReadAll() =>
        [.. Sources.Read($"{Directory}/flags.txt").Split('\n').Where(line => line.Length > 0 && line[0] != '#').Select(Parse)];

    /// <summary>Those that Swarm's own commands have, by <c>swarm.txt</c>: the command as it is called here, then the flag's names.</summary>
    public static IEnumerable<string> ReadSwarms() =>
        from line in Sources.Read($"{Directory}/swarm.txt").Split('\n')
        where line.Length > 0 && line[0] != '#'
        let columns = line.Split("  ")
        from names in columns[1].Split(' ')
        select $"{columns[0].Replace("swarm ", "node ", StringComparison.Ordinal)} {names.Replace('/', ' ')}";

    private static SwarmFlag Parse(string line) =>
        line.Split("  ", 3, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is [var command, var names, var proof]
            ? new SwarmFlag(command, names.Split(' '), proof)
            : throw new FormatException($"{Directory}/flags.txt: '{line}' has not three columns");
}
