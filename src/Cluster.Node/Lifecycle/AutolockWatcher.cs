using System.Collections.Immutable;
using Cluster.Model.Time;
using Cluster.Node.Keys;
using Microsoft.Extensions.Logging;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// Reseals the key store whenever it differs from the cluster record's autolock setting and unlock key generation. Each
/// active node runs it in a background task. Invariants: locking stores a new data key for the log and snapshots in the
/// same write, and older data keys stay in the store until no file needs them.
/// </summary>
internal sealed class AutolockWatcher(RoleHost host, ChangeGate gate, TimeProvider timeProvider, ILogger logger)
{
    private static readonly TimeSpan ShortestRetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The delay is long because each attempt writes a snapshot, and an old file may be held by an entry that only
    /// further changes displace.
    /// </summary>
    private static readonly TimeSpan LongestRetryDelay = TimeSpan.FromMinutes(5);

    public async Task FollowAsync(ActiveNode active)
    {
        CancellationToken ct = active.Ending;
        Task wanted = active.LockWantedAsync(ct);
        TimeSpan delay = ShortestRetryDelay;
        while (!ct.IsCancellationRequested)
        {
            bool isDone = await TryFollowAsync(active, ct);
            if (wanted.IsCompleted)
            {
                (wanted, delay) = (active.LockWantedAsync(ct), ShortestRetryDelay);
                continue;
            }

            await Task.WhenAny(wanted, Task.Delay(isDone ? Timeout.InfiniteTimeSpan : delay, timeProvider, ct));
            delay = delay.DoubledUpTo(LongestRetryDelay);
        }
    }

    /// <summary>Returns false if a retry is needed.</summary>
    private async Task<bool> TryFollowAsync(ActiveNode active, CancellationToken ct)
    {
        try
        {
            using (await gate.EnterAsync("a change of its lock", ct)) TakeLock(active);
            if (active.Keys.Manager is not { OlderDataKeys.IsEmpty: false } || active.Manager is not { } manager) return true;

            // This may be slow with a large state, so it runs outside the gate and does not block a leave.
            await manager.SaveSnapshotAsync(ct);
            using (await gate.EnterAsync("a change of its lock", ct)) ForgetDataKeys(active);
            return active.Keys.Manager is not { OlderDataKeys.IsEmpty: false };
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception e) // a full disk, a role that ends: the keys are as they were, or as they are to be
        {
            logger.LogSealingFailed(e);
            return false;
        }
    }

    private void TakeLock(ActiveNode active)
    {
        if (active.WantedLock is not { } wanted || active.Keys.Manager is not { } manager || active.Manager is not { } role
            || wanted.Generation <= manager.LockGeneration)
            return;
        ManagerKeys next = manager with { LockGeneration = wanted.Generation };

        // Rotate the data key: the old one was stored unlocked, or under an unlock key that may have leaked, and must
        // not decrypt what is on the disk.
        if (wanted.IsLocked) next = next with { DataKey = ManagerKeys.NewDataKey(), OlderDataKeys = [manager.DataKey, .. manager.OlderDataKeys] };
        host.Store(active, keys => keys with { Manager = next }, wanted);
        if (wanted.IsLocked) role.UseDataKey(next.DataKey);
        logger.LogSealed(wanted.IsLocked, wanted.Generation);
    }

    private void ForgetDataKeys(ActiveNode active)
    {
        if (active.Keys.Manager is not { } manager || active.Manager is not { } role) return;
        ImmutableArray<ImmutableArray<byte>> needed = [.. manager.OlderDataKeys.Where(role.NeedsDataKey)];
        if (needed.Length == manager.OlderDataKeys.Length) return;
        host.Store(active, keys => keys with { Manager = manager with { OlderDataKeys = needed } });
        logger.LogForgotten(manager.OlderDataKeys.Length - needed.Length);
    }
}
