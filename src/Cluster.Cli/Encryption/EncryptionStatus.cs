using Cluster.Api.V1;
using Cluster.Model.Encryption;
using Cluster.Model.Objects;
using EncryptionStage = Cluster.Model.Encryption.EncryptionStage;
using NodeState = Cluster.Model.States.NodeState;

namespace Cluster.Cli.Encryption;

/// <summary>How far the cluster has followed <c>--encrypt-traffic</c>, and which nodes have not.</summary>
/// <param name="IsWanted">The setting.</param>
/// <param name="Stage">The cluster's stage.</param>
/// <param name="Problems">A sentence for each node that is not down, and is behind or cannot follow.</param>
internal sealed record EncryptionStatus(bool IsWanted, EncryptionStage Stage, IReadOnlyList<string> Problems)
{
    private const int MaxNamed = 10;

    /// <summary>The nodes that are down and have not reported the stage.</summary>
    public IReadOnlyList<string> Absent { get; init; } = [];

    public bool IsComplete => EncryptionProgress.IsFinal(IsWanted, Stage) && Problems.Count == 0;

    /// <summary><c>on</c>, <c>off</c>, <c>turning on</c> or <c>turning off</c>.</summary>
    public string State
    {
        get
        {
            string goal = IsWanted ? "on" : "off";
            return EncryptionProgress.IsFinal(IsWanted, Stage) ? goal : $"turning {goal}";
        }
    }

    /// <summary>The first few problems.</summary>
    public IEnumerable<string> Summary =>
        Problems.Count <= MaxNamed ? Problems : [.. Problems.Take(MaxNamed), $"and {Problems.Count - MaxNamed} others"];

    public static EncryptionStatus Of(ClusterInfo cluster, IEnumerable<Node> listed)
    {
        bool isWanted = cluster.Spec.EncryptTraffic;
        EncryptionStage stage = cluster.Encryption.ToModel("encryption");
        NodeRecord[] nodes = [.. listed.Select(static node => node.ToModel())];
        IEnumerable<NodeRecord> absent = nodes
            .Where(static node => node.Status is { State: NodeState.Down, HasLeft: false })
            .Where(node => (node.Description.Encryption?.Stage ?? EncryptionStage.Off) != stage);
        return new(isWanted, stage, [.. EncryptionProgress.FindProblems(isWanted, stage, nodes)])
        {
            Absent = [.. absent.Select(static node => node.Name).Order(StringComparer.Ordinal)],
        };
    }
}
