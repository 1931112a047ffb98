namespace Cluster.Model.Encryption;

/// <summary>
/// Decides from the nodes' reports when the cluster may enter the next <see cref="EncryptionStage"/>, and explains what
/// it waits for. Nothing waits for a node that is down: it gets the current stage when it returns. Pure.
/// </summary>
public static class EncryptionProgress
{
    /// <summary>Returns the next stage towards the setting, or the present one if the cluster must wait.</summary>
    public static EncryptionStage Next(bool isWanted, EncryptionStage stage, IEnumerable<NodeRecord> nodes)
    {
        NodeEncryption?[] reports = [.. nodes.Where(IsAwaited).Select(static node => node.Description.Encryption)];
        IEnumerable<EncryptionStage> applied = reports.OfType<NodeEncryption>().Select(static report => report.Stage);
        bool mayMove = (isWanted, stage) switch
        {
            (true, EncryptionStage.Required) or (false, EncryptionStage.Off) => false,

            // These two steps only make nodes accept more.
            (true, EncryptionStage.Off) or (false, EncryptionStage.Required) => true,
            (true, EncryptionStage.Accepting) => reports.All(HasWorkingTunnel),
            (true, _) => applied.All(other => other >= stage),
            (false, _) => applied.All(other => other <= stage),
        };
        if (!mayMove)
            return stage;
        return isWanted ? stage + 1 : stage - 1;
    }

    /// <summary>Whether the stage is the last one for the setting.</summary>
    public static bool IsFinal(bool isWanted, EncryptionStage stage) =>
        stage == (isWanted ? EncryptionStage.Required : EncryptionStage.Off);

    /// <summary>Returns why the node cannot encrypt, or null if it can.</summary>
    public static string? FindObstacle(NodeRecord node) =>
        node.Description.Encryption switch
        {
            null => "its clusterd is too old, or has not connected yet",
            { Obstacle.Length: > 0 } report => report.Obstacle,
            _ => null,
        };

    /// <summary>Returns a sentence for each node that is behind the stage, or that cannot follow the setting.</summary>
    public static IEnumerable<string> FindProblems(
        bool isWanted,
        EncryptionStage stage,
        IReadOnlyCollection<NodeRecord> nodes
    )
    {
        Dictionary<NodeId, NodeRecord> awaited = nodes.Where(IsAwaited).ToDictionary(static node => node.Id);
        foreach (NodeRecord node in nodes.Where(IsAwaited).OrderBy(static node => node.Name, StringComparer.Ordinal))
        {
            NodeEncryption? report = node.Description.Encryption;
            if (isWanted && FindObstacle(node) is { } obstacle)
                yield return $"{node.Name} cannot encrypt: {obstacle}";
            else if (report is not null && report.Stage != stage)
                yield return $"{node.Name} has not applied the change yet";
            else if (isWanted && NameUnreachable(report!, awaited) is { Length: > 0 } names)
                yield return $"{node.Name} gets no answer through WireGuard from {names}";
        }
    }

    private static bool IsAwaited(NodeRecord node) => node.Status.State != NodeState.Down;

    private static bool HasWorkingTunnel(NodeEncryption? report) =>
        report is { Stage: EncryptionStage.Accepting, Obstacle.Length: 0, Unreachable.IsEmpty: true };

    /// <summary>Leaves out the nodes that cannot encrypt, because each of those has a sentence of its own.</summary>
    private static string NameUnreachable(NodeEncryption report, Dictionary<NodeId, NodeRecord> awaited)
    {
        IEnumerable<string> names = report
            .Unreachable.Select(id => awaited.GetValueOrDefault(id))
            .OfType<NodeRecord>()
            .Where(static node => FindObstacle(node) is null)
            .Select(static node => node.Name);
        return string.Join(", ", names.Order(StringComparer.Ordinal));
    }
}
