namespace Cluster.Manager.Logs;

/// <summary>
/// Collects the nodes whose logs a search may lack, and gives one warning for each reason, however many nodes there
/// are. Thread-safe.
/// </summary>
internal sealed class MissingNodes
{
    public const string Down = "is down, so logs of removed tasks may be missing";
    public const string Removed = "is no longer in the cluster, so logs may be missing";
    public const string TooOld =
        "runs an older version, which retains no logs of removed tasks, does not order lines by time, and takes the tail before filtering";

    private const int MaxNames = 10;

    private readonly SortedDictionary<string, SortedSet<string>> _nodes = new(StringComparer.Ordinal);

    /// <param name="reason">The rest of a sentence that begins with the node.</param>
    public void Add(string node, string reason)
    {
        lock (_nodes)
        {
            _nodes.TryAdd(reason, new SortedSet<string>(StringComparer.Ordinal));
            _nodes[reason].Add(node);
        }
    }

    public string[] ToWarnings()
    {
        lock (_nodes)
        {
            return [.. _nodes.Select(static reason => $"{Describe(reason.Value)} {reason.Key}")];
        }
    }

    private static string Describe(SortedSet<string> nodes)
    {
        string names = string.Join(", ", nodes.Take(MaxNames));
        return nodes.Count switch
        {
            1 => $"node {names}",
            <= MaxNames => $"each of the nodes {names}",
            _ => $"each of the nodes {names} and {nodes.Count - MaxNames} more",
        };
    }
}
