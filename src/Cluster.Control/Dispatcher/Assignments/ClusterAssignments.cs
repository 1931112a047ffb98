using System.Collections.Immutable;
using Cluster.Control.Dispatch;

namespace Cluster.Control.Assignments;

/// <summary>
/// What every node is to hold, at one committed version. Whoever hears of commits makes the next one with <see cref="After"/>; sessions read it on
/// any thread. A function of the rows: a fresh one says the same.
/// </summary>
public sealed class ClusterAssignments
{
    private readonly StoreView _view;
    private readonly EndpointDirectory _endpoints;

    /// <summary>When what is for a node alone last changed; absent: not since <see cref="_beganAt"/>.</summary>
    private readonly ImmutableDictionary<NodeId, ulong> _changedAt;

    private readonly ulong _beganAt;

    private ClusterAssignments(StoreView view, EndpointDirectory endpoints, ImmutableDictionary<NodeId, ulong> changedAt, ulong beganAt) =>
        (_view, _endpoints, _changedAt, _beganAt) = (view, endpoints, changedAt, beganAt);

    /// <summary>From nothing, as after a start or a restored snapshot.</summary>
    public static ClusterAssignments Of(StoreView view)
    {
        IEnumerable<Change> rows = view.Nodes.Select(static row => Change.Of(null, row))
            .Concat(view.Networks.Select(static row => Change.Of(null, row)))
            .Concat(view.Services.Select(static row => Change.Of(null, row)));
        if (view.Networks.Any()) rows = rows.Concat(view.Tasks.Select(static row => Change.Of(null, row))); // else no task has an address
        return new(view, EndpointDirectory.Empty.After(view, rows, new Audience()), ImmutableDictionary<NodeId, ulong>.Empty, view.Version);
    }

    /// <param name="view">The state with the changes; it may be beyond them, if those that it has too follow before anybody looks.</param>
    /// <param name="changes">Committed since this one was made.</param>
    /// <param name="concerned">Gets the nodes whose set may differ.</param>
    public ClusterAssignments After(StoreView view, IReadOnlyList<Change> changes, SortedSet<NodeId> concerned)
    {
        Audience audience = new();
        EndpointDirectory endpoints = _endpoints.After(view, changes, audience);
        SortedSet<NodeId> nodes = [];
        foreach (Change change in changes) NodeItems.AddConcerned(view, change, nodes);
        ImmutableDictionary<NodeId, ulong> changedAt = _changedAt.SetItems(nodes.Select(node => KeyValuePair.Create(node, view.Version)))
            .RemoveRange(changes.Where(static change => change is { IsDeletion: true, Before: NodeRecord })
                .Select(static change => ((NodeRecord)change.Before!).Id));
        concerned.UnionWith(nodes);
        if (audience.IsEverybody) concerned.UnionWith(view.Nodes.Select(static node => node.Id));
        else if (audience.Networks.Count > 0) concerned.UnionWith(endpoints.NodesOn(audience.Networks));
        return new(view, endpoints, changedAt, _beganAt);
    }

    /// <param name="held">One that was made before for the node: what has not changed since is taken from it.</param>
    public AssignmentSet Of(NodeId node, AssignmentSet? held = null)
    {
        ulong changedAt = Math.Max(_beganAt, _changedAt.GetValueOrDefault(node));
        NodeItems own = held is not null && held.Own.Version >= changedAt ? held.Own : NodeItems.Build(_view, node);
        return new(new(_view.Incarnation, _view.Version), own, _endpoints.Of(own.Networks));
    }
}
