using System.Collections.Immutable;
using Cluster.Agent.Networking;
using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Api.Codec;
using Cluster.Model.Routes;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Holds this node's assignments, with their digests and the incarnation and version that they come from. A change is
/// applied only if the result has the digest that the manager computed.
/// </summary>
internal sealed class AssignmentStore
{
    private ImmutableSortedDictionary<AssignmentKey, HeldItem> _items = ImmutableSortedDictionary<AssignmentKey, HeldItem>.Empty;

    /// <summary>
    /// Restores the stored assignments. Items that were not stored or are unreadable are left out; the digest mismatch
    /// makes the managers resend them.
    /// </summary>
    public AssignmentStore(AgentState state)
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
                // Another version of this program wrote the item.
            }
        }

        _items = items.ToImmutable();
    }

    public ulong Incarnation { get; private set; }

    public ulong Version { get; private set; }

    /// <summary>The digest of the whole set; 0 if it is empty.</summary>
    public UInt128 Digest { get; private set; }

    public int Count => _items.Count;

    public IEnumerable<AssignmentKey> Keys => _items.Keys;

    /// <summary>Whether the node is told to send all traffic through WireGuard.</summary>
    public bool EncryptsTraffic =>
        _items.Values.Any(static item => item.Content is NodeEndpoint { Encryption: >= Model.Encryption.EncryptionStage.Sending });

    public bool Contains(TaskId taskId) => _items.ContainsKey(AssignmentKey.Of(taskId));

    public TaskAssignment? Find(TaskId taskId) => _items.GetValueOrDefault(AssignmentKey.Of(taskId))?.Content as TaskAssignment;

    public IReadOnlyList<InventoryItem> Inventory() => [.. _items.Select(item => new InventoryItem(item.Key, item.Value.Digest))];

    public IReadOnlyList<Model.Volumes.VolumeAssignment> Volumes() =>
        [.. _items.Values.Select(static item => item.Content).OfType<Model.Volumes.VolumeAssignment>()];

    public NetworkTable Networks(NodeId self)
    {
        object?[] contents = [.. _items.Values.Select(static item => item.Content)]; // a walk through the tree costs more than the rest
        return new(All<NetworkAssignment>(contents), All<ServiceEndpoint>(contents), All<TaskEndpoint>(contents))
        {
            NodeAddress = _items.GetValueOrDefault(AssignmentKey.Of(self))?.Content is NodeEndpoint node ? node.Address : default,
            Nodes = All<NodeEndpoint>(contents),
            Attachments = All<ContainerAttachment>(contents),
            Routes = [.. All<ServiceRoutes>(contents).Select(one => one.Proxy is { } proxy ? one with { Proxy = proxy.For(self) } : one)],
        };
    }

    /// <summary>Applies the whole message or, if the digests differ, none of it.</summary>
    /// <exception cref="CodecException">An item is malformed; nothing was applied.</exception>
    public AssignmentChange? TryApply(ManagerMessage.Assignments message)
    {
        ImmutableSortedDictionary<AssignmentKey, HeldItem> before = _items;
        ImmutableSortedDictionary<AssignmentKey, HeldItem>.Builder next = (message.IsComplete ? before.Clear() : before).ToBuilder();
        UInt128 digest = message.IsComplete ? UInt128.Zero : Digest;
        foreach (AssignmentKey key in message.Removed)
        {
            if (next.TryGetValue(key, out HeldItem? removed) && next.Remove(key)) digest = unchecked(digest - removed.Digest);
        }

        // A task refers to its template, which sorts before it by kind.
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

    /// <param name="items">The items, sorted by key.</param>
    /// <param name="observed">The states that the managers know for the tasks among them.</param>
    private AssignmentChange Put(
        IEnumerable<PackedItem> items, IReadOnlyList<ObservedTask> observed, ImmutableSortedDictionary<AssignmentKey, HeldItem>.Builder next)
    {
        Dictionary<TaskId, TaskState> states = [];
        foreach (ObservedTask task in observed) states[task.TaskId] = task.State;
        List<PackedItem> changed = [];
        List<TaskAssignment> tasks = [];
        List<StoredSecret> files = [];
        foreach (PackedItem item in items)
        {
            if (!_items.TryGetValue(item.Key, out HeldItem? held) || held.Digest != item.Digest)
            {
                changed.Add(item);
                object? content = Read(item, next);
                if (content is SecretContent file) files.Add(new StoredSecret(new SecretId(item.Key.Id), file));
                held = new HeldItem(item.Digest, content is SecretContent ? null : content);
            }

            next[item.Key] = held;
            if (held.Content is TaskAssignment task)
                tasks.Add(task with { ObservedState = states.GetValueOrDefault(task.TaskId, TaskState.Assigned) });
        }

        return new AssignmentChange { Put = changed, Tasks = tasks, Secrets = files };
    }

    /// <summary>Ordered by id.</summary>
    private static ValueList<T> All<T>(object?[] contents) => contents.OfType<T>().ToValueList();

    private static object? Read(PackedItem item, ImmutableSortedDictionary<AssignmentKey, HeldItem>.Builder held) =>
        AssignmentCodec.ReadContent(
            item, id => held.TryGetValue(AssignmentKey.Of(id), out HeldItem? template) ? template.Content as TaskTemplate : null);

    /// <param name="Content">Null for secrets and configs, which are kept elsewhere, and for kinds unknown to this
    /// version.</param>
    private sealed record HeldItem(UInt128 Digest, object? Content);
}

/// <summary>The changes that one message made to the node's assignments.</summary>
internal sealed record AssignmentChange
{
    /// <summary>The incarnation or version has changed.</summary>
    public bool IsMoved { get; init; }

    /// <summary>The added or changed items, sorted by key.</summary>
    public required IReadOnlyList<PackedItem> Put { get; init; }

    public IReadOnlyList<AssignmentKey> Removed { get; init; } = [];

    /// <summary>
    /// All tasks in the message, sorted by id. Unchanged tasks are included, since their observed state may be new.
    /// </summary>
    public required IReadOnlyList<TaskAssignment> Tasks { get; init; }

    /// <summary>The added secrets and configs, sorted by id.</summary>
    public required IReadOnlyList<StoredSecret> Secrets { get; init; }

    public bool HasOtherVolumes =>
        Put.Select(static item => item.Key).Concat(Removed).Any(static key => key.Kind == AssignmentKind.Volume);

    public bool HasOtherNetworks => Put.Any(static item => item.Key.IsOfNetworks) || Removed.Any(static key => key.IsOfNetworks);
}

/// <summary>The content of a secret or config.</summary>
internal readonly record struct StoredSecret(SecretId Id, SecretContent Content);
