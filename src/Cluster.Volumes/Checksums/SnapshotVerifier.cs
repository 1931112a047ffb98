using Cluster.Model.Volumes;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;
using Cluster.Volumes.Transfer;

namespace Cluster.Volumes.Checksums;

/// <summary>
/// Checks the snapshots of one volume on this node, and repairs its newest replica. Replication continues during the
/// long first read. Only what that has found is then read again, in the newest replica, while no round can build on it.
/// An instance serves one request.
/// </summary>
/// <param name="shelf">Has the snapshots.</param>
/// <param name="pool">Has the shelf.</param>
/// <param name="taking">Is held while a snapshot of the live volume is taken.</param>
/// <param name="check">Reads the content.</param>
internal sealed class SnapshotVerifier(SnapshotStore shelf, VolumePool pool, SemaphoreSlim taking, ContentCheck check)
{
    private const string NextRound = "the next replication round reads the volume again";
    private const string Suspicion =
        "the live files may have the same damage, so the replicas first keep their data as a snapshot intact-TIME";

    /// <summary>Checks the snapshots that are not for replication or moves. No other node has them.</summary>
    public List<SnapshotVerdict> VerifyUserSnapshots(string only, CancellationToken ct)
    {
        List<SnapshotVerdict> verdicts = [];
        foreach ((string name, _) in shelf.List().Where(static one => !VolumeSnapshotNames.IsCopy(one.Name)))
        {
            bool isWanted = only.Length == 0 || name == only;
            if (isWanted && Read(name, static files => files, marks: false, ct) is { } finding)
            {
                verdicts.Add(finding.ToVerdict());
            }
        }

        return verdicts;
    }

    /// <summary>Checks the snapshot from which the primary sends. Returns null if it has none.</summary>
    /// <param name="request">The request.</param>
    /// <param name="volumePath">The live volume, which repairs come from. Null if this node lacks it.</param>
    /// <param name="ct">Cancels the operation.</param>
    public Task<SnapshotVerdict?> VerifyPrimaryAsync(
        VolumeVerification request,
        string? volumePath,
        CancellationToken ct
    ) =>
        WithNewestAsync(
            () => NewestOf(request.Id),
            request.Repairs,
            finding =>
                finding.IsDamaged && request.Repairs
                    ? BlockingWork.RunAsync(() => RepairFromVolume(finding, volumePath, ct))
                    : Task.FromResult(finding.ToVerdict()),
            ct
        );

    /// <summary>Checks this node's replica against its checksums, and those against the primary's.</summary>
    /// <param name="request">The request.</param>
    /// <param name="fetchOf">Prepares to fetch a snapshot from the primary.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<SnapshotVerdict> VerifyReplicaAsync(
        VolumeVerification request,
        Func<string, SnapshotFetch> fetchOf,
        CancellationToken ct
    )
    {
        SnapshotVerdict? verdict = await WithNewestAsync(
            () => NewestOf(request.Id),
            request.Repairs,
            finding => CompareAndRepairAsync(finding, fetchOf(finding.Name), request.Repairs, ct),
            ct
        );
        return verdict ?? new SnapshotVerdict("", SnapshotCondition.Unverified, "the node has no replica yet");
    }

    /// <summary>Marks the damage in the newest replica, which the next replication round then repairs.</summary>
    public Task<SnapshotVerdict?> ScrubAsync(CancellationToken ct) =>
        WithNewestAsync(
            () => shelf.List().Select(static one => one.Name).LastOrDefault(VolumeSnapshotNames.IsCopy),
            marks: true,
            static finding => Task.FromResult(finding.ToVerdict()),
            ct
        );

    /// <summary>Makes a damaged snapshot usable as it is. Returns null if there is no such snapshot.</summary>
    public Task<SnapshotVerdict?> AcceptAsync(string name, DateTimeOffset now, CancellationToken ct) =>
        WithNewestAsync(() => name, marks: true, finding => BlockingWork.RunAsync(() => Accept(finding, now, ct)), ct);

    private string? NewestOf(VolumeId volume) =>
        shelf
            .List()
            .Select(static one => one.Name)
            .Where(name => !CopyStamp.Parse(volume, name).IsNone)
            .MaxBy(name => CopyStamp.Parse(volume, name));

    private async Task<SnapshotVerdict?> WithNewestAsync(
        Func<string?> findNewest,
        bool marks,
        Func<Finding, Task<SnapshotVerdict>> concludeAsync,
        CancellationToken ct
    )
    {
        Finding? first = await BlockingWork.RunAsync(() => Read(findNewest(), static all => all, marks: false, ct));
        await taking.WaitAsync(ct);
        try
        {
            await shelf.Fetching.WaitAsync(ct);
            try
            {
                Finding? finding = await BlockingWork.RunAsync(() =>
                    Read(findNewest(), files => Suspects(files, first), marks, ct)
                );
                return finding is null ? null : await concludeAsync(finding);
            }
            finally
            {
                shelf.Fetching.Release();
            }
        }
        finally
        {
            taking.Release();
        }
    }

    /// <summary>Returns the files that may have inherited the damage which the first read has found.</summary>
    private IEnumerable<TreeEntry> Suspects(IEnumerable<TreeEntry> files, Finding? first)
    {
        if (first?.Manifest is null)
        {
            return files;
        }

        HashSet<Guid> contents = [.. first.Damaged.Select(static file => file.Entry.Content)];
        HashSet<string> paths = [.. first.Damaged.Select(static file => file.Entry.Path)];
        return files.Where(file =>
            contents.Contains(file.Content) || paths.Contains(file.Path) || shelf.Health.IsDamaged(file.Content)
        );
    }

    /// <summary>Returns null if the snapshot does not exist.</summary>
    private Finding? Read(
        string? name,
        Func<IEnumerable<TreeEntry>, IEnumerable<TreeEntry>> select,
        bool marks,
        CancellationToken ct
    )
    {
        if (name is null)
        {
            return null;
        }

        try
        {
            using HeldSnapshot? held = shelf.Hold(name);
            if (held is null)
            {
                return null;
            }

            List<TreeEntry> files = [.. select(held.Manifest.Contents)];
            return new Finding(name, held.Manifest, marks ? check.Mark(files, ct) : check.Find(files, ct));
        }
        catch (InvalidDataException)
        {
            return new Finding(name, Manifest: null, Damaged: []);
        }
    }

    private SnapshotVerdict RepairFromVolume(Finding finding, string? volumePath, CancellationToken ct)
    {
        using HeldSnapshot? held = shelf.HoldAsBase(finding.Name);
        if (held is null || volumePath is null)
        {
            return new SnapshotVerdict(finding.Name, SnapshotCondition.Damaged, $"{finding.Detail}; {NextRound}");
        }

        using WorkDirectory work = pool.Begin();
        LocalRepair repair = new(shelf, pool, work.Path);
        List<DamagedFile> remaining = repair.FromVolume(finding.Name, held.Manifest, finding.Damaged, volumePath, ct);
        if (remaining.Count == 0)
        {
            return new SnapshotVerdict(finding.Name, SnapshotCondition.Repaired, finding.Detail);
        }

        string detail = $"{DamagedFile.Describe(remaining)}; {NextRound}";
        bool isSuspect = remaining.Exists(static file => file.MayAffectLiveFile);
        return new SnapshotVerdict(
            finding.Name,
            SnapshotCondition.Damaged,
            isSuspect ? $"{detail}; {Suspicion}" : detail
        );
    }

    private SnapshotVerdict Accept(Finding finding, DateTimeOffset now, CancellationToken ct)
    {
        using HeldSnapshot? held = shelf.HoldAsBase(finding.Name);
        if (held is null || !finding.IsDamaged)
        {
            return finding.ToVerdict();
        }

        using WorkDirectory work = pool.Begin();
        new LocalRepair(shelf, pool, work.Path).Accept(finding.Name, held.Manifest, finding.Damaged, now, ct);
        return new SnapshotVerdict(finding.Name, SnapshotCondition.Accepted, finding.Detail);
    }

    private static async Task<SnapshotVerdict> CompareAndRepairAsync(
        Finding finding,
        SnapshotFetch fetch,
        bool repairs,
        CancellationToken ct
    )
    {
        SnapshotVerdict verdict = finding.ToVerdict();
        try
        {
            if (finding is { IsDamaged: false, Manifest: { } own })
            {
                verdict = Compare(finding.Name, own, await fetch.ReadManifestAsync(own.Head.Id, ct));
            }

            if (verdict.Condition != SnapshotCondition.Damaged || !repairs)
            {
                return verdict;
            }

            await fetch.RunAsync(ct);
            string detail = fetch.Kept is { } kept
                ? $"{verdict.Detail}; its former data is in the snapshot {kept}"
                : verdict.Detail;
            return verdict with { Condition = SnapshotCondition.Repaired, Detail = detail };
        }
        catch (Exception e) when (e is RuntimeException or IOException or InvalidDataException)
        {
            if (verdict.Condition == SnapshotCondition.Damaged)
            {
                return verdict with { Detail = $"{verdict.Detail}; the repair failed: {e.Message}" };
            }

            string detail = $"no damage was found, but it was not compared with the primary: {e.Message}";
            return new SnapshotVerdict(finding.Name, SnapshotCondition.Unverified, detail);
        }
    }

    private static SnapshotVerdict Compare(string name, Manifest own, Manifest primary)
    {
        if (!own.HasChecksums || !primary.HasChecksums)
        {
            const string Detail = "no damage was found, but checksums are missing until both nodes are upgraded";
            return new SnapshotVerdict(name, SnapshotCondition.Unverified, Detail);
        }

        bool isEqual = ManifestFile.Encode(own).Span.SequenceEqual(ManifestFile.Encode(primary).Span);
        return isEqual
            ? new SnapshotVerdict(name, SnapshotCondition.Sound)
            : new SnapshotVerdict(name, SnapshotCondition.Damaged, "its manifest differs from the primary's");
    }

    /// <param name="Name">The snapshot.</param>
    /// <param name="Manifest">Null if it is damaged.</param>
    /// <param name="Damaged">The damaged files.</param>
    private sealed record Finding(string Name, Manifest? Manifest, List<DamagedFile> Damaged)
    {
        public bool IsDamaged => Manifest is null || Damaged.Count > 0;

        public string Detail => Manifest is null ? "its manifest is damaged" : DamagedFile.Describe(Damaged);

        public SnapshotVerdict ToVerdict()
        {
            if (IsDamaged)
            {
                return new SnapshotVerdict(Name, SnapshotCondition.Damaged, Detail);
            }

            return Manifest is { HasChecksums: true }
                ? new SnapshotVerdict(Name, SnapshotCondition.Sound)
                : new SnapshotVerdict(Name, SnapshotCondition.NoChecksums, "only the sizes of its files were checked");
        }
    }
}
