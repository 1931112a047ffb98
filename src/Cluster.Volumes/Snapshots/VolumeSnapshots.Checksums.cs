using Cluster.Volumes.Checksums;
using Microsoft.Extensions.Logging;

namespace Cluster.Volumes.Snapshots;

/// <summary>Decides when snapshots are checked against their checksums.</summary>
internal sealed partial class VolumeSnapshots
{
    private static readonly TimeSpan FirstScrubDelay = TimeSpan.FromHours(1);
    private static readonly TimeSpan ScrubPeriod = TimeSpan.FromDays(1);

    /// <summary>A scrub reads at most 50 MiB/s.</summary>
    private static readonly TimeSpan ScrubPausePerMiB = TimeSpan.FromMilliseconds(20);

    public void SetMoving(string volume, bool isMoving) => StateOf(volume).Shelf.Health.IsMoving = isMoving;

    public Task<IReadOnlyList<SnapshotVerdict>> VerifyAsync(VolumeVerification request, CancellationToken ct) =>
        GuardAsync<IReadOnlyList<SnapshotVerdict>>($"verify volume {request.Volume}", async () =>
        {
            await Task.Run(pool.Attach, ct);
            SnapshotVerifier verifier = VerifierOf(request.Volume, pausePerMiB: TimeSpan.Zero);

            // The replica comes first, because its repair also repairs the files that it shares with others.
            SnapshotVerdict? replica = await VerifyReplicaAsync(verifier, request, ct);
            List<SnapshotVerdict> verdicts = await BlockingWork.RunAsync(() =>
                verifier.VerifyUserSnapshots(request.Snapshot, ct)
            );
            if (replica is not null)
            {
                verdicts.Insert(0, replica);
            }

            verdicts.ForEach(verdict => LogIfDamaged(request.Volume, verdict));
            return verdicts;
        });

    public Task<SnapshotVerdict> AcceptDamageAsync(string volume, string snapshot, CancellationToken ct) =>
        GuardAsync($"accept the damage in snapshot {snapshot} of volume {volume}", async () =>
        {
            await Task.Run(pool.Attach, ct);
            SnapshotVerifier verifier = VerifierOf(volume, pausePerMiB: TimeSpan.Zero);
            SnapshotVerdict verdict = await verifier.AcceptAsync(Checked(snapshot), time.GetUtcNow(), ct)
                ?? throw NoSnapshot(volume, snapshot);
            LogIfDamaged(volume, verdict);
            return verdict;
        });

    public Task RequireSoundAsync(string volume, string snapshot, string path, CancellationToken ct) =>
        GuardAsync($"read volume {volume}", () => BlockingWork.RunAsync(() =>
            {
                pool.Attach();
                SnapshotStore shelf = StateOf(volume).Shelf;
                using HeldSnapshot held = shelf.Hold(Checked(snapshot)) ?? throw NoSnapshot(volume, snapshot);
                List<DamagedFile> damaged = new ContentCheck(shelf).FindBelow(held.Manifest, path, ct);
                return damaged.Count == 0 ? true : throw DamagedFile.ErrorOf(snapshot, damaged);
            }));

    /// <summary>Scrubs the replicas once a day, until cancelled.</summary>
    public async Task ScrubPeriodicallyAsync(CancellationToken ct)
    {
        await Task.Delay(FirstScrubDelay, time, ct);
        while (true)
        {
            await ScrubAsync(ct);
            await Task.Delay(ScrubPeriod, time, ct);
        }
    }

    /// <summary>Slowly reads the replicas of other nodes' volumes, so that damage is gone before a failover.</summary>
    public async Task ScrubAsync(CancellationToken ct)
    {
        List<string> volumes = [];
        Try(() => volumes.AddRange(Volumes().Where(volume => !store.Has(volume))));
        foreach (string volume in volumes)
        {
            try
            {
                LogIfDamaged(volume, await VerifierOf(volume, ScrubPausePerMiB).ScrubAsync(ct));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogFailed(logger, e.Message);
            }
        }
    }

    private async Task<SnapshotVerdict?> VerifyReplicaAsync(
        SnapshotVerifier verifier,
        VolumeVerification request,
        CancellationToken ct
    )
    {
        string volume = request.Volume;
        if (request.Id.IsNone)
        {
            return null;
        }

        if (request.Primary.IsNone)
        {
            return await verifier.VerifyPrimaryAsync(request, store.Has(volume) ? PathOf(volume) : null, ct);
        }

        return await verifier.VerifyReplicaAsync(request, name => FetchOf(volume, name, request.Primary, null), ct);
    }

    private SnapshotVerifier VerifierOf(string volume, TimeSpan pausePerMiB)
    {
        VolumeState state = StateOf(volume);
        ContentCheck check = new(state.Shelf) { PausePerMiB = pausePerMiB };
        return new SnapshotVerifier(state.Shelf, pool, state.Turn, check);
    }

    /// <summary>
    /// Holds the snapshot on which the next one builds. Content that is marked as damaged is not reused, but read from
    /// the volume again.
    /// </summary>
    /// <param name="volume">The volume's name.</param>
    /// <param name="readsContent">False finds only files that are missing or have another size.</param>
    /// <param name="ct">Cancels the operation.</param>
    private Task<HeldSnapshot?> HoldFormerAsync(string volume, bool readsContent, CancellationToken ct) =>
        BlockingWork.RunAsync(() =>
        {
            VolumeState state = StateOf(volume);
            SnapshotStore shelf = state.Shelf;
            HeldSnapshot? former = shelf.HoldAsBase(state.Last) ?? shelf.HoldAsBase(shelf.List().LastOrDefault().Name);
            try
            {
                if (former is not null && (readsContent || shelf.Health.IsMoving))
                {
                    new ContentCheck(shelf).MarkUnverified(former.Manifest, ct);
                }

                if (former is not null && shelf.FindDamage(former.Manifest) is { Count: > 0 } damaged)
                {
                    LogReadAgain(logger, volume, DamagedFile.Describe(damaged));
                }

                return former;
            }
            catch
            {
                former?.Dispose();
                throw;
            }
        });

    /// <summary>
    /// Such a snapshot is checked out at once and then removed. So its new content needs no checksums, but what it
    /// reuses must be checked.
    /// </summary>
    public static bool IsTransient(string snapshot) => snapshot is Temporary or Preparing;

    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    private Task RequireSoundAsync(string volume, string name, HeldSnapshot held, CancellationToken ct) =>
        BlockingWork.RunAsync(() =>
        {
            List<DamagedFile> damaged = new ContentCheck(StateOf(volume).Shelf).MarkUnverified(held.Manifest, ct);
            if (damaged.Count > 0)
            {
                throw DamagedFile.ErrorOf(name, damaged);
            }
        });

    private void LogIfDamaged(string volume, SnapshotVerdict? verdict)
    {
        if (verdict?.Condition is SnapshotCondition.Damaged or SnapshotCondition.Repaired or SnapshotCondition.Accepted)
        {
            LogDamage(logger, verdict.Snapshot, volume, verdict.Condition, verdict.Detail);
        }
    }

    [LoggerMessage(LogLevel.Warning, "check of snapshot {Snapshot} of volume {Volume}: {Condition}: {Detail}")]
    private static partial void LogDamage(
        ILogger logger,
        string snapshot,
        string volume,
        SnapshotCondition condition,
        string detail
    );

    [LoggerMessage(
        LogLevel.Warning,
        "the primary of volume {Volume} has found damage, so this node keeps its replica as snapshot {Snapshot}"
    )]
    private static partial void LogKept(ILogger logger, string volume, string snapshot);

    [LoggerMessage(
        LogLevel.Warning,
        "the last snapshot of volume {Volume} is damaged, so the next one reads these files again: {Detail}"
    )]
    private static partial void LogReadAgain(ILogger logger, string volume, string detail);
}
