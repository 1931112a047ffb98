using System.Threading.Channels;
using Cluster.Control.EventLoop;
using Cluster.Store;
using Cluster.Store.Snapshots;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Raft;

/// <summary>
/// Saves a snapshot after a number of entries or bytes of log, so that the log and memory stay small. With many
/// tasks it waits for more log (<see cref="IsDue"/>). Snapshots are saved in the background, one at a time. The event
/// loop notifies it.
/// </summary>
internal sealed partial class SnapshotSaver(RaftHost raft, ulong lastSavedIndex, ILogger<SnapshotSaver> logger) : IAsyncDisposable
{
    public const ulong EntriesBetween = 10_000;
    public const long BytesBetween = 16L << 20;

    /// <summary>
    /// About what a task takes in a snapshot. The log may grow as large as that, or else a state that grows would spend
    /// ever more of its time on snapshots.
    /// </summary>
    private const long BytesOfTask = 160;

    private readonly CancellationTokenSource _stopping = new();
    private ulong _lastSavedIndex = lastSavedIndex;
    private long _lastSavedBytes;
    private Task _saving = Task.CompletedTask;

    /// <summary>Whether so much log since the last snapshot calls for the next one.</summary>
    public static bool IsDue(ulong entries, long bytes, int tasks) =>
        (entries >= EntriesBetween || bytes >= BytesBetween) && bytes >= tasks * BytesOfTask;

    public void Applied(AppliedState applied)
    {
        if (!IsDue(applied.Index - _lastSavedIndex, applied.LogBytes - _lastSavedBytes, applied.State.CountOf(Table.Tasks))) return;
        if (!_saving.IsCompleted) return;
        (_lastSavedIndex, _lastSavedBytes) = (applied.Index, applied.LogBytes);
        _saving = Task.Run(() => SaveAsync(applied.Index, applied.State, _stopping.Token), CancellationToken.None);
    }

    /// <summary>
    /// Saves a snapshot now, in addition to the automatic ones, and keeps none of the log before it. Safe on any
    /// thread.
    /// </summary>
    public async Task SaveNowAsync(AppliedState applied, CancellationToken ct)
    {
        await raft.SaveSnapshotAsync(applied.Index, stream => StateWriter.Write(applied.State, stream, ct), keepTrailing: false, ct);
        LogSaved(logger, applied.Index);
    }

    /// <summary>Notes that the state comes from a snapshot that is already saved.</summary>
    public void Restored(AppliedState restored) => (_lastSavedIndex, _lastSavedBytes) = (restored.Index, restored.LogBytes);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _saving;
        _stopping.Dispose();
    }

    private async Task SaveAsync(ulong index, StoreSnapshot state, CancellationToken ct)
    {
        try
        {
            await raft.SaveSnapshotAsync(index, stream => StateWriter.Write(state, stream, ct), keepTrailing: true, ct);
            LogSaved(logger, index);
        }
        catch (Exception e) when (e is OperationCanceledException or ChannelClosedException)
        {
            // The next start continues from the log as it is.
        }
        catch (Exception e)
        {
            // The log stays longer; the next snapshot is attempted after as much log again.
            LogFailed(logger, index, e);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Saved a snapshot at index {Index}")]
    private static partial void LogSaved(ILogger logger, ulong index);

    [LoggerMessage(Level = LogLevel.Error, Message = "The snapshot at index {Index} could not be saved")]
    private static partial void LogFailed(ILogger logger, ulong index, Exception error);
}
