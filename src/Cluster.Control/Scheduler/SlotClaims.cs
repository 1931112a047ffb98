using Cluster.Control.Orchestrator;

namespace Cluster.Control.Scheduler;

/// <summary>What a task that has ended leaves to its replacement: its place on the node, and an address in each network.</summary>
/// <param name="Previous">The task that has ended.</param>
/// <param name="Heir">The slot's task without a node. It is <paramref name="Previous"/> until that has been replaced.</param>
/// <param name="Reservation">The reservation of <paramref name="Previous"/>.</param>
internal sealed record SlotClaim(TaskRecord Previous, TaskRecord Heir, Resources Reservation)
{
    /// <summary>The latest first. It is the one that certainly had the place.</summary>
    public static readonly IComparer<SlotClaim> Order = Comparer<SlotClaim>.Create(
        static (a, b) =>
            (b.Previous.Status.Since.Ticks, b.Previous.Id).CompareTo((a.Previous.Status.Since.Ticks, a.Previous.Id))
    );

    /// <summary>The host ports of <see cref="Previous"/> that its spec names. The heir can do with any others.</summary>
    public ValueList<HostPort> HostPorts { get; init; } = [];

    public bool NeedsAddresses => Heir == Previous || Heir.Status.State == TaskState.New;
}

/// <summary>
/// Finds the slots between the end of a task and the placement of its replacement. No other task gets what they claim.
/// It is a cache of the task records, and is up to date after <see cref="Refresh"/>.
/// </summary>
internal sealed class SlotClaims
{
    private static readonly SortedSet<SlotClaim> None = new(SlotClaim.Order);

    private readonly Dictionary<SlotKey, SlotClaim> _claims = [];
    private readonly Dictionary<NodeId, SortedSet<SlotClaim>> _ofNode = [];
    private readonly Dictionary<NetworkId, SortedSet<TaskId>> _heirsOfNetwork = [];
    private readonly HashSet<SlotKey> _outdated = [];

    /// <summary>The slots whose last task has ended without a claim. A later task there may have one.</summary>
    private readonly HashSet<SlotKey> _vacant = [];

    /// <summary>The nodes whose claims have changed. The scheduler empties it.</summary>
    public SortedSet<NodeId> ChangedNodes { get; } = [];

    /// <summary>The networks whose claims have changed. The allocator empties it.</summary>
    public SortedSet<NetworkId> ChangedNetworks { get; } = [];

    public bool HasNews => _outdated.Count + ChangedNodes.Count + ChangedNetworks.Count > 0;

    public bool Has(SlotKey slot) => _claims.ContainsKey(slot);

    /// <summary>Returns the task from which the slot's claim is derived, or none.</summary>
    public TaskId PreviousOf(SlotKey slot) => _claims.GetValueOrDefault(slot)?.Previous.Id ?? default;

    public IReadOnlyCollection<SlotClaim> On(NodeId node) =>
        _ofNode.Count > 0 && _ofNode.TryGetValue(node, out SortedSet<SlotClaim>? claims) ? claims : None;

    /// <summary>Returns the tasks that are owed an address of the network, and have none yet.</summary>
    public IReadOnlySet<TaskId> HeirsOn(NetworkId network) =>
        _heirsOfNetwork.GetValueOrDefault(network)
        ?? (IReadOnlySet<TaskId>)System.Collections.Frozen.FrozenSet<TaskId>.Empty;

    /// <param name="hasReservation">Whether the task's template reserves CPU or memory.</param>
    public void Apply(TaskRecord task, bool hasReservation)
    {
        SlotKey slot = WorkQueue.SlotOf(task);
        if (_claims.Count > 0 && _claims.TryGetValue(slot, out SlotClaim? claim))
        {
            _outdated.Add(slot);
            if (task.Id == claim.Heir.Id && task.HoldsNode())
            {
                Remove(slot); // the scheduler goes on to the next task before it refreshes
            }
        }
        else if (
            (_vacant.Count > 0 && _vacant.Remove(slot)) || (!task.IsLive() && (hasReservation || HasMoreToLeave(task)))
        )
        {
            _outdated.Add(slot);
        }
    }

    /// <summary>The constraints or the node's labels may no longer allow the heir there.</summary>
    public void Review(Func<SlotClaim, bool> isAffected)
    {
        _outdated.UnionWith(_claims.Where(claim => isAffected(claim.Value)).Select(static claim => claim.Key));
        _outdated.UnionWith(_vacant);
    }

    public void Refresh(StoreView view)
    {
        foreach (SlotKey slot in _outdated)
        {
            TaskRecord? ended = FindEnded(view, slot);
            SlotClaim? claim = ended is null ? null : ClaimOf(view, ended);
            if (ended is not null && claim is null)
            {
                _vacant.Add(slot);
            }
            else
            {
                _vacant.Remove(slot);
            }

            if (claim != _claims.GetValueOrDefault(slot))
            {
                Remove(slot);
                Add(slot, claim);
            }
        }

        _outdated.Clear();
    }

    public void Clear()
    {
        _claims.Clear();
        _ofNode.Clear();
        _heirsOfNetwork.Clear();
        _vacant.Clear();
        _outdated.Clear();
        ChangedNodes.Clear();
        ChangedNetworks.Clear();
    }

    private static bool HasMoreToLeave(TaskRecord task) =>
        task.Addresses.Count + task.HostPorts.Count + task.Generic.Count > 0;

    /// <summary>Returns the last task of the slot that had a place, if it has ended and was not preempted.</summary>
    private static TaskRecord? FindEnded(StoreView view, SlotKey slot)
    {
        TaskRecord? last = null;
        foreach (TaskRecord task in view.TasksOfSlot(slot.ServiceId, slot.Slot))
        {
            bool hadPlace = !task.NodeId.IsNone && task.TakesSlot() && !IsOnlyPull(view, task);
            last = hadPlace && (last is null || TaskHandover.IsNewer(task, last)) ? task : last;
        }

        return last is null || last.IsLive() || last.WasPreempted ? null : last;
    }

    private static SlotClaim? ClaimOf(StoreView view, TaskRecord previous)
    {
        TaskRecord? heir = view.TasksOfSlot(previous.ServiceId, previous.Slot)
            .LastOrDefault(static task => task.NodeId.IsNone && task.IsCurrent())
            ?? (previous.IsCurrent() ? previous : null);
        if (heir is null || view.GetService(previous.ServiceId) is not { Removing: false } service)
        {
            return null;
        }

        bool isNewRun = service.Spec.Mode.IsJob() && !RestartPolicyRules.WantsSuccessor(service, previous);
        bool isMisplaced =
            view.GetNode(previous.NodeId) is { } node && !PlacementConstraints.Of(service.Spec.Placement).Matches(node);
        TaskTemplate? template = view.GetTemplate(previous.Template);
        IEnumerable<HostPort> named = previous.HostPorts.Where(port =>
            template?.Ports.Any(spec => spec.PublishedPort == port.PublishedPort) == true
        );
        return isNewRun || isMisplaced
            ? null
            : new(previous, heir, template?.Resources.Reservations ?? default) { HostPorts = [.. named] };
    }

    /// <summary>A task that only pulled an image keeps its row if it has failed, and has nothing to leave.</summary>
    private static bool IsOnlyPull(StoreView view, TaskRecord task) =>
        task.IsPrePull()
        || (!HasMoreToLeave(task) && view.GetTemplate(task.Template)?.Resources.Reservations == default(Resources));

    private void Add(SlotKey slot, SlotClaim? claim)
    {
        if (claim is null)
        {
            return;
        }

        _claims[slot] = claim;
        NodeId node = claim.Previous.NodeId;
        _ofNode.TryAdd(node, new(SlotClaim.Order));
        _ofNode[node].Add(claim);
        ChangedNodes.Add(node);
        foreach (AttachedAddress address in claim.NeedsAddresses ? claim.Previous.Addresses : [])
        {
            _heirsOfNetwork.TryAdd(address.NetworkId, []);
            _heirsOfNetwork[address.NetworkId].Add(claim.Heir.Id);
            ChangedNetworks.Add(address.NetworkId);
        }
    }

    private void Remove(SlotKey slot)
    {
        if (!_claims.Remove(slot, out SlotClaim? claim))
        {
            return;
        }

        RemoveFrom(_ofNode, claim.Previous.NodeId, claim);
        ChangedNodes.Add(claim.Previous.NodeId);

        // Without its claim, an heir that fits on no node may have to give its addresses up.
        ChangedNetworks.UnionWith(claim.Heir.Addresses.Select(static address => address.NetworkId));
        foreach (AttachedAddress address in claim.NeedsAddresses ? claim.Previous.Addresses : [])
        {
            RemoveFrom(_heirsOfNetwork, address.NetworkId, claim.Heir.Id);
            ChangedNetworks.Add(address.NetworkId);
        }
    }

    private static void RemoveFrom<TKey, TItem>(Dictionary<TKey, SortedSet<TItem>> sets, TKey key, TItem item)
        where TKey : notnull
    {
        if (sets.TryGetValue(key, out SortedSet<TItem>? set) && set.Remove(item) && set.Count == 0)
        {
            sets.Remove(key);
        }
    }
}
