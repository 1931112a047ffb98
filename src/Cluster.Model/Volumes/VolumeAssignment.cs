using System.Globalization;

namespace Cluster.Model.Volumes;

/// <summary>What one node must do for a volume that has a <see cref="VolumeRecord"/>.</summary>
public sealed record VolumeAssignment(VolumeId Id, string Name, long Epoch, VolumeDuty Duty)
{
    /// <summary>The interval of copies. Zero if the volume has none.</summary>
    public TimeSpan Every { get; init; }

    /// <summary>Whether tasks may run only while the leader renews the <see cref="VolumeLease"/>.</summary>
    public bool IsLeased { get; init; }

    /// <summary>Whether this node is the source or the target of a move, and so verifies the data while the tasks run.</summary>
    public bool IsMoving { get; init; }

    /// <summary>See <see cref="VolumeRecord.Group"/>.</summary>
    public VolumeId Group { get; init; }

    /// <summary>The node from which snapshots are fetched.</summary>
    public NodeId Source { get; init; }

    /// <summary>The snapshot that the duty makes or restores.</summary>
    public CopyStamp Snapshot { get; init; }

    /// <summary>The name of the snapshot that keeps a volume which the duty replaces or retires.</summary>
    public string KeepAs { get; init; } = "";

    /// <summary>Whether the volume has had data, so that the home must not create an empty one.</summary>
    public bool MustExist { get; init; }

    /// <summary>The primary's volume counts as missing unless it satisfies this.</summary>
    public VolumeIdentity Identity { get; init; }

    /// <summary>
    /// The volume that <see cref="VolumeDuty.Arrive"/> restores gets at least this generation when a container first uses
    /// it. Until then it has the snapshot's, because the move may still fail.
    /// </summary>
    public long NextGeneration { get; init; }

    /// <summary>The images of the volume's services, which a node gets before it becomes the home.</summary>
    public ValueList<string> Images { get; init; } = [];

    /// <summary>Whether no task may start on this node with a volume of this name.</summary>
    public bool IsClosed => Duty is not (VolumeDuty.Write or VolumeDuty.Clean or VolumeDuty.Follow
        or VolumeDuty.Answer or VolumeDuty.Drop);
}

/// <summary>The numbers are stored and sent.</summary>
public enum VolumeDuty
{
    /// <summary>The home runs the tasks, and takes snapshots.</summary>
    Write = 0,

    /// <summary>The home runs the tasks, and deletes its copies, because no other node needs them.</summary>
    Clean = 1,

    /// <summary>The home starts no task, and keeps everything.</summary>
    Hold = 2,

    /// <summary>The home turns the volume into the snapshot.</summary>
    Seal = 3,

    /// <summary>The home restores the snapshot, if it has made it.</summary>
    Return = 4,

    /// <summary>The home prepares the volume for snapshots.</summary>
    Prepare = 5,

    /// <summary>The home deletes the volume and its copies.</summary>
    Delete = 6,

    /// <summary>A holder fetches the newest snapshot of the home, again and again.</summary>
    Follow = 7,

    /// <summary>A holder fetches nothing, and says what it has.</summary>
    Answer = 8,

    /// <summary>The target fetches the snapshot and restores it.</summary>
    Arrive = 9,

    /// <summary>A former home turns its volume into a snapshot for the user.</summary>
    Retire = 10,

    /// <summary>A holder deletes its copies.</summary>
    Drop = 11,
}

/// <summary>Orders the snapshots that copies and moves make of one volume. The default value means none.</summary>
/// <param name="Epoch">The epoch in which the home has taken the snapshot.</param>
/// <param name="Number">Counts within the epoch.</param>
/// <param name="IsDraft">Whether the snapshot is a plain copy of files that were in use. It shortens the next transfer,
/// but no service can go on with it.</param>
public readonly record struct CopyStamp(long Epoch, long Number, bool IsDraft = false) : IComparable<CopyStamp>
{
    public bool IsNone => Epoch == 0;

    public int CompareTo(CopyStamp other) => (Epoch, Number).CompareTo((other.Epoch, other.Number));

    public bool IsAfter(CopyStamp other) => CompareTo(other) > 0;

    /// <summary>Returns the name of the snapshot, which differs between two volumes of one name.</summary>
    public string NameFor(VolumeId volume) =>
        string.Create(CultureInfo.InvariantCulture, $"{PrefixOf(volume)}{Epoch}-{Number}{(IsDraft ? "-draft" : "")}");

    /// <summary>Returns none for the snapshots of users and of other volumes.</summary>
    public static CopyStamp Parse(VolumeId volume, string name)
    {
        string prefix = PrefixOf(volume);
        string[] parts = name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..].Split('-') : [];
        return parts is [_, _] or [_, _, "draft"]
            && long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out long epoch)
            && long.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out long number)
                ? new(epoch, number, parts.Length == 3)
                : default;
    }

    /// <summary>The start of the names of all snapshots that agents make and delete by themselves.</summary>
    public const string Prefix = "copy-";

    private static string PrefixOf(VolumeId volume) => $"{Prefix}{Base36.Format(volume.Value)[^10..]}-";
}

/// <summary>A snapshot that a node has completely.</summary>
/// <param name="TakenAt">By the clock of the node that took it.</param>
public sealed record VolumeCopy(CopyStamp Stamp, ClusterTime TakenAt)
{
    /// <summary>
    /// Whether this and the snapshot of another volume show one instant. Those of a round have the same time. A move seals the
    /// volumes one by one while no task runs, all with the number 0 in the same epoch.
    /// </summary>
    public bool IsSameRound(VolumeCopy other) => Stamp.Number == 0 ? Stamp == other.Stamp : TakenAt == other.TakenAt;
}

/// <summary>What a node reports to the leader about one <see cref="VolumeAssignment"/>, every second.</summary>
public sealed record VolumeStatus(VolumeId Id, long Epoch, VolumeDuty Duty)
{
    /// <summary>Whether the duty is done. A holder that follows is done when a fetch was short.</summary>
    public bool IsDone { get; init; }

    /// <summary>The node's newest snapshot, which may be a draft.</summary>
    public CopyStamp Newest { get; init; }

    /// <summary>The node's newest snapshot that is no draft.</summary>
    public VolumeCopy? Copy { get; init; }

    public CopyStamp Fetching { get; init; }

    public long FetchedBytes { get; init; }

    public long TotalBytes { get; init; }

    /// <summary>Set after several attempts have failed.</summary>
    public string Error { get; init; } = "";

    /// <summary>Whether the home has a lease, and so a watchdog that stops the tasks at its end.</summary>
    public bool HasLease { get; init; }

    /// <summary>Whether the agent obeys <see cref="VolumeAdvice.LeaseTerms"/>.</summary>
    public bool AcceptsLeaseTerms { get; init; }

    /// <summary>Null if the agent neither asks for promises nor makes them.</summary>
    public PromiseStatus? Promises { get; init; }

    /// <summary>The snapshot after which nothing has written to the volume, because the primary shuts down.</summary>
    public CopyStamp FinalSnapshot { get; init; }

    /// <summary>Whether the home lacks the volume.</summary>
    public bool IsMissing { get; init; }

    /// <summary>Whether containers keep the home from preparing the volume for snapshots.</summary>
    public bool NeedsRestart { get; init; }
}

/// <summary>The leader's answer to a <see cref="VolumeStatus"/> of the current epoch.</summary>
public sealed record VolumeAdvice(VolumeId Id, long Epoch)
{
    /// <summary>Whether the home's lease counts again from the time at which it sent the status.</summary>
    public bool RenewsLease { get; init; }

    /// <summary>The times of the renewed lease.</summary>
    public LeaseTerms LeaseTerms { get; init; }

    /// <summary>With a renewal, the holders whose promises extend the lease. Otherwise the primary that may get promises.</summary>
    public ValueList<VolumePeer> Peers { get; init; } = [];

    /// <summary>Whether no node is up that could fetch a snapshot.</summary>
    public bool AreReplicasDown { get; init; }

    /// <summary>The home's newest snapshot.</summary>
    public CopyStamp Newest { get; init; }

    /// <summary>Whether a holder waits for the home's next snapshot.</summary>
    public bool WantsSnapshot { get; init; }

    /// <summary>Whether a move waits for that snapshot, so that the interval of copies does not apply.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>
    /// The snapshots that other nodes have or fetch. Null while the leader has not heard all of them.
    /// </summary>
    public ValueList<CopyStamp>? Needed { get; init; }
}
