using Cluster.Volumes.Checksums;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Transfer;

/// <summary>
/// Fetches one snapshot from another node, together with whatever turns out to be damaged in this node's base. The
/// snapshot is stored only if no damage is known in it. The caller holds <see cref="SnapshotStore.Fetching"/>.
/// </summary>
/// <param name="shelf">Gets the snapshot.</param>
/// <param name="pool">Has the shelf.</param>
/// <param name="name">The snapshot's name.</param>
/// <param name="readAsync">Writes the other node's response to a request.</param>
internal sealed class SnapshotFetch(
    SnapshotStore shelf,
    VolumePool pool,
    string name,
    Func<IReadOnlyList<string>, Stream, CancellationToken, Task> readAsync
)
{
    private const int MaxBases = 8;

    /// <summary>Keeps a request for repairs far below the size limit of a message.</summary>
    private const int MaxRepairBytes = 192 << 10;

    private const int RepairOverheadBytes = 32;

    private readonly List<DamagedFile> _repaired = [];

    public IProgress<(long Done, long Total)>? Progress { get; init; }

    /// <summary>Throws if this node must not have the snapshot. Runs before any content is received.</summary>
    public Action<Manifest>? Admit { get; init; }

    /// <summary>The files that were damaged on this node, and have been fetched again.</summary>
    public IReadOnlyList<DamagedFile> Repaired => _repaired;

    /// <summary>The snapshot that keeps this node's former replica, or null. See <see cref="IntactReplica"/>.</summary>
    public string? Kept { get; private set; }

    /// <summary>Replaces this node's snapshot of the same name, if there is one.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        List<(string Name, ManifestHead Head)> bases = [.. shelf.List().TakeLast(MaxBases)];
        bool isDone = false;
        while (!isDone)
        {
            // An attempt that does not succeed throws, or removes a base.
            isDone = await TryFetchAsync(bases, ct);
        }
    }

    /// <summary>Returns the other node's manifest of the snapshot, and stores nothing.</summary>
    public async Task<Manifest> ReadManifestAsync(Guid ownId, CancellationToken ct)
    {
        TransferHeader header = await RequestAsync(
            new TransferRequest([ownId]),
            static input =>
            {
                using BinaryReader reader = SnapshotTransfer.Decompressing(input);
                return SnapshotTransfer.ReadHeader(reader);
            },
            ct
        );
        return header.Manifest;
    }

    private async Task<bool> TryFetchAsync(List<(string Name, ManifestHead Head)> bases, CancellationToken ct)
    {
        using WorkDirectory work = await BlockingWork.RunAsync(pool.Begin);
        HeldSnapshot? common = null;
        try
        {
            TransferRequest request = new([.. bases.Select(static one => one.Head.Id)]);
            Received? received = await RequestAsync(request, Receive, ct);
            if (received is null)
            {
                return false;
            }

            List<DamagedFile> damaged = received.Damaged;
            _repaired.AddRange(damaged);
            if (damaged.Count > 0 && !received.CanRepair)
            {
                // An older sender can only send everything again.
                Manifest.Require(bases.Count > 0, DamagedFile.Describe(damaged));
                bases.Clear();
                return false;
            }

            await RepairAsync(damaged, work.Path, ct);
            Kept = await BlockingWork.RunAsync(() => IntactReplica.KeepBefore(name, received.Manifest, shelf, pool));
            await BlockingWork.RunAsync(() => shelf.Commit(name, received.Manifest, work.Path, replaces: true));
            return true;
        }
        finally
        {
            common?.Dispose();
        }

        // Returns null if the base that the sender has chosen was removed meanwhile, or has a damaged manifest.
        Received? Receive(Stream input)
        {
            using BinaryReader reader = SnapshotTransfer.Decompressing(input);
            TransferHeader header = SnapshotTransfer.ReadHeader(reader);
            Admit?.Invoke(header.Manifest);
            if (header.BaseId != Guid.Empty)
            {
                int index = bases.FindIndex(one => one.Head.Id == header.BaseId);
                Manifest.Require(index >= 0, "its base is not on this node");
                common = shelf.HoldAsBase(bases[index].Name);
                if (common?.Manifest.Head.Id != header.BaseId)
                {
                    bases.RemoveAt(index);
                    return null;
                }
            }

            IncomingSnapshot incoming = new(shelf, common?.Manifest);
            RangeReader ranges = RangeReader.Begin(reader, Report);
            foreach ((TreeEntry entry, Guid former) in SnapshotTransfer.Missing(header.Manifest, common?.Manifest))
            {
                using SafeFileHandle file = SnapshotTransfer.Create(entry, former, shelf, work.Path, ct);
                incoming.CheckReceived(entry, file, former, ranges.Patch(file, entry.Size, ct), ct);
            }

            ranges.End();
            Manifest manifest = incoming.Finish(header.Manifest, ct);
            return new Received(manifest, incoming.Damaged, header.CanRepair);
        }
    }

    private async Task RepairAsync(List<DamagedFile> damaged, string work, CancellationToken ct)
    {
        Queue<TreeEntry> waiting = new(damaged.Select(static file => file.Entry));
        while (waiting.Count > 0)
        {
            List<TreeEntry> files = [];
            List<RepairRequest> repairs = [];
            await BlockingWork.RunAsync(() =>
            {
                for (int bytes = 0; bytes < MaxRepairBytes && waiting.Count > 0; )
                {
                    files.Add(waiting.Dequeue());
                    repairs.Add(Describe(files[^1], work, ct));
                    bytes += RepairOverheadBytes + (repairs[^1].Parts.Length * sizeof(ulong));
                }
            });
            await RequestAsync(
                new TransferRequest([]) { Repairs = repairs },
                input =>
                {
                    RepairTransfer.Receive(input, files, work, Report, ct);
                    files.ForEach(file => RequireRepaired(file, work, ct));
                    return true;
                },
                ct
            );
        }
    }

    /// <summary>Stored content never changes, so a repair works on a copy.</summary>
    private RepairRequest Describe(TreeEntry entry, string work, CancellationToken ct)
    {
        string path = Path.Combine(work, SnapshotStore.FileNameOf(entry.Content));
        using SafeFileHandle file = File.Exists(path)
            ? Interop.OpenFile(path)
            : shelf.Salvage(entry, work, entry.Content, ct);
        return RepairTransfer.Describe(entry, file, ct);
    }

    private void RequireRepaired(TreeEntry entry, string work, CancellationToken ct)
    {
        using SafeFileHandle file = Interop.OpenFile(Path.Combine(work, SnapshotStore.FileNameOf(entry.Content)));
        if (entry.Checksum is { } expected && ContentChecksum.Of(file, ct) != expected)
        {
            throw DamagedFile.ErrorOf(name, [new DamagedFile(entry, $"{DamagedFile.WrongChecksum} after a repair")]);
        }

        shelf.Health.MarkVerified(entry.Content);
    }

    private async Task<T> RequestAsync<T>(TransferRequest request, Func<Stream, T> receive, CancellationToken ct)
    {
        T result = default!;
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await BulkPipe.PassAsync(
            output => readAsync(request.ToItems(), output, ending.Token),
            async input => result = await BlockingWork.RunAsync(() => receive(input)),
            ending
        );
        return result;
    }

    private void Report(long done, long total)
    {
        if (done == 0)
        {
            pool.RequireRoom(total);
        }

        Progress?.Report((done, total));
    }

    private sealed record Received(Manifest Manifest, List<DamagedFile> Damaged, bool CanRepair);
}
