using Cluster.Api.V1;
using Cluster.Setup.Maintenance;

namespace Cluster.Cli.Nodes;

/// <summary>
/// Says which labels a machine loses when it joins again, and how to add them. A new node does not inherit them:
/// only managers give labels, and anybody with the join token can choose a name.
/// </summary>
internal static class LostLabels
{
    public const string AtLeave = "A node that rejoins the same cluster loses its labels. "
        + "There, 'cluster node ls' or 'cluster node rm' prints the command that adds them.";

    /// <summary>The note for a node that is being removed; null if no label is lost.</summary>
    public static string? AtRemoval(Node removed, IReadOnlyList<Node> nodes)
    {
        if (FindSuccessor(removed, nodes) is { } successor) return Describe(removed, successor);
        string name = removed.Spec.Name;
        KeyValuePair<string, string>[] labels = [.. UserLabelsOf(removed)];
        return labels.Length == 0
            ? null
            : $"the labels of {name} are removed with it; if the machine joins again, add them with:\n"
                + CommandFor(name, labels);
    }

    /// <summary>A note for each machine that has joined again and lacks labels of its old entry.</summary>
    public static IEnumerable<string> AfterJoin(IReadOnlyList<Node> nodes) => nodes
        .Select(old => FindSuccessor(old, nodes) is { } successor ? Describe(old, successor) : null).OfType<string>();

    /// <summary>When a machine joins again as w1, its old entry is renamed to w1-2.</summary>
    private static Node? FindSuccessor(Node old, IReadOnlyList<Node> nodes)
    {
        string name = old.Spec.Name;
        int dash = name.LastIndexOf('-');
        if (old.Status?.State == NodeState.Ready || dash < 0 || !name[(dash + 1)..].All(char.IsAsciiDigit)) return null;
        return nodes.FirstOrDefault(
            node => node.Spec.Name == name[..dash] && node.Description?.Hostname == old.Description?.Hostname);
    }

    private static string? Describe(Node old, Node successor)
    {
        KeyValuePair<string, string>[] lost =
            [.. UserLabelsOf(old).Where(label => !successor.Spec.Labels.ContainsKey(label.Key))];
        return lost.Length == 0
            ? null
            : $"{successor.Spec.Name} has joined again without the labels of its old entry {old.Spec.Name}; "
                + $"add them with:\n{CommandFor(successor.Spec.Name, lost)}";
    }

    private static IEnumerable<KeyValuePair<string, string>> UserLabelsOf(Node node) =>
        node.Spec.Labels.Where(static label => label.Key != RebootMark.Label);

    private static string CommandFor(string node, IEnumerable<KeyValuePair<string, string>> labels)
    {
        IEnumerable<string> flags = labels.OrderBy(static label => label.Key, StringComparer.Ordinal)
            .Select(static label => $"--label-add {Quote(Visible.Value($"{label.Key}={label.Value}"))}");
        return $"  cluster node update {string.Join(' ', flags)} {node}";
    }

    private static string Quote(string word) =>
        word.All(static c => char.IsAsciiLetterOrDigit(c) || c is '=' or '.' or '_' or '-' or '/' or ':')
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
