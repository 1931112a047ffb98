using System.Buffers.Binary;
using Cluster.Model.Hashing;

namespace Cluster.Model.Volumes;

/// <summary>
/// A local volume that has copies or is moving. Other local volumes have no record. Nodes may have different volumes
/// of one name, so the node is part of a volume's identity. Stored from <see cref="FeatureLevels.Second"/> on.
/// </summary>
public sealed record VolumeRecord
{
    public required VolumeId Id { get; init; }

    public required string Name { get; init; }

    /// <summary>The home: the only node on which tasks may write to the volume.</summary>
    public required NodeId NodeId { get; init; }

    /// <summary>The name of the home, under which its machine may join again after it was removed.</summary>
    public string NodeName { get; init; } = "";

    /// <summary>The data's id, and the newest generation that its node has reported. None until the node has done so.</summary>
    public VolumeIdentity Identity { get; init; }

    /// <summary>Whether the cluster was recovered from an older state, so that the data may be elsewhere by now.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>
    /// Grows with each change of phase or home. A node's report counts only for the epoch that it names.
    /// </summary>
    public long Epoch { get; init; } = 1;

    public VolumePhase Phase { get; init; }

    /// <summary>When the epoch began.</summary>
    public ClusterTime Since { get; init; }

    /// <summary>Whether the node that has work in this phase has finished it.</summary>
    public bool IsDone { get; init; }

    /// <summary>Why that node cannot finish its work, or empty.</summary>
    public string Error { get; init; } = "";

    /// <summary>The settings from <c>volume create</c> and <c>volume update</c>.</summary>
    public CopyPolicy Asked { get; init; }

    /// <summary>The settings that count: those asked for, or else a mount's, or else the cluster's.</summary>
    public CopyPolicy Policy { get; init; }

    /// <summary>
    /// The same for the volumes that are replicated in the same rounds, because tasks use them together. None for a volume that
    /// is alone, or whose primary runs an older version. Stored from <see cref="FeatureLevels.Fourth"/> on.
    /// </summary>
    public VolumeId Group { get; init; }

    /// <summary>The other nodes that have, get or give up snapshots of the volume, sorted by id.</summary>
    public ValueList<VolumeHolder> Holders { get; init; } = [];

    /// <summary>Whether the home is known to stop the tasks when its lease ends. A failover needs this.</summary>
    public bool IsGuarded { get; init; }

    /// <summary>Whether the primary may extend its lease with promises. Stored from <see cref="FeatureLevels.Fourth"/> on.</summary>
    public bool HasWitnesses { get; init; }

    /// <summary>Whether the home must stop the tasks once, to put the volume where it can take snapshots.</summary>
    public bool NeedsRestart { get; init; }

    /// <summary>Whether that restart was tried. It is not repeated before the settings or the home change.</summary>
    public bool WasRestarted { get; init; }

    /// <summary>Set when the last lease that a leader gave a lost home has ended: the time at which it was last renewed.</summary>
    public ClusterTime LostAt { get; init; }

    /// <summary>Null if the primary may hold a lease of the default length.</summary>
    public LeaseLimit? LeaseLimit { get; init; }

    /// <summary>The snapshot that the primary took at its shutdown, or none. Cleared before it gets a lease again.</summary>
    public CopyStamp FinalSnapshot { get; init; }

    /// <summary>
    /// A time, by the primary's clock, at which the primary held a lease. Written only while a replica is too old to promote, and
    /// when the primary is lost, so it may be long ago or none.
    /// </summary>
    public ClusterTime ActiveAt { get; init; }

    /// <summary>The node to which a user or a rebalance wants to move the volume, or none.</summary>
    public NodeId WantedNode { get; init; }

    /// <summary>
    /// Whether tasks may run on the home although it is drained, because the volume has yet to leave.
    /// </summary>
    public bool KeepsTasks { get; init; }

    public VolumeMove? Move { get; init; }

    /// <summary>The epoch in which the home may have turned the volume into its last snapshot, or 0.</summary>
    public long SealedEpoch { get; init; }

    /// <summary>Replicas of earlier epochs have the files from before a restore, so no failover uses them.</summary>
    public long RestoredEpoch { get; init; }

    /// <summary>The images of the volume's services, which the holders get in advance.</summary>
    public ValueList<string> Images { get; init; } = [];

    /// <summary>The number of moves that failed in a row.</summary>
    public int Failures { get; init; }

    /// <summary>The target of the last move that failed. Other nodes are tried first.</summary>
    public NodeId FailedNode { get; init; }

    /// <summary>What the last failover has lost, or null.</summary>
    public VolumeLoss? Loss { get; init; }

    /// <summary>The last thing that happened to the volume, for <c>cluster events</c>.</summary>
    public VolumeEvent? Event { get; init; }

    /// <summary>
    /// The last time that a replica became stale or recovered. It is apart from <see cref="Event"/>, on which moves
    /// depend. Stored from <see cref="FeatureLevels.Third"/> on.
    /// </summary>
    public VolumeEvent? ReplicaEvent { get; init; }

    /// <summary>Whether no task may start with the volume.</summary>
    public bool IsClosed => Phase is not (VolumePhase.Settled or VolumePhase.Copying);

    public bool HasCopies => Policy.Copies > 1;

    /// <summary>Whether the volume is known to have existed, so that its home must not create an empty one.</summary>
    public bool HasHadData => !Identity.IsNone || (HasCopies && Holders.Any(static holder => holder.Copy is not null));

    /// <summary>
    /// Whether tasks may run only while the leader renews a lease, because another node could take over.
    /// </summary>
    public bool IsLeased => HasCopies && Holders.Any(static holder => !holder.IsLeaving);

    /// <summary>The holders to which the volume could fail over: they have a complete copy, and keep it.</summary>
    public IEnumerable<VolumeHolder> CompleteReplicas() =>
        HasCopies ? Holders.Where(static holder => holder is { IsLeaving: false, Copy: not null }) : [];

    /// <summary>
    /// Whether the home has deleted the volume, so that its name is free, and only holders have work left.
    /// </summary>
    public bool IsDeleted => Phase == VolumePhase.Removing && IsDone;

    /// <summary>Returns the id of a record that is created at this version.</summary>
    public static VolumeId IdOf(NodeId home, string name, ulong incarnation, ulong version)
    {
        using CanonicalHash hash = new("cluster.volume.id");
        hash.Add(home.Value);
        hash.Add(name);
        hash.Add((long)incarnation);
        hash.Add((long)version);
        return new(BinaryPrimitives.ReadUInt128BigEndian(hash.Finish()));
    }

    public VolumeHolder? FindHolder(NodeId node) => Holders.FirstOrDefault(holder => holder.NodeId == node);

    /// <summary>Returns the record with this holder in place of the node's former one.</summary>
    public VolumeRecord With(VolumeHolder holder) => this with
    {
        Holders = Without(holder.NodeId).Holders.Append(holder).OrderBy(static one => one.NodeId).ToValueList(),
    };

    public VolumeRecord Without(NodeId node) =>
        this with { Holders = Holders.Where(holder => holder.NodeId != node).ToValueList() };

    /// <summary>Returns the record in the next epoch.</summary>
    public VolumeRecord Enter(VolumePhase phase, ClusterTime now) =>
        this with { Phase = phase, Epoch = Epoch + 1, Since = now, IsDone = false, Error = "" };
}

/// <summary>The numbers are stored and sent.</summary>
public enum VolumePhase
{
    /// <summary>Tasks may use the volume on its home.</summary>
    Settled = 0,

    /// <summary>A move has begun. The target gets snapshots while the tasks run, until the rest is small.</summary>
    Copying = 1,

    /// <summary>The tasks stop.</summary>
    Stopping = 2,

    /// <summary>The home turns the volume into its last snapshot, so that nothing can write to it any more.</summary>
    Sealing = 3,

    /// <summary>The target gets the chosen snapshot and makes a volume of it. Then it becomes the home.</summary>
    Arriving = 4,

    /// <summary>The move has failed. The home makes a volume of its last snapshot again.</summary>
    Returning = 5,

    /// <summary>The home is lost. The holders say which snapshots they have.</summary>
    Asking = 6,

    /// <summary>The home puts the unused volume where it can take snapshots.</summary>
    Preparing = 7,

    /// <summary>All nodes delete the volume and its copies. Then the record is deleted.</summary>
    Removing = 8,
}

/// <summary>A node other than the home that has, gets or gives up snapshots of a volume.</summary>
public sealed record VolumeHolder(NodeId NodeId)
{
    /// <summary>
    /// A complete copy that the node has had. It is exact in <see cref="VolumePhase.Asking"/> once the node has
    /// answered, and otherwise up to some minutes behind, so that periodic copies write nothing to the log.
    /// </summary>
    public VolumeCopy? Copy { get; init; }

    /// <summary>The epoch of <see cref="VolumePhase.Asking"/> in which the node has last answered.</summary>
    public long Answered { get; init; }

    /// <summary>
    /// Not empty while the node may still have the volume itself, which it must turn into the snapshot of this name.
    /// </summary>
    public string RetireAs { get; init; } = "";

    /// <summary>Whether the node must delete its copies.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Whether the primary cannot extend its lease without this node. Stored from <see cref="FeatureLevels.Fourth"/> on.</summary>
    public bool IsWitness { get; init; }

    /// <summary>Whether the replica was reported as stale, and has not recovered. Stored from <see cref="FeatureLevels.Third"/> on.</summary>
    public bool IsStale { get; init; }

    /// <summary>Why the node gets no copies, or empty.</summary>
    public string Error { get; init; } = "";
}

/// <summary>A move or a failover that is going on.</summary>
/// <param name="Target">The next home. It equals the home when the tasks only stop for a preparation.</param>
/// <param name="Reason">Such as "w1 is drained".</param>
public sealed record VolumeMove(NodeId Target, string Reason)
{
    /// <summary>The node that has <see cref="Snapshot"/>.</summary>
    public NodeId Source { get; init; }

    /// <summary>The content with which the service goes on. Set from <see cref="VolumePhase.Sealing"/> on.</summary>
    public VolumeCopy? Snapshot { get; init; }

    public bool IsFailover { get; init; }
}

/// <summary>The writes that a failover has left behind.</summary>
/// <param name="NodeName">The lost home.</param>
/// <param name="From">When the copy was taken with which the service went on, by the clock of its node.</param>
/// <param name="Until">When the lost home was last heard.</param>
/// <param name="Snapshot">The snapshot that the old volume becomes when that node is back.</param>
public sealed record VolumeLoss(NodeId NodeId, string NodeName, ClusterTime From, ClusterTime Until, string Snapshot)
{
    /// <summary>Whether the node is back and has made the snapshot.</summary>
    public bool IsKept { get; init; }

    /// <summary>Whether the service went on with the final snapshot of an orderly shutdown.</summary>
    public bool IsNothingLost { get; init; }
}

/// <param name="Action">One word: one of the constants.</param>
/// <param name="Message">A sentence without the volume's name.</param>
public sealed record VolumeEvent(string Action, string Message, ClusterTime At)
{
    public const string Moving = "move", Moved = "moved", Failed = "move-failed", Blocked = "blocked";
    public const string Failover = "failover", Kept = "kept";
    public const string Stale = "replica-stale", Recovered = "replica-recovered";
    public const string DataMissing = "data-missing", DataResolved = "data-resolved";
    public const string Adopted = "adopted", Superseded = "superseded";
}
