using System.Threading.Channels;
using Cluster.Control.EventLoop;
using Cluster.Raft;
using Cluster.Raft.Replication;
using Cluster.Store;
using Cluster.Store.Snapshots;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Raft;

/// <summary>
/// Saves a snapshot after a number of entries or bytes of log, so that the log and memory stay small. With many
/// tasks it waits for more log (<see cref="IsDue"/>). At rest, it does not wait for so much, and also compacts the log
/// that it otherwise keeps for slow members. Snapshots are saved in the background. The event loop notifies it.
/// </summary>
internal sealed partial class SnapshotSaver(RaftHost raft, ulong lastSavedIndex, TimeProvider time, ILogger<SnapshotSaver> logger)
    : IAsyncDisposable
{
    public const ulong EntriesBetween = 10_000;
    public const long BytesBetween = 16L << 20;

    /// <summary>Less log than this is not worth a snapshot at rest.</summary>
    public const long LeastBytesToCompact = 4L << 20;

    /// <summary>A manager rests when its log has grown by at most this much in the time of <see cref="Rest"/>.</summary>
    private const long MostBytesAtRest = 256 << 10;

    /// <summary>
    /// About what a task takes in a snapshot. A busy manager's log may grow to a multiple of that. Each new task
    /// writes more than twice its size, so a state that grows would otherwise be saved again and again.
    /// </summary>
    private const long BytesOfTask = 160, LogPerSnapshot = 3;

    public static readonly TimeSpan Rest = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _lock = new();
    private AppliedState _latest;
    private (ulong Index, long Bytes) _saved = (lastSavedIndex, 0);
    private long _compactedBytes;
    private Task _saving = Task.CompletedTask, _compacting = Task.CompletedTask;

    private AppliedState Latest
    {
        get { lock (_lock) return _latest; }
    }

    /// <summary>Whether so much log since the last snapshot calls for the next one.</summary>
    public static bool IsDue(ulong entries, long bytes, int tasks) =>
        (entries >= EntriesBetween || bytes >= BytesBetween) && bytes >= tasks * BytesOfTask * LogPerSnapshot;

    /// <summary>Whether a member that answers still needs the log up to the index.</summary>
    public static bool IsCatchingUp(MemberStatus member, ulong index) =>
        member.Match < index && (member.IsActive || member.State == MemberState.Snapshot);

    public void Applied(AppliedState applied)
    {
        int tasks = applied.State.CountOf(Table.Tasks);
        lock (_lock)
        {
            _latest = applied;
            if (_compacting.IsCompleted && applied.LogBytes - _compactedBytes >= Math.Max(LeastBytesToCompact, tasks * BytesOfTask))
                _compacting = TryAsync(CompactAtRestAsync);
            if (!_saving.IsCompleted || !IsDue(applied.Index - _saved.Index, applied.LogBytes - _saved.Bytes, tasks)) return;
            _saved = (applied.Index, applied.LogBytes);
        }

        _saving = Task.Run(() => TryAsync(ct => SaveAsync(applied, keepTrailing: true, ct)), CancellationToken.None);
    }

    /// <summary>
    /// Saves a snapshot now, in addition to the automatic ones, and keeps none of the log before it. Safe on any
    /// thread.
    /// </summary>
    public Task SaveNowAsync(AppliedState applied, CancellationToken ct) => SaveAsync(applied, keepTrailing: false, ct);

    /// <summary>Notes that the state comes from a snapshot that is already saved.</summary>
    public void Restored(AppliedState restored)
    {
        lock (_lock) (_latest, _saved) = (restored, (restored.Index, restored.LogBytes));
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_saving, _compacting);
        _stopping.Dispose();
    }

    /// <summary>Saves the state in which the rest began. Members that answer have its log by then, and need no snapshot.</summary>
    private async Task CompactAtRestAsync(CancellationToken ct)
    {
        AppliedState rested;
        do
        {
            rested = Latest;
            await Task.Delay(Rest, time, ct);
        }
        while (Latest.LogBytes - rested.LogBytes > MostBytesAtRest
            || (await raft.DescribeAsync(ct)).Members.Any(member => IsCatchingUp(member, rested.Index)));

        lock (_lock)
        {
            _compactedBytes = rested.LogBytes;
            if (rested.Index > _saved.Index) _saved = (rested.Index, rested.LogBytes);
        }

        await SaveAsync(rested, keepTrailing: false, ct);
    }

    private async Task SaveAsync(AppliedState applied, bool keepTrailing, CancellationToken ct)
    {
        if (await raft.SaveSnapshotAsync(applied.Index, stream => StateWriter.Write(applied.State, stream, ct), keepTrailing, ct))
            LogSaved(logger, applied.Index);
    }

    private async Task TryAsync(Func<CancellationToken, Task> saveAsync)
    {
        try
        {
            await saveAsync(_stopping.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or ChannelClosedException)
        {
            // The next start continues from the log as it is.
        }
        catch (Exception e)
        {
            // The log stays longer; the next snapshot is attempted after as much log again.
            LogFailed(logger, e);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Saved a snapshot at index {Index}")]
    private static partial void LogSaved(ILogger logger, ulong index);

    [LoggerMessage(Level = LogLevel.Error, Message = "The snapshot of the state could not be saved")]
    private static partial void LogFailed(ILogger logger, Exception error);
}
