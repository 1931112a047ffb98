using System.Collections.Immutable;
using Cluster.Api.Codec;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.State;

/// <summary>The agent's state that survives a restart.</summary>
/// <param name="Incarnation">The incarnation of the cluster state that the assignments come from. 0 if there are none
/// yet.</param>
/// <param name="Version">The store version that the assignments come from.</param>
/// <param name="Items">The assignments, sorted by key, without the contents of secrets and configs.</param>
/// <param name="Statuses">One status for each task among the items, sorted by id.</param>
public sealed record AgentState(ulong Incarnation, ulong Version, ImmutableArray<PackedItem> Items, ImmutableArray<StoredStatus> Statuses)
{
    public static readonly AgentState Empty = new(0, 0, [], []);

    /// <summary>The last stored promise for each volume among the items that has one, sorted by id.</summary>
    public ImmutableArray<AgentStateChange.PutPromise> Promises { get; init; } = [];
}

/// <param name="IsCleared">The container and its network were removed after the task had ended; at most its logs are left.</param>
public sealed record StoredStatus(TaskId TaskId, TaskStatus Status, bool IsCleared);

/// <summary>A change from one <see cref="AgentState"/> to the next.</summary>
public abstract record AgentStateChange
{
    /// <summary>
    /// Whether the change may be synced with a later one. That is safe if a machine crash also destroys
    /// everything that depends on it, and the managers resend it. Network endpoints may change constantly.
    /// </summary>
    public virtual bool MayWait => false;

    /// <summary>
    /// A restarted node serves what it has stored until a manager answers. Routes and the ports of services decide who
    /// gets in, and nodes whether traffic is encrypted, so an older version of them must not come back.
    /// </summary>
    private static bool MayBeStale(AssignmentKey key) =>
        key.IsOfNetworks && key.Kind is not (AssignmentKind.Routes or AssignmentKind.Service or AssignmentKind.Node);

    public sealed record Position(ulong Incarnation, ulong Version) : AgentStateChange
    {
        public override bool MayWait => true;
    }

    /// <summary>
    /// Adds or replaces an item. A new task starts in the state New. The contents of secrets and configs are never
    /// stored.
    /// </summary>
    public sealed record PutItem : AgentStateChange
    {
        public PutItem(PackedItem item) => Item = item.Stored;

        public PackedItem Item { get; }

        public override bool MayWait => MayBeStale(Item.Key);
    }

    /// <summary>Removes an item. A task's status or a volume's promise is removed with it.</summary>
    public sealed record RemoveItem(AssignmentKey Key) : AgentStateChange
    {
        public override bool MayWait => MayBeStale(Key);
    }

    /// <summary>Sets the status of an existing task.</summary>
    public sealed record PutStatus(TaskId TaskId, TaskStatus Status, bool IsCleared) : AgentStateChange;

    /// <summary>Records that the primary of an existing volume could write until then, by its own clock.</summary>
    public sealed record PutPromise(VolumeId VolumeId, ClusterTime PromisedAt) : AgentStateChange;
}
