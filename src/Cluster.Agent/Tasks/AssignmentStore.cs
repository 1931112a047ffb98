using System.Collections.Immutable;
using Cluster.Agent.Networking;
using Cluster.Agent.Sessions;
using Cluster.Agent.State;
using Cluster.Api.Codec;

namespace Cluster.Agent.Tasks;

/// <summary>
/// All that managers gave this node to hold, with their digests, and from where in the cluster's history it is. A change is taken only when the
/// result has the digest that the manager computed for it.
/// </summary>
internal sealed class AssignmentSet
{
    private ImmutableSortedDictionary<AssignmentKey, HeldItem> _items = ImmutableSortedDictionary<AssignmentKey, HeldItem>.Empty;

    /// <summary>As remembered. What was not stored, or cannot be read, is left out: the digest tells managers that it has to come again.</summary>
    public AssignmentSet(AgentState state)
    {
        (Incarnation, Version) = (state.Incarnation, state.Version);
        ImmutableSortedDictionary<AssignmentKey, HeldItem>.Builder items = _items.ToBuilder();
        foreach (PackedItem item in state.Items.Where(item => item.Key.IsContentStored))
        {
            try
            {
                items[item.Key] = new HeldItem(item.Digest, Read(item, items));
                Digest = unchecked(Digest + item.Digest);
            }
            catch (CodecException)
            {
                // Another version of this program has written it.
            }
        }

        _items = items.ToImmutable();
    }

    public ulong Incarnation { get; private set; }

    public ulong Version { get; private set; }

    /// <summary>Of the whole set; 0 when it is empty.</summary>
    public UInt128 Digest { get; private set; }

    public int Count => _items.Count;

    public IEnumerable<AssignmentKey> Keys => _items.Keys;

    public bool Contains(TaskId taskId) => _items.ContainsKey(AssignmentKey.Of(taskId));

    public TaskAssignment? Find(TaskId taskId) => _items.GetValueOrDefault(AssignmentKey.Of(taskId))?.Content as TaskAssignment;

    public IReadOnlyList<InventoryItem> Inventory() => [.. _items.Select(item => new InventoryItem(item.Key, item.Value.Digest))];

    public NetworkTable Networks(NodeId self)
    {
        object?[] contents = [.. _items.Values.Select(static item => item.Content)]; // a walk through the tree costs more than the rest
        return new(All<NetworkAssignment>(contents), All<ServiceEndpoint>(contents), All<TaskEndpoint>(contents))
        {
            NodeAddress = _items.GetValueOrDefault(AssignmentKey.Of(self))?.Content is NodeEndpoint node ? node.Address : default,
            Nodes = All<NodeEndpoint>(contents),
            Attachments = All<ContainerAttachment>(contents),
        };
    }

    /// <summary>Takes the message as a whole or, when the digests differ, not at all.</summary>
    /// <exception cref="CodecException">Something in it is not well-formed: nothing was taken.</exception>
    public AssignmentChange? TryApply(ManagerMessage.Assignments message)
    {
        ImmutableSortedDictionary<AssignmentKey, HeldItem> before = _items;
        ImmutableSortedDictionary<AssignmentKey, HeldItem>.Builder next = (message.IsComplete ? before.Clear() : before).ToBuilder();
        UInt128 digest = message.IsComplete ? UInt128.Zero : Digest;
        foreach (AssignmentKey key in message.Removed)
        {
            if (next.TryGetValue(key, out HeldItem? removed) && next.Remove(key)) digest = unchecked(digest - removed.Digest);
        }

        // A task refers to its template, which the order of kinds puts before it.
        SortedDictionary<AssignmentKey, PackedItem> put = [];
        foreach (PackedItem item in message.Put) put[item.Key] = item;
        foreach (PackedItem item in put.Values)
        {
            UInt128 replaced = next.TryGetValue(item.Key, out HeldItem? older) ? older.Digest : UInt128.Zero;
            digest = unchecked(digest - replaced + item.Digest);
        }

        if (digest != message.Digest) return null;
        AssignmentChange change = Put(put.Values, message.Observed, next) with
        {
            IsMoved = Incarnation != message.Incarnation || Version != message.Version,
            Removed = [.. (message.IsComplete ? before.Keys : message.Removed.Where(before.ContainsKey).Distinct().Order())
                .Where(key => !next.ContainsKey(key))],
        };
        _items = next.ToImmutable();
        (Incarnation, Version, Digest) = (message.Incarnation, message.Version, digest);
        return change;
    }

    /// <param name="items">In order.</param>
    /// <param name="observed">What the managers know of the tasks among them.</param>
    private AssignmentChange Put(
        IEnumerable<PackedItem> items, IReadOnlyList<ObservedTask> observed, ImmutableSortedDictionary<AssignmentKey, HeldItem>.Builder next)
    {
        Dictionary<TaskId, TaskState> states = [];
        foreach (ObservedTask task in observed) states[task.TaskId] = task.State;
        List<PackedItem> changed = [];
        List<TaskAssignment> tasks = [];
        List<HeldFile> files = [];
        foreach (PackedItem item in items)
        {
            if (!_items.TryGetValue(item.Key, out HeldItem? held) || held.Digest != item.Digest)
            {
                changed.Add(item);
                object? content = Read(item, next);
                if (content is FileContent file) files.Add(new HeldFile(new FileId(item.Key.Id), file));
                held = new HeldItem(item.Digest, content is FileContent ? null : content);
            }

            next[item.Key] = held;
            if (held.Content is TaskAssignment task)
                tasks.Add(task with { ObservedState = states.GetValueOrDefault(task.TaskId, TaskState.Assigned) });
        }

        return new AssignmentChange { Put = changed, Tasks = tasks, Files = files };
    }

    /// <summary>By id.</summary>
    private static ValueList<T> All<T>(object?[] contents) => contents.OfType<T>().ToValueList();

    private static object? Read(PackedItem item, ImmutableSortedDictionary<AssignmentKey, HeldItem>.Builder held) =>
        AssignmentCodec.ReadContent(
            item, id => held.TryGetValue(AssignmentKey.Of(id), out HeldItem? template) ? template.Content as TaskTemplate : null);

    /// <param name="Content">Null for what is kept elsewhere (files), and for kinds that this version does not know.</param>
    private sealed record HeldItem(UInt128 Digest, object? Content);
}
