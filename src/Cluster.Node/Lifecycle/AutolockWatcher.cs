using System.Collections.Immutable;
using Cluster.Model.Time;
using Cluster.Node.Keys;
using Microsoft.Extensions.Logging;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// How the keys are sealed follows what the cluster's row says (autolock, and the generation of its unlock key): both are compared, and when they
/// differ the store is sealed anew. A task of each active node runs it. What must hold: a lock brings a new data key for log and snapshots in the
/// same write, and older ones stay in the store until no file needs them.
/// </summary>
internal sealed class LockFollower(RoleHost host, ChangeGate gate, TimeProvider timeProvider, ILogger logger)
{
    private static readonly TimeSpan ShortestRetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Each try writes a snapshot; what keeps an old file on the disk may be an entry that only further changes push out.</summary>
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

    /// <summary>False: to be tried again.</summary>
    private async Task<bool> TryFollowAsync(ActiveNode active, CancellationToken ct)
    {
        try
        {
            using (await gate.EnterAsync("a change of its lock", ct)) TakeLock(active);
            if (active.Keys.Manager is not { OlderDataKeys.IsEmpty: false } || active.Manager is not { } manager) return true;

            // May take long with a large state, so a wish to leave need not wait for it.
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

        // What was sealed while the keys lay open, or under a key that somebody may have, is not to be read with what is found on the disk.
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
