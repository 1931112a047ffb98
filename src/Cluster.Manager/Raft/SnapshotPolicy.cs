using Cluster.Raft;
using Cluster.Raft.Replication;

namespace Cluster.Manager.Raft;

/// <summary>
/// Decides when a manager takes a Raft snapshot, so that its log and memory stay small. A busy manager takes one after
/// a number of entries or bytes. An idle one needs less log for it, and also compacts the part that it otherwise keeps
/// for slow members. Pure; <see cref="SnapshotSaver"/> acts on it.
/// </summary>
internal static class SnapshotPolicy
{
    public const ulong EntriesBetween = 10_000;
    public const long BytesBetween = 16L << 20;

    /// <summary>Less log than this is not worth a snapshot on an idle manager.</summary>
    public const long MinBytesToCompact = 4L << 20;

    private const long MaxIdleGrowthBytes = 256 << 10;

    /// <summary>The approximate size of a task in a snapshot.</summary>
    private const long BytesPerTask = 160;

    /// <summary>
    /// A busy manager's log may grow to this multiple of its snapshot. Each new task writes more than twice its size,
    /// so a growing state would otherwise be saved again and again.
    /// </summary>
    private const long LogPerSnapshot = 3;

    public static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(30);

    /// <summary>Whether this much log since the last snapshot calls for the next one.</summary>
    /// <remarks>The cluster's <paramref name="interval"/> replaces <see cref="EntriesBetween"/> unless it is 0.</remarks>
    public static bool IsDue(ulong entries, long bytes, int tasks, int interval = 0)
    {
        bool isLogLong = entries >= (interval > 0 ? (ulong)interval : EntriesBetween) || bytes >= BytesBetween;
        return isLogLong && bytes >= tasks * BytesPerTask * LogPerSnapshot;
    }

    /// <summary>Whether this much log since the last compaction calls for one as soon as the manager is idle.</summary>
    public static bool IsWorthCompacting(long bytes, int tasks) =>
        bytes >= Math.Max(MinBytesToCompact, tasks * BytesPerTask);

    /// <summary>Whether a manager is idle if its log has grown by this much in <see cref="IdlePeriod"/>.</summary>
    public static bool IsIdle(long growthBytes) => growthBytes <= MaxIdleGrowthBytes;

    /// <summary>Whether a responsive member still needs the log up to the index, which delays compaction.</summary>
    public static bool IsCatchingUp(MemberStatus member, ulong index)
    {
        bool isResponsive = member.IsActive || member.State == MemberState.Snapshot;
        return isResponsive && member.Match < index;
    }
}
