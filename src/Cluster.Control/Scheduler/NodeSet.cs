using System.Globalization;
using System.Text;
using Cluster.Model.Parsing;

namespace Cluster.Control.Scheduling;

/// <summary>
/// Who runs what, counted: a cache of node, task and template rows, and of the services' names. Available nodes are also kept in the order in which
/// services that have nothing there would take them, so that placing a task does not walk all nodes.
/// </summary>
internal sealed class ClusterLoad
{
    /// <summary>Orders for services with other wishes. More than that are made again each time.</summary>
    private const int MaxBranches = 8;

    // Looked up, or walked where the order changes nothing.
    private readonly Dictionary<NodeId, NodeLoad> _nodes = [];
    private readonly Dictionary<ServiceId, Dictionary<NodeId, ServiceShare>> _services = [];
    private readonly Dictionary<string, ServiceId> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<TemplateId, TemplateUse> _templates = [];
    private readonly Dictionary<(ValueList<string> Constraints, ValueList<string> Keys), NodeBranches> _branches = [];

    /// <summary>Who has an image that was loaded there, by its name.</summary>
    private readonly Dictionary<string, HashSet<NodeLoad>> _holders = new(StringComparer.Ordinal);

    /// <summary>All nodes, in no order; also removed ones that tasks still name.</summary>
    public IReadOnlyCollection<NodeLoad> Nodes => _nodes.Values;

    /// <summary>
    /// Ready and active nodes that meet the constraints, divided by what they have under the keys: fewest active tasks first, then by id. Not to be
    /// walked while tasks are placed.
    /// </summary>
    public NodeBranches Available(PlacementConstraints constraints, ValueList<string> keys)
    {
        if (!_branches.TryGetValue((constraints.OfNode, keys), out NodeBranches? branches))
        {
            if (_branches.Count == MaxBranches) _branches.Clear();
            _branches[(constraints.OfNode, keys)] = branches = new NodeBranches(constraints, keys);
            foreach (NodeLoad node in _nodes.Values)
                if (node.IsAvailable) branches.Add(node);
        }

        return branches;
    }

    /// <summary>For a look at a state that nobody keeps up to date.</summary>
    public static ClusterLoad Of(StoreView view)
    {
        ClusterLoad load = new();
        foreach (ServiceRecord service in view.Services) load.Apply(null, service);
        foreach (TaskTemplate template in view.Templates) load.Apply(null, template);
        foreach (NodeRecord node in view.Nodes) load.Apply(null, node);
        foreach (TaskRecord task in view.Tasks) load.Apply(null, task);
        return load;
    }

    /// <summary>
    /// The available nodes that have the image, in no order, where others cannot get it from them: what a name means is for managers to say, and none
    /// has it. Null: it does not matter who has it.
    /// </summary>
    public IEnumerable<NodeLoad>? FindOnlyHolders(string image) =>
        _holders.Count > 0 && _holders.TryGetValue(ImageReference.KeyOf(image), out HashSet<NodeLoad>? holders)
            && !holders.Any(static node => node.Node!.Spec.Role == NodeRole.Manager)
            ? holders.Where(static node => node.IsAvailable)
            : null;

    public NodeLoad? Find(NodeId id) => _nodes.GetValueOrDefault(id);

    /// <summary>There is no such node (any more), whatever tasks say.</summary>
    public bool IsGone(NodeId id) => Find(id) is not { Node: not null };

    /// <summary>What the nodes have of the service, in no order; null when nothing.</summary>
    public Dictionary<NodeId, ServiceShare>? SharesOf(ServiceId service) => _services.GetValueOrDefault(service);

    public Dictionary<NodeId, ServiceShare>? SharesOf(string service) => _names.TryGetValue(service, out ServiceId id) ? SharesOf(id) : null;

    /// <summary>One that is being removed has no name any more, and another one may have it already.</summary>
    public void Apply(ServiceRecord? before, ServiceRecord? after)
    {
        if (before is not null && _names.GetValueOrDefault(before.Spec.Name) == before.Id) _names.Remove(before.Spec.Name);
        if (after is { Removing: false }) _names[after.Spec.Name] = after.Id;
    }

    public void Apply(NodeRecord? before, NodeRecord? after)
    {
        NodeLoad load = GetOrAdd((after ?? before)!.Id);
        foreach (NodeBranches branches in _branches.Values) branches.Remove(load);
        load.Node = after;
        if (load.IsAvailable) foreach (NodeBranches branches in _branches.Values) branches.Add(load);
        if (before?.Description.Images != after?.Description.Images) NoteImages(load, before, after);
        DropUnused(load);
    }

    public void Apply(TaskTemplate? before, TaskTemplate? after)
    {
        TemplateId id = (after ?? before)!.Id;
        TemplateUse use = _templates.GetValueOrDefault(id) ?? (_templates[id] = new());
        use.Exists = after is not null;
        if (after is not null) use.Reservation = after.Resources.Reservations;
        Drop(id, use);
    }

    public void Apply(TaskRecord? before, TaskRecord? after)
    {
        bool same = before is not null && after is not null && before.NodeId == after.NodeId && before.IsLive() == after.IsLive()
            && IsActive(before) == IsActive(after)
            && HasFailed(before) == HasFailed(after) && (!HasFailed(after) || before.Status.Since == after.Status.Since);
        if (same) return;
        if (before is not null) Count(before, -1);
        if (after is not null) Count(after, 1);
    }

    public void Clear()
    {
        _nodes.Clear();
        _services.Clear();
        _names.Clear();
        _templates.Clear();
        _branches.Clear();
        _holders.Clear();
    }

    public void AppendTo(StringBuilder text)
    {
        foreach ((string image, HashSet<NodeLoad> holders) in _holders.OrderBy(static i => i.Key, StringComparer.Ordinal))
            text.Append(CultureInfo.InvariantCulture, $"image {image} on {string.Join(' ', holders.Select(static node => node.Id).Order())}\n");

        foreach (NodeLoad load in _nodes.Values.OrderBy(static n => n.Id))
        {
            text.Append(CultureInfo.InvariantCulture, $"node {load.Id} cpu {load.Reserved.NanoCpus} memory {load.Reserved.MemoryBytes} live "
                + $"{load.Live} active {load.Active} available {load.IsAvailable}\n");
            load.Generic.AppendTo(text);
        }

        foreach ((ServiceId service, Dictionary<NodeId, ServiceShare> shares) in _services.OrderBy(static s => s.Key))
        {
            foreach ((NodeId node, ServiceShare share) in shares.OrderBy(static s => s.Key))
            {
                text.Append(
                    CultureInfo.InvariantCulture, $"share {service} {node} active {share.Active} failures {string.Join(',', share.Failures)}\n");
            }
        }

        foreach ((TemplateId id, TemplateUse use) in _templates.OrderBy(static t => t.Key))
        {
            text.Append(CultureInfo.InvariantCulture, $"template {id} {use.Reservation} used {use.Tasks}\n");
        }
    }

    private static bool IsActive(TaskRecord task) => task.IsLive() && task.DesiredState <= TaskState.Running;

    private static bool HasFailed(TaskRecord task) => task.Status.State is TaskState.Failed or TaskState.Rejected;

    private void Count(TaskRecord task, int sign)
    {
        if (task.NodeId.IsNone) return;
        bool live = task.IsLive(), failed = HasFailed(task), active = IsActive(task);
        if (!live && !failed) return;

        if (active || failed) CountShare(task, task.NodeId, active ? sign : 0, failed ? sign : 0);
        if (!live) return;

        // Only live tasks keep the entry of a node that was removed.
        NodeLoad load = GetOrAdd(task.NodeId);

        // They are sorted by what is about to change.
        bool isSorted = active && load.IsAvailable;
        if (isSorted) foreach (NodeBranches branches in _branches.Values) branches.Lift(load);
        TemplateUse use = _templates.GetValueOrDefault(task.Template) ?? (_templates[task.Template] = new());
        use.Tasks += sign;
        load.Reserved = sign > 0 ? load.Reserved + use.Reservation : load.Reserved - use.Reservation;
        if (!task.Generic.IsEmpty) load.Generic.Count(task.Generic, sign);
        load.Live += sign;
        if (active) load.Active += sign;
        Drop(task.Template, use);
        if (isSorted) foreach (NodeBranches branches in _branches.Values) branches.PutBack(load);
        DropUnused(load);
    }

    private void CountShare(TaskRecord task, NodeId node, int active, int failure)
    {
        if (!_services.TryGetValue(task.ServiceId, out Dictionary<NodeId, ServiceShare>? shares)) _services[task.ServiceId] = shares = [];
        if (!shares.TryGetValue(node, out ServiceShare? share)) shares[node] = share = new();
        share.Active += active;
        if (failure > 0) share.AddFailure(task.Status.Since);
        if (failure < 0) share.RemoveFailure(task.Status.Since);
        if (!share.IsEmpty) return;
        shares.Remove(node);
        if (shares.Count == 0) _services.Remove(task.ServiceId);
    }

    private void NoteImages(NodeLoad load, NodeRecord? before, NodeRecord? after)
    {
        foreach (string image in NamesOf(before))
            if (_holders.TryGetValue(image, out HashSet<NodeLoad>? holders) && holders.Remove(load) && holders.Count == 0) _holders.Remove(image);
        foreach (string image in NamesOf(after))
        {
            if (!_holders.TryGetValue(image, out HashSet<NodeLoad>? holders)) _holders[image] = holders = [];
            holders.Add(load);
        }

        // The others are digests.
        static IEnumerable<string> NamesOf(NodeRecord? node) =>
            (node?.Description.Images ?? []).Where(static image => image.Contains('/', StringComparison.Ordinal));
    }

    private NodeLoad GetOrAdd(NodeId id)
    {
        if (_nodes.TryGetValue(id, out NodeLoad? load)) return load;
        return _nodes[id] = new NodeLoad(id);
    }

    private void DropUnused(NodeLoad load)
    {
        if (load.Node is null && load.Live == 0) _nodes.Remove(load.Id);
    }

    private void Drop(TemplateId id, TemplateUse use)
    {
        if (!use.Exists && use.Tasks == 0) _templates.Remove(id);
    }

    private sealed class TemplateUse
    {
        public bool Exists { get; set; }

        public Resources Reservation { get; set; }

        public int Tasks { get; set; }
    }
}
