using Cluster.Backups.Catalog;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.Backups.Restoring;

/// <summary>A node of the backup, and the new node that gets its volumes and labels.</summary>
/// <param name="Old">The node of the backup.</param>
/// <param name="Successor">The name of the new node.</param>
internal sealed record Succession(NodeRecord Old, string Successor);

/// <summary>Chooses a successor for each old node. Several old nodes may get the same one. Pure.</summary>
/// <param name="oldNodes">The nodes to replace.</param>
/// <param name="services">The services that ran on them.</param>
/// <param name="volumes">The volumes to restore.</param>
/// <param name="nodes">The new nodes; at least one.</param>
internal sealed class SuccessorChoice(
    IReadOnlyList<NodeRecord> oldNodes,
    IReadOnlyList<ServiceSpec> services,
    IReadOnlyList<SavedVolume> volumes,
    IReadOnlyList<NodeRecord> nodes
)
{
    private readonly Dictionary<NodeId, string> _chosen = [];
    private readonly ILookup<string, SavedVolume> _volumes = volumes.ToLookup(static volume => volume.NodeId);

    private readonly Dictionary<string, List<NodeRecord>> _predecessors = nodes.ToDictionary(
        static node => node.Spec.Name,
        static _ => new List<NodeRecord>()
    );

    /// <summary>Returns the successions, first those whose labels take precedence.</summary>
    /// <param name="settled">The names of the successors that are already decided, by the old node's id.</param>
    public IReadOnlyList<Succession> Choose(Labels settled)
    {
        NodeRecord[] byImportance =
        [
            .. oldNodes
                .OrderByDescending(old => VolumesOf(old).Count())
                .ThenBy(static old => old.Spec.Name, StringComparer.Ordinal),
        ];
        foreach (NodeRecord old in byImportance)
        {
            if (settled.Get(old.Id.ToString()) is { } name && HasNode(name))
            {
                Add(old, name);
            }
        }

        // Namesakes choose first, or another old node would take their place.
        foreach (NodeRecord old in byImportance.OrderByDescending(old => HasNode(old.Spec.Name)))
        {
            if (!_chosen.ContainsKey(old.Id))
            {
                Add(old, FindBest(old).Spec.Name);
            }
        }

        return [.. byImportance.Select(old => new Succession(old, _chosen[old.Id]))];
    }

    private void Add(NodeRecord old, string successor)
    {
        _chosen[old.Id] = successor;
        _predecessors[successor].Add(old);
    }

    private bool HasNode(string name) => _predecessors.ContainsKey(name);

    private NodeRecord FindBest(NodeRecord old) =>
        nodes
            .OrderBy(node => CountUnmet(old, node))
            .ThenBy(node => PredecessorsOf(node).Sum(other => CountNamesakeVolumes(old, other)))
            .ThenBy(node => node.Spec.Name != old.Spec.Name)
            .ThenBy(node => PredecessorsOf(node).Any(other => HaveConflictingLabels(old, other)))
            .ThenBy(node => PredecessorsOf(node).Count)
            .ThenBy(node => node.Spec.Role != old.Spec.Role)
            .ThenBy(static node => node.Spec.Name, StringComparer.Ordinal)
            .First();

    /// <summary>Counts what the node could not give the old node's volumes even with its name and labels.</summary>
    private int CountUnmet(NodeRecord old, NodeRecord node)
    {
        NodeRecord inPlace = node with { Id = old.Id, Spec = old.Spec };
        HashSet<string> users = [.. VolumesOf(old).SelectMany(static volume => volume.Services)];
        if (users.Count == 0)
        {
            return 0;
        }

        return services
            .Where(service => users.Contains(service.Name))
            .Sum(service => Constraints.UnmetOn(inPlace, service.Placement.Constraints).Count());
    }

    private List<NodeRecord> PredecessorsOf(NodeRecord node) => _predecessors[node.Spec.Name];

    private IEnumerable<SavedVolume> VolumesOf(NodeRecord old) => _volumes[old.Id.ToString()];

    private int CountNamesakeVolumes(NodeRecord one, NodeRecord other) =>
        VolumesOf(one)
            .IntersectBy(VolumesOf(other).Select(static volume => volume.Name), volume => volume.Name)
            .Count();

    private static bool HaveConflictingLabels(NodeRecord one, NodeRecord other) =>
        one.Spec.Labels.Items.Any(label => other.Spec.Labels.Get(label.Key) is { } value && value != label.Value);
}
