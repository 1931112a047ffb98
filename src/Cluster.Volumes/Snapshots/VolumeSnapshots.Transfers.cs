using Cluster.Model.Volumes;
using Cluster.Volumes.Checksums;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Transfer;

namespace Cluster.Volumes.Snapshots;

/// <summary>Fetches snapshots from other nodes, and sends them there.</summary>
internal sealed partial class VolumeSnapshots
{
    public Task<VolumeSnapshot> FetchAsync(
        string volume, string name, NodeId from, IProgress<(long Done, long Total)> progress, CancellationToken ct) =>
        GuardAsync($"copy volume {volume}", async () =>
        {
            SnapshotStore shelf = StateOf(volume).Shelf;
            await Task.Run(pool.Attach, ct);
            await shelf.Fetching.WaitAsync(ct);
            try
            {
                if (shelf.Find(Checked(name)) is not { IsDamaged: false })
                {
                    SnapshotFetch fetch = FetchOf(volume, name, from, progress);
                    await fetch.RunAsync(ct);
                    if (fetch.Kept is { } kept) LogKept(logger, volume, kept);
                    if (fetch.Repaired.Count > 0)
                        LogDamage(logger, name, volume, SnapshotCondition.Repaired, DamagedFile.Describe(fetch.Repaired));
                }

                return Describe(volume, name, shelf.Find(name) ?? throw NoSnapshot(volume, name));
            }
            finally
            {
                shelf.Fetching.Release();
            }
        });

    public Task CarryAsync(string volume, NodeId from, IProgress<(long Done, long Total)> progress, CancellationToken ct) =>
        GuardAsync($"copy the snapshots of volume {volume}", async () =>
        {
            // One snapshot that is damaged or too large must not hold back the others.
            RuntimeException? failure = null;
            foreach ((_, string name) in await CarriedSnapshots.ReadAsync(RequireSource(), from, volume, ct))
            {
                try
                {
                    await Task.Run(pool.Attach, ct);
                    if (StateOf(volume).Shelf.Find(name) is null) await FetchAsync(volume, name, from, progress, ct);
                }
                catch (RuntimeException e)
                {
                    failure ??= new RuntimeException($"snapshot {name} stays on its node: {e.Message}", e.IsTemporary, e);
                }
            }

            return failure is null ? true : throw failure;
        });

    public Task RemoveCarriedAsync(string volume, NodeId primary, CancellationToken ct) =>
        GuardAsync($"hand over the snapshots of volume {volume}", async () =>
        {
            List<(Guid Id, string Name)> arrived = await CarriedSnapshots.ReadAsync(RequireSource(), primary, volume, ct);
            await BlockingWork.RunAsync(() =>
            {
                // A volume of this name is another one, or an older state, and needs its own snapshots.
                if (store.Has(volume)) return;
                SnapshotStore shelf = StateOf(volume).Shelf;
                foreach ((_, string name) in CarriedSnapshots.Of(shelf).Intersect(arrived)) shelf.Remove(name);
            });
            return true;
        });

    public Task SendAsync(
        string volume, string snapshot, IReadOnlyList<string> bases, Stream output, CancellationToken ct) =>
        GuardAsync($"send volume {volume}", () => BlockingWork.RunAsync(() =>
        {
            SnapshotStore shelf = StateOf(volume).Shelf;
            if (snapshot == CarriedSnapshots.Request)
            {
                CarriedSnapshots.Write(shelf, output);
                return true;
            }

            TransferRequest request = TransferRequest.Parse(bases);
            using HeldSnapshot held = shelf.Hold(Checked(snapshot)) ?? throw NoSnapshot(volume, snapshot);
            if (!request.AcceptsChecksums && SizeLimit.Of(held.Manifest.Labels) > 0)
                throw new RuntimeException($"the size limit of volume {volume} cannot be enforced by an older version", IsTemporary: false);
            ContentCheck.MarkIncomplete(shelf, held.Manifest);
            if (shelf.FindDamage(held.Manifest) is { Count: > 0 } damaged) throw DamagedFile.ErrorOf(snapshot, damaged);
            if (request.Repairs.Count > 0)
            {
                RepairTransfer.Send(snapshot, held.Manifest, request.Repairs, shelf, output, ct);
                return true;
            }

            // A receiver that repairs its snapshot has that very one, and lacks no file of it.
            string? baseName = request.Bases.Contains(held.Manifest.Head.Id)
                ? snapshot
                : shelf.List().LastOrDefault(one => request.Bases.Contains(one.Head.Id)).Name;
            using HeldSnapshot? common = shelf.TryHold(baseName);
            SnapshotTransfer.Send(held.Manifest, common?.Manifest, request.AcceptsChecksums, shelf, output, ct);
            return true;
        }));

    private ISnapshotSource RequireSource() => Source ?? throw new RuntimeException("this node is not part of a cluster", IsTemporary: true);

    private SnapshotFetch FetchOf(string volume, string name, NodeId from, IProgress<(long Done, long Total)>? progress)
    {
        ISnapshotSource source = RequireSource();
        return new(StateOf(volume).Shelf, pool, name, (items, output, ct) => source.ReadAsync(from, volume, name, items, output, ct))
        {
            Progress = progress,
            Admit = manifest => VolumeLimits.Require(pool, volume, manifest.Labels),
        };
    }

    /// <summary>
    /// Keeps the volume as a snapshot, and then replaces or removes it. If that fails, the snapshot is removed: a retry
    /// would take it for the volume's content, and lose later writes.
    /// </summary>
    private async Task<bool> KeepingAsync(
        string volume, VolumeState state, string? keepAs, Func<Task<bool>> changeAsync, CancellationToken ct)
    {
        if (keepAs is null || !store.Has(volume) || await IsKeptAsync(volume, state, Checked(keepAs), ct))
            return await changeAsync();

        // The snapshot will be all that is left of the volume, so it must not reuse damaged content.
        (await HoldFormerAsync(volume, readsContent: true, ct))?.Dispose();
        int swaps = state.Swaps;
        try
        {
            await TakeInTurnAsync([new(volume, keepAs)], ISharedPause.None, ct);
            return await changeAsync();
        }
        catch
        {
            if (store.Has(volume) && state.Swaps == swaps) Try(() => state.Shelf.Remove(keepAs));
            throw;
        }
    }

    /// <summary>Whether an earlier attempt has taken the snapshot, and it is still sound.</summary>
    private async Task<bool> IsKeptAsync(string volume, VolumeState state, string keepAs, CancellationToken ct)
    {
        try
        {
            using HeldSnapshot? kept = state.Shelf.Hold(keepAs);
            if (kept is not null) await RequireSoundAsync(volume, keepAs, kept, ct);
            return kept is not null;
        }
        catch (InvalidDataException) when (VolumeSnapshotNames.IsCopy(keepAs))
        {
            // A move has stopped the tasks, so the volume still has what the snapshot should have.
            state.Shelf.Remove(keepAs);
            return false;
        }
    }
}
