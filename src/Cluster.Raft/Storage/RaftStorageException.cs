namespace Cluster.Raft.Storage;

/// <summary>
/// The storage cannot be read or written, or is not this member's. The message names the file, the position and the
/// reason.
/// </summary>
public sealed class RaftStorageException : IOException
{
    public RaftStorageException(string message, RaftStorageError error, Exception? inner = null)
        : base(message, inner)
    {
        Error = error;
    }

    public RaftStorageError Error { get; }

    /// <summary>The storage is unchanged, and accepts the same batch once there is space.</summary>
    public bool MayBeRepeated { get; init; }
}

public enum RaftStorageError
{
    /// <summary>Reading, writing or syncing failed.</summary>
    Io = 0,

    /// <summary>The disk is full; reopening works once there is space.</summary>
    DiskFull = 1,

    /// <summary>Another process has the storage open.</summary>
    Locked = 2,

    /// <summary>A later version of the program wrote the storage.</summary>
    UnknownVersion = 3,

    /// <summary>The storage belongs to another cluster, incarnation or member.</summary>
    ForeignIdentity = 4,

    /// <summary>The data key does not open the storage.</summary>
    WrongKey = 5,

    /// <summary>
    /// Synced data is damaged. Continuing would lose acknowledged writes; the member must be replaced or restored.
    /// </summary>
    Corrupt = 6,
}
