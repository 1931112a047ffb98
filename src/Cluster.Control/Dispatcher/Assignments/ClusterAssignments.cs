using System.Collections.Concurrent;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// The assignments of all nodes at one committed version. The receiver of commits derives the next instance with
/// <see cref="After"/>; sessions read it on any thread. It is a function of the records, so an instance built from
/// scratch gives the same result.
/// </summary>
public sealed class ClusterAssignments
{
    private readonly StoreView _view;
    private readonly EndpointDirectory _endpoints;

    /// <summary>
    /// The version at which each node's own items last changed. A node is absent if they have not changed since
    /// <see cref="_beganAt"/>. Later instances write to it too, which at worst makes this one build items again.
    /// </summary>
    private readonly ConcurrentDictionary<NodeId, Versions> _changedAt;

    private readonly ulong _beganAt;

    private ClusterAssignments(StoreView view, EndpointDirectory endpoints, ConcurrentDictionary<NodeId, Versions> changedAt, ulong beganAt) =>
        (_view, _endpoints, _changedAt, _beganAt) = (view, endpoints, changedAt, beganAt);

    /// <summary>Builds the assignments from scratch, as after a start or a snapshot restore.</summary>
    public static ClusterAssignments Of(StoreView view)
    {
        IEnumerable<Change> rows = view.Nodes.Select(static row => Change.Of(null, row))
            .Concat(view.Networks.Select(static row => Change.Of(null, row)))
            .Concat(view.Services.Select(static row => Change.Of(null, row)));
        if (view.Networks.Any()) rows = rows.Concat(view.Tasks.Select(static row => Change.Of(null, row))); // else no task has an address
        return new(view, EndpointDirectory.Empty.After(view, rows, new AffectedNodes()), [], view.Version);
    }

    /// <param name="view">The state that includes the changes. It may be newer, if the additional changes are also
    /// applied before the result is read.</param>
    /// <param name="changes">The changes committed since this instance was created.</param>
    /// <param name="concerned">Receives the nodes whose set may have changed.</param>
    public ClusterAssignments After(StoreView view, IReadOnlyList<Change> changes, ISet<NodeId> concerned)
    {
        AffectedNodes affected = new();
        EndpointDirectory endpoints = _endpoints.After(view, changes, affected);
        HashSet<NodeId> nodes = [];
        foreach (Change change in changes)
        {
            if (NodeItems.FindNewTask(change) is { } task) Touch(task.NodeId);
            else NodeItems.AddConcerned(view, change, nodes);
        }

        foreach (NodeId node in nodes) Touch(node).BeyondNewTasks = view.Version;
        foreach (Change change in changes)
            if (change is { IsDeletion: true, Before: NodeRecord removed }) _changedAt.TryRemove(removed.Id, out _);
        if (affected.IsEverybody) concerned.UnionWith(view.Nodes.Select(static node => node.Id));
        else if (affected.Networks.Count > 0) concerned.UnionWith(endpoints.NodesOn(affected.Networks));
        return new(view, endpoints, _changedAt, _beganAt);

        Versions Touch(NodeId node)
        {
            concerned.Add(node);
            Versions versions = _changedAt.GetOrAdd(node, static _ => new());
            versions.Any = view.Version;
            return versions;
        }
    }

    /// <param name="held">An earlier set of the node, whose unchanged parts are reused.</param>
    public AssignmentSet Of(NodeId node, AssignmentSet? held = null)
    {
        Versions changedAt = _changedAt.GetValueOrDefault(node) ?? new();
        NodeItems own =
            held is null || held.Own.Version < Math.Max(_beganAt, changedAt.BeyondNewTasks) ? NodeItems.Build(_view, node, held?.Own.Items)
            : held.Own.Version < changedAt.Any ? held.Own.WithNewTasks(_view, node)
            : held.Own;
        return new(new(_view.Incarnation, _view.Version), own, _endpoints.Of(own.Networks), _endpoints.ForEveryNode);
    }

    /// <summary>The last change of a node's items, and the last one that did more than add a task.</summary>
    private sealed class Versions
    {
        public ulong Any { get; set; }

        public ulong BeyondNewTasks { get; set; }
    }
}

/// <summary>The set of nodes that a batch of changes affects.</summary>
internal sealed class AffectedNodes
{
    public bool IsEverybody { get; set; }

    /// <summary>Every node on one of these networks is affected.</summary>
    public SortedSet<NetworkId> Networks { get; } = [];
}
