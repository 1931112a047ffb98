namespace Cluster.Raft.Storage;

/// <summary>
/// A member's durable storage. <see cref="Append"/> and <see cref="Sync"/> belong to one writer (a thread or loop of
/// the host); the snapshot methods may be called from any thread. Once <see cref="Append"/> or <see cref="Sync"/> has
/// thrown, the storage has failed: every further call throws, and nothing since the last completed <see cref="Sync"/>
/// may be acknowledged. The only exception is a lack of space (<see cref="RaftStorageException.MayBeRepeated"/>), after
/// which it stays usable.
/// </summary>
public interface IRaftStorage : IDisposable
{
    /// <summary>The contents of the storage when it was opened.</summary>
    RecoveredLog Recovered { get; }

    bool HasFailed { get; }

    /// <summary>Appends a batch, in sequence order. It is durable only after <see cref="Sync"/>.</summary>
    /// <exception cref="RaftStorageException">The disk is full or broken.</exception>
    void Append(PersistBatch batch);

    /// <summary>When it returns, everything appended survives a power cut.</summary>
    /// <exception cref="RaftStorageException">The disk is full or broken.</exception>
    void Sync();

    /// <summary>
    /// Starts writing a new snapshot. It takes effect only after <see cref="IRaftSnapshotWriter.Commit"/> and a later
    /// batch with its <see cref="SnapshotMark"/>. If it is disposed without a commit, it is removed.
    /// </summary>
    IRaftSnapshotWriter CreateSnapshot(SnapshotMetadata snapshot);

    /// <summary>
    /// Opens the content of a committed snapshot as a seekable stream. It stays readable even if a later snapshot
    /// replaces it.
    /// </summary>
    Stream OpenSnapshot(SnapshotMetadata snapshot);
}

/// <summary>A snapshot being written. One thread at a time.</summary>
public interface IRaftSnapshotWriter : IDisposable
{
    /// <summary>The write-only stream for the snapshot's content.</summary>
    Stream Content { get; }

    /// <summary>
    /// Syncs the content and puts the file in place. Only then may the snapshot be reported to a core.
    /// </summary>
    /// <exception cref="RaftStorageException">The disk is full or broken; nothing was put in place.</exception>
    void Commit();
}

public static class RaftStorageExtensions
{
    /// <summary>Group commit: appends all batches and syncs once.</summary>
    /// <returns>The sequence for <see cref="RaftCore.Persisted"/>.</returns>
    public static ulong Persist(this IRaftStorage storage, params IReadOnlyList<PersistBatch> batches)
    {
        ArgumentOutOfRangeException.ThrowIfZero(batches.Count);
        for (var i = 0; i < batches.Count; i++) storage.Append(batches[i]);
        storage.Sync();
        return batches[^1].Sequence;
    }
}
