using System.Collections.Frozen;

namespace Cluster.Cli.CommandLine;

/// <summary>
/// Maps Docker commands to their equivalents, for users who type them out of habit. Consulted only for unknown
/// commands.
/// </summary>
internal static class DockerWords
{
    /// <summary>Docker commands and their equivalents.</summary>
    public static readonly FrozenDictionary<string, string> Commands = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["swarm"] = "cluster node",
        ["node drain"] = "cluster node update --availability drain",
        ["update"] = "cluster service update",
        ["images"] = "cluster image ls",
        ["build"] = "cluster image build",
        ["pull"] = "cluster image pull",
        ["push"] = "cluster image push",
        ["tag"] = "cluster image tag",
        ["rmi"] = "cluster image rm",
        ["load"] = "cluster image load",
        ["save"] = "cluster image save",
        ["history"] = "cluster image history",
        ["system info"] = "cluster info",
        ["system events"] = "cluster events",
        ["compose"] = "cluster stack",
        ["compose up"] = "cluster stack deploy",
        ["compose logs"] = "cluster stack logs",
        ["compose down"] = "cluster stack rm",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Docker commands without an equivalent, and their alternatives.</summary>
    private static readonly FrozenDictionary<string, string> Missing = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["system df"] = "'cluster image ls' and 'cluster ps -s' show sizes; for volumes: du -sh /var/lib/cluster/volumes/*",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Returns a hint, or null if the words are not a Docker command with a meaning here.</summary>
    /// <param name="words">The command line, from its first word.</param>
    public static string? Answer(IReadOnlyList<string> words)
    {
        if (words is ["swarm", var verb, ..]) return $"unknown command 'swarm {verb}': use 'cluster node {verb}'";
        if (words is ["container", _, ..]) words = [.. words.Skip(1)];
        foreach (string word in new[] { string.Join(' ', words.Take(2)), words[0] })
        {
            if (Commands.TryGetValue(word, out string? command)) return $"unknown command '{word}': use '{command}'";
            if (Missing.TryGetValue(word, out string? instead)) return $"unknown command '{word}': {instead}";
        }

        return null;
    }
}
