using Cluster.Raft.Members;

namespace Cluster.Raft;

/// <summary>The contents of an opened storage, from which a core and the state machine start.</summary>
/// <param name="HardState">The default value for a storage that was never written.</param>
/// <param name="Snapshot">Null if there is none.</param>
/// <param name="Begin">The position before the first entry; at most the snapshot's.</param>
/// <param name="Entries">The consecutive, synced entries after <paramref name="Begin"/>.</param>
public sealed record RecoveredLog(HardState HardState, SnapshotMetadata? Snapshot, LogPosition Begin, IReadOnlyList<LogEntry> Entries)
{
    public static RecoveredLog Empty { get; } = new(default, null, LogPosition.Zero, []);

    public bool IsEmpty => HardState == default && Snapshot is null && Entries.Count == 0;

    public LogPosition Last => Entries.Count == 0 ? Begin : Entries[^1].Position;
}

/// <summary>A snapshot's position in the log, and the configuration in force there.</summary>
public sealed record SnapshotMetadata(LogPosition Position, Membership Membership)
{
    public ulong Index => Position.Index;
}
