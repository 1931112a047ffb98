using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Import.Source;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Import.Planning;

/// <summary>Gives each node of the source a successor in the cluster, which gets its labels and volumes. Pure.</summary>
internal sealed class NodeMap
{
    private readonly SourceState _source;
    private readonly NodeRecord[] _available;
    private readonly Dictionary<string, NodeRecord> _old;
    private readonly IReadOnlyList<Succession> _successions;

    /// <param name="requested">The values of <c>--map</c>.</param>
    /// <param name="earlier">The <see cref="Successors"/> of an earlier import.</param>
    public NodeMap(
        SourceState source,
        TargetState target,
        IReadOnlyList<ServiceSpec> services,
        IReadOnlyDictionary<string, string> requested,
        IReadOnlyDictionary<string, string>? earlier
    )
    {
        _source = source;
        _available =
        [
            .. target.Nodes.Where(static node =>
                node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active }
            ),
        ];
        if (_available.Length == 0)
        {
            throw new CliException("no node of the cluster is ready and active: see 'cluster node ls'");
        }

        RequireKnown(requested.Keys, [.. source.Nodes.Select(static node => node.Name)], "nodes of the source");
        RequireKnown(requested.Values, [.. _available.Select(static node => node.Name)], "active nodes of the cluster");
        _old = source
            .Nodes.Index()
            .ToDictionary(static node => node.Item.Id, static node => ToRecord(node.Item, node.Index));

        Labels settled = Labels.Empty;
        foreach (SourceNode node in source.Nodes)
        {
            string successor = requested.GetValueOrDefault(node.Name)
                ?? earlier?.GetValueOrDefault(node.Id)
                ?? SameMachine(node)
                ?? node.Name;
            settled = settled.With(_old[node.Id].Id.ToString(), successor);
        }

        _successions = new SuccessorChoice([.. _old.Values], services, [.. UsedVolumes()], _available).Choose(settled);
        Successors = _old.ToDictionary(
            static old => old.Key,
            old => _successions.First(one => one.Old == old.Value).Successor
        );
        Nodes = [.. _available.Select(WithInheritedLabels)];
    }

    /// <summary>The names of the new nodes, by the id of the old one.</summary>
    public IReadOnlyDictionary<string, string> Successors { get; }

    /// <summary>The nodes that can run tasks, with the labels of their predecessors.</summary>
    public IReadOnlyList<NodeRecord> Nodes { get; }

    /// <summary>Returns the name of the new node on the machine of an old one, or null.</summary>
    public string? SameMachine(SourceNode old) =>
        Array.Find(_available, node => node.Id.ToString() == old.ClusterNodeId)?.Name;

    public ValueList<string> Rewrite(ValueList<string> constraints) =>
        Constraints.Rewrite([.. constraints.Select(WithOwnIds)], _successions);

    public Findings Describe()
    {
        Findings findings = new();
        foreach (SourceNode old in _source.Nodes)
        {
            NodeRecord successor = Nodes.First(node => node.Name == Successors[old.Id]);
            string machine = SameMachine(old) == successor.Name ? " (same machine)" : "";
            string labels = old.Labels.Items.IsEmpty ? "" : $", with the labels {HumanText.Labels(old.Labels)}";
            findings.Actions.Add($"{old.Name} -> {successor.Name}{machine}{labels}");
            foreach ((string key, string value) in old.Labels.Items.Except(successor.Spec.Labels.Items))
            {
                findings.Differences.Add(
                    $"{successor.Name} has {key}={successor.Spec.Labels.Get(key)} instead of {value}"
                );
            }
        }

        return findings;
    }

    private static void RequireKnown(IEnumerable<string> names, string[] known, string what)
    {
        if (names.Except(known).FirstOrDefault() is { } unknown)
        {
            throw new CliException($"--map: '{unknown}' is none of the {what}: {string.Join(", ", known)}");
        }
    }

    /// <summary>Swarm's ids do not fit into ours, so its nodes are numbered.</summary>
    private static NodeRecord ToRecord(SourceNode node, int index)
    {
        NodeRole role = node.IsManager ? NodeRole.Manager : NodeRole.Worker;
        return new NodeRecord
        {
            Id = new NodeId((UInt128)(index + 1)),
            Spec = new NodeSpec
            {
                Name = node.Name,
                Labels = node.Labels,
                Role = role,
            },
            Certificate = new NodeCertificate([], [], role),
        };
    }

    private string WithOwnIds(string constraint) =>
        constraint.Contains("node.id", StringComparison.OrdinalIgnoreCase)
            ? _old.Aggregate(constraint, static (text, old) =>
                text.Replace(old.Key, old.Value.Id.ToString(), StringComparison.Ordinal)
            )
            : constraint;

    private IEnumerable<SavedVolume> UsedVolumes() =>
        from container in _source.Containers
        where container is { IsRunning: true, Service: not null }
        from mount in container.VolumeMounts
        select new SavedVolume(
            mount.Volume,
            _old[container.Node.Id].Id.ToString(),
            container.Node.Name,
            Id: "",
            [container.Service!]
        );

    /// <summary>A node's own labels take precedence, because its services may depend on them.</summary>
    private NodeRecord WithInheritedLabels(NodeRecord node)
    {
        IEnumerable<KeyValuePair<string, string>> inherited = _successions
            .Where(one => one.Successor == node.Name)
            .SelectMany(static one => one.Old.Spec.Labels.Items);
        Labels labels = Labels.From(node.Spec.Labels.Items.Concat(inherited).DistinctBy(static label => label.Key));
        return node with { Spec = node.Spec with { Labels = labels } };
    }
}
