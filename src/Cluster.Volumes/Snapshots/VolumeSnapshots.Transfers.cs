using Cluster.Volumes.Pool;
using Cluster.Volumes.Transfer;

namespace Cluster.Volumes.Snapshots;

/// <summary>Fetches snapshots from other nodes, and sends them there.</summary>
internal sealed partial class VolumeSnapshots
{
    private const int MostBases = 8;

    public Task<VolumeSnapshot> FetchAsync(
        string volume, string name, NodeId from, IProgress<(long Done, long Total)> progress, CancellationToken ct) =>
        GuardAsync($"copy volume {volume}", async () =>
        {
            SnapshotStore shelf = StateOf(volume).Shelf;
            using WorkDirectory work = await OnThreadAsync(pool.Begin);
            if (shelf.Find(Checked(name)) is { } present) return Describe(volume, name, present);
            ISnapshotSource source = Source
                ?? throw new RuntimeException("this node is not part of a cluster", IsTemporary: true);
            (string Name, ManifestHead Head)[] bases = [.. shelf.List().TakeLast(MostBases)];
            HeldSnapshot? common = null;
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
            try
            {
                await BulkPipe.PassAsync(
                    output => source.ReadAsync(from, volume, name,
                        [.. bases.Select(static one => one.Head.Id.ToString())], output, ending.Token),
                    input => OnThreadAsync(() =>
                    {
                        shelf.Commit(
                            name, SnapshotTransfer.Receive(input, HoldBase, shelf, work.Path, Report, ct), work.Path);
                        return true;
                    }),
                    ending);
            }
            finally
            {
                common?.Dispose();
            }

            return Describe(volume, name, shelf.Find(name) ?? throw NoSnapshot(volume, name));

            Manifest? HoldBase(Guid id) =>
                (common = shelf.Hold(bases.FirstOrDefault(one => one.Head.Id == id).Name))?.Manifest;

            void Report(long done, long total)
            {
                if (done == 0) pool.RequireRoom(total);
                progress.Report((done, total));
            }
        });

    public Task SendAsync(
        string volume, string snapshot, IReadOnlyList<string> bases, Stream output, CancellationToken ct) =>
        GuardAsync($"send volume {volume}", () => OnThreadAsync(() =>
        {
            SnapshotStore shelf = StateOf(volume).Shelf;
            using HeldSnapshot held = shelf.Hold(Checked(snapshot)) ?? throw NoSnapshot(volume, snapshot);
            using HeldSnapshot? common =
                shelf.Hold(shelf.List().LastOrDefault(one => bases.Contains(one.Head.Id.ToString())).Name);
            SnapshotTransfer.Send(held.Manifest, common?.Manifest, shelf, output, ct);
            return true;
        }));

    /// <summary>
    /// Keeps the volume as a snapshot, and then replaces or removes it. If that fails, the snapshot is removed: a retry
    /// would take it for the volume's content, and lose later writes.
    /// </summary>
    private async Task<bool> KeepingAsync(
        string volume, VolumeState state, string? keepAs, Func<Task<bool>> changeAsync, CancellationToken ct)
    {
        if (keepAs is null || !store.Has(volume) || state.Shelf.Find(Checked(keepAs)) is not null)
            return await changeAsync();
        int swaps = state.Swaps;
        try
        {
            await TakeAsync(volume, state, keepAs, ct);
            return await changeAsync();
        }
        catch
        {
            if (store.Has(volume) && state.Swaps == swaps) Try(() => state.Shelf.Remove(keepAs));
            throw;
        }
    }
}
