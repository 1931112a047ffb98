using System.Threading.Channels;
using Cluster.Control.EventLoop;
using Cluster.Store;
using Cluster.Store.Snapshots;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Raft;

/// <summary>
/// Saves snapshots in the background, when <see cref="SnapshotPolicy"/> calls for one. The event loop notifies it.
/// </summary>
internal sealed partial class SnapshotSaver(RaftHost raft, ulong lastSavedIndex, TimeProvider time, ILogger<SnapshotSaver> logger)
    : IAsyncDisposable
{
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

    public void Applied(AppliedState applied)
    {
        int tasks = applied.State.CountOf(Table.Tasks);
        lock (_lock)
        {
            _latest = applied;
            if (_compacting.IsCompleted && SnapshotPolicy.IsWorthCompacting(applied.LogBytes - _compactedBytes, tasks))
                _compacting = TryAsync(CompactAtRestAsync);
            int interval = applied.State.Cluster?.Spec.SnapshotInterval ?? 0;
            if (!_saving.IsCompleted || !SnapshotPolicy.IsDue(applied.Index - _saved.Index, applied.LogBytes - _saved.Bytes, tasks, interval)) return;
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
            await Task.Delay(SnapshotPolicy.IdlePeriod, time, ct);
        }
        while (!SnapshotPolicy.IsIdle(Latest.LogBytes - rested.LogBytes)
            || (await raft.DescribeAsync(ct)).Members.Any(member => SnapshotPolicy.IsCatchingUp(member, rested.Index)));

        lock (_lock)
        {
            _compactedBytes = rested.LogBytes;
            if (rested.Index > _saved.Index) _saved = (rested.Index, rested.LogBytes);
        }

        await SaveAsync(rested, keepTrailing: false, ct);
    }

    private async Task SaveAsync(AppliedState applied, bool keepTrailing, CancellationToken ct)
    {
        int trailing = applied.State.Cluster?.Spec.TrailingLogEntries ?? 0;
        if (await raft.SaveSnapshotAsync(applied.Index, stream => StateWriter.Write(applied.State, stream, ct), keepTrailing, ct, trailing))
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
