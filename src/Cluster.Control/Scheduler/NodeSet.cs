using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Cluster.Control.Orchestrator;
using Cluster.Model.Parsing;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Counts which tasks run on which nodes. It is a cache of node, task and template records and of service names.
/// Available nodes are also kept sorted in the order in which a service without tasks on them would choose them, so
/// that placing a task does not scan all nodes.
/// </summary>
internal sealed class NodeSet
{
    /// <summary>
    /// The number of preference trees cached for different placement requirements. With more, they are rebuilt each
    /// time.
    /// </summary>
    private const int MaxBranches = 8;

    // Used for lookups, and enumerated only where the order does not matter.
    private readonly Dictionary<NodeId, NodeInfo> _nodes = [];
    private readonly Dictionary<ServiceId, Dictionary<NodeId, ServiceShare>> _services = [];
    private readonly Dictionary<string, ServiceId> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<TemplateId, TemplateUse> _templates = [];
    private readonly Dictionary<(ValueList<string> Constraints, ValueList<string> Keys), NodesByLabel> _branches = [];

    /// <summary>The nodes that have a locally loaded image, by image name.</summary>
    private readonly Dictionary<string, HashSet<NodeInfo>> _holders = new(StringComparer.Ordinal);

    /// <summary>The services whose priority is not 0.</summary>
    private readonly Dictionary<ServiceId, int> _priorities = [];

    public SlotClaims Claims { get; } = new();

    public bool HasPriorities => _priorities.Count > 0;

    /// <summary>No task has a lower priority than this.</summary>
    public int LowestPriority { get; private set; }

    /// <summary>Grows whenever a node, or the number of its tasks, changes.</summary>
    public long Version { get; private set; }

    /// <summary>All nodes, unordered, including removed nodes that tasks still refer to.</summary>
    public IReadOnlyCollection<NodeInfo> Nodes => _nodes.Values;

    /// <summary>
    /// Returns the ready and active nodes that meet the constraints, grouped by their values for the label keys, and
    /// sorted by active tasks and then by id. The result must not be enumerated while tasks are being placed.
    /// </summary>
    public NodesByLabel Available(PlacementConstraints constraints, ValueList<string> keys)
    {
        if (!_branches.TryGetValue((constraints.OfNode, keys), out NodesByLabel? branches))
        {
            if (_branches.Count == MaxBranches) _branches.Clear();
            _branches[(constraints.OfNode, keys)] = branches = new NodesByLabel(constraints, keys);
            foreach (NodeInfo node in _nodes.Values)
                if (node.IsAvailable) branches.Add(node);
        }

        return branches;
    }

    /// <summary>Builds a one-off node set for a state; it is not kept up to date.</summary>
    public static NodeSet Of(StoreView view)
    {
        NodeSet load = new();
        foreach (ServiceRecord service in view.Services) load.Apply(null, service);
        foreach (TaskTemplate template in view.Templates) load.Apply(null, template);
        foreach (NodeRecord node in view.Nodes) load.Apply(null, node);
        foreach (TaskRecord task in view.Tasks) load.Apply(null, task);
        load.Claims.Refresh(view);
        return load;
    }

    /// <summary>
    /// Returns the available nodes that have the image, unordered, if other nodes cannot fetch it from them: only
    /// managers resolve image names, and no manager has this image. Returns null if the image's location does not
    /// matter.
    /// </summary>
    public IEnumerable<NodeInfo>? FindOnlyHolders(string image) =>
        _holders.Count > 0 && _holders.TryGetValue(ImageReference.KeyOf(image), out HashSet<NodeInfo>? holders)
            && !holders.Any(static node => node.Node!.Spec.Role == NodeRole.Manager)
            ? holders.Where(static node => node.IsAvailable)
            : null;

    public NodeInfo? Find(NodeId id) => _nodes.TryGetValue(id, out NodeInfo? node) ? node : null;

    public int PriorityOf(ServiceId service) => _priorities.GetValueOrDefault(service);

    /// <summary>Whether the node does not exist, even if tasks still refer to it.</summary>
    public bool IsGone(NodeId id) => Find(id) is not { Node: not null };

    /// <summary>Returns each node's share of the service, unordered, or null if there is none.</summary>
    public Dictionary<NodeId, ServiceShare>? SharesOf(ServiceId service) => _services.GetValueOrDefault(service);

    public Dictionary<NodeId, ServiceShare>? SharesOf(string service) => _names.TryGetValue(service, out ServiceId id) ? SharesOf(id) : null;

    /// <summary>Returns the number of the service's active tasks on the node.</summary>
    public int ActiveOn(ServiceId service, NodeId node) =>
        _services.TryGetValue(service, out Dictionary<NodeId, ServiceShare>? shares) && shares.TryGetValue(node, out ServiceShare share)
            ? share.Active
            : 0;

    /// <summary>
    /// A service that is being removed has given up its name, and another service may already have it.
    /// </summary>
    public void Apply(ServiceRecord? before, ServiceRecord? after)
    {
        if (before is not null && _names.GetValueOrDefault(before.Spec.Name) == before.Id) _names.Remove(before.Spec.Name);
        if (after is { Removing: false }) _names[after.Spec.Name] = after.Id;
        if (before?.Spec.Placement == after?.Spec.Placement) return;
        ServiceId id = (after ?? before)!.Id;
        if (before is not null) Claims.Review(claim => claim.Heir.ServiceId == id);
        int priority = after?.Spec.Placement.Priority ?? 0;
        if (priority == PriorityOf(id)) return;
        if (priority == 0) _priorities.Remove(id);
        else _priorities[id] = priority;
        LowestPriority = _priorities.Values.Append(0).Min();
    }

    public void Apply(NodeRecord? before, NodeRecord? after)
    {
        Version++;
        NodeInfo load = GetOrAdd((after ?? before)!.Id);
        foreach (NodesByLabel branches in _branches.Values) branches.Remove(load);
        load.Node = after;
        if (load.IsAvailable) foreach (NodesByLabel branches in _branches.Values) branches.Add(load);
        if (before?.Description.Images != after?.Description.Images) NoteImages(load, before, after);
        if (before is not null && before.Spec != after?.Spec) Claims.Review(claim => claim.Previous.NodeId == load.Id);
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
        TaskRecord task = (after ?? before)!;
        Claims.Apply(task, hasReservation: !task.IsLive() && _templates.GetValueOrDefault(task.Template)?.Reservation != default(Resources));
        bool same = before is not null && after is not null && before.NodeId == after.NodeId && before.IsLive() == after.IsLive()
            && IsActive(before) == IsActive(after)
            && HasFailed(before) == HasFailed(after) && (!HasFailed(after) || before.Status.Since == after.Status.Since);
        if (same) return;
        if (before is not null) Count(before, -1);
        if (after is not null) Count(after, 1);
    }

    public void Clear()
    {
        Version++;
        _nodes.Clear();
        _services.Clear();
        _names.Clear();
        _templates.Clear();
        _branches.Clear();
        _holders.Clear();
        _priorities.Clear();
        LowestPriority = 0;
        Claims.Clear();
    }

    public void AppendTo(StringBuilder text)
    {
        foreach ((string image, HashSet<NodeInfo> holders) in _holders.OrderBy(static i => i.Key, StringComparer.Ordinal))
            text.Append(CultureInfo.InvariantCulture, $"image {image} on {string.Join(' ', holders.Select(static node => node.Id).Order())}\n");

        foreach (NodeInfo load in _nodes.Values.OrderBy(static n => n.Id))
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

        Version++;
        if (active || failed) CountShare(task, task.NodeId, active ? sign : 0, failed ? sign : 0);
        if (!live) return;

        // Only live tasks keep the entry of a node that was removed.
        NodeInfo load = GetOrAdd(task.NodeId);

        // The branches are sorted by the count that is about to change.
        bool isSorted = active && load.IsAvailable;
        if (isSorted) foreach (NodesByLabel branches in _branches.Values) branches.Lift(load);
        TemplateUse use = _templates.GetValueOrDefault(task.Template) ?? (_templates[task.Template] = new());
        use.Tasks += sign;
        load.Reserved = sign > 0 ? load.Reserved + use.Reservation : load.Reserved - use.Reservation;
        if (!task.Generic.IsEmpty) load.Generic.Count(task.Generic, sign);
        load.Live += sign;
        if (active) load.Active += sign;
        Drop(task.Template, use);
        if (isSorted) foreach (NodesByLabel branches in _branches.Values) branches.PutBack(load);
        DropUnused(load);
    }

    private void CountShare(TaskRecord task, NodeId node, int active, int failure)
    {
        if (!_services.TryGetValue(task.ServiceId, out Dictionary<NodeId, ServiceShare>? shares)) _services[task.ServiceId] = shares = [];
        ref ServiceShare share = ref CollectionsMarshal.GetValueRefOrAddDefault(shares, node, out _);
        share.Active += active;
        if (failure > 0) share.AddFailure(task.Status.Since);
        if (failure < 0) share.RemoveFailure(task.Status.Since);
        if (!share.IsEmpty) return;
        shares.Remove(node);
        if (shares.Count == 0) _services.Remove(task.ServiceId);
    }

    private void NoteImages(NodeInfo load, NodeRecord? before, NodeRecord? after)
    {
        foreach (string image in NamesOf(before))
            if (_holders.TryGetValue(image, out HashSet<NodeInfo>? holders) && holders.Remove(load) && holders.Count == 0) _holders.Remove(image);
        foreach (string image in NamesOf(after))
        {
            if (!_holders.TryGetValue(image, out HashSet<NodeInfo>? holders)) _holders[image] = holders = [];
            holders.Add(load);
        }

        // Entries without a slash are digests.
        static IEnumerable<string> NamesOf(NodeRecord? node) =>
            (node?.Description.Images ?? []).Where(static image => image.Contains('/', StringComparison.Ordinal));
    }

    private NodeInfo GetOrAdd(NodeId id)
    {
        if (_nodes.TryGetValue(id, out NodeInfo? load)) return load;
        return _nodes[id] = new NodeInfo(id);
    }

    private void DropUnused(NodeInfo load)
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

/// <summary>A node and the resources that its tasks use.</summary>
internal sealed class NodeInfo(NodeId id)
{
    /// <summary>Nodes under pressure last, then fewest active tasks first, then by id.</summary>
    public static readonly IComparer<NodeInfo> Order = Comparer<NodeInfo>.Create(static (a, b) =>
        a.IsUnderPressure != b.IsUnderPressure ? a.IsUnderPressure.CompareTo(b.IsUnderPressure)
        : a.Active != b.Active ? a.Active.CompareTo(b.Active) : a.Id.CompareTo(b.Id));

    public NodeId Id { get; } = id;

    private NodeRecord? _node;
    private ValueList<string> _asked;
    private bool? _meets;

    /// <summary>Null if the node was removed and tasks still refer to it.</summary>
    public NodeRecord? Node
    {
        get => _node;
        set
        {
            (_node, _meets, IsAvailable) = (value, null, value?.IsAvailable() == true);
            IsUnderPressure = value is { Description.Pressure.IsEmpty: false };
        }
    }

    public bool IsUnderPressure { get; set; }

    /// <summary>The resources reserved by non-terminal tasks, including those that are stopping.</summary>
    public Resources Reserved { get; set; }

    /// <summary>The generic resources assigned to non-terminal tasks.</summary>
    public GenericResourceUsage Generic { get; } = new();

    /// <summary>The number of non-terminal tasks.</summary>
    public int Live { get; set; }

    /// <summary>The number of non-terminal tasks that should run. Spreading balances this number.</summary>
    public int Active { get; set; }

    public bool IsAvailable { get; private set; }

    /// <summary>
    /// Whether the node record meets the constraints. The last result is cached, because services tend to share
    /// constraints, and nodes that few services accept stay empty and are checked for every task.
    /// </summary>
    public bool Meets(PlacementConstraints constraints)
    {
        if (_meets is null || !_asked.Equals(constraints.OfNode)) (_asked, _meets) = (constraints.OfNode, constraints.Matches(_node!));
        return _meets.Value;
    }

    public bool Has(Resources wanted) =>
        (wanted.NanoCpus <= 0 || Node!.Description.Resources.NanoCpus - Reserved.NanoCpus >= wanted.NanoCpus)
        && (wanted.MemoryBytes <= 0 || Node!.Description.Resources.MemoryBytes - Reserved.MemoryBytes >= wanted.MemoryBytes);

    /// <summary>
    /// Returns the index of the first generic resource that the node lacks, or -1 if it has enough of all.
    /// </summary>
    /// <param name="returned">The resources that tasks are about to release.</param>
    public int FindLack(ValueList<GenericResource> wanted, ClaimedRoom claimed, ValueList<GenericResource> returned = default)
    {
        for (int i = 0; i < wanted.Count; i++)
            if (FreeOf(wanted[i].Kind, returned) - claimed.CountOf(wanted[i].Kind) < wanted[i].Amount) return i;
        return -1;
    }

    public long FreeOf(string kind, ValueList<GenericResource> returned = default) => Find(kind) is { } has ? Generic.FreeOf(has, returned) : 0;

    /// <summary>
    /// Returns the generic resources for one more task. <see cref="FindLack"/> must have found no shortage.
    /// </summary>
    public ValueList<GenericResource> Take(ValueList<GenericResource> wanted) =>
        wanted.IsEmpty ? [] : wanted.Select(one => Generic.Take(Find(one.Kind)!, one.Amount)).ToValueList();

    private GenericResource? Find(string kind) => Node!.Description.FindGeneric(kind);
}
