using System.Collections.Concurrent;
using Cluster.Containers.Images;
using Cluster.Containers.Volumes;
using Cluster.Model.Volumes;
using Cluster.Volumes.Checksums;
using Cluster.Volumes.Pool;
using Microsoft.Extensions.Logging;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Takes, copies and restores the snapshots of this node's volumes. The work blocks on the disk, so each operation has
/// a thread of its own. Operations that read or replace a live volume take turns; transfers run beside them.
/// </summary>
/// <param name="store">The node's volumes.</param>
/// <param name="pool">Holds the snapshots.</param>
/// <param name="freezer">Pauses containers.</param>
/// <param name="placeUsers">Finds the running containers that use a volume.</param>
/// <param name="time">Dates the snapshots.</param>
/// <param name="logger">Gets the durations, and failures of the pool.</param>
internal sealed partial class VolumeSnapshots(
    VolumeStore store, VolumePool pool, ContainerFreezer freezer, IPlaceUsers placeUsers, TimeProvider time, ILogger logger)
    : IVolumeFiles
{
    private const string Preparing = "moving-into-the-pool";

    private static readonly TimeSpan NoticeablePause = TimeSpan.FromMilliseconds(200);

    /// <summary>A volume without reflinks whose passes take longer is copied without a pause, and says so.</summary>
    private static readonly TimeSpan LongestPlainPause = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(500), IdleTime = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, VolumeState> _states = new(StringComparer.Ordinal);

    /// <summary>Null while this node is in no cluster.</summary>
    public ISnapshotSource? Source { get; set; }

    /// <summary>Whether a standalone container, running or not, has a volume, which then must not leave.</summary>
    public Func<string, bool> IsPinned { get; set; } = static _ => false;

    /// <summary>Returns this node's duties for volumes, or null while no manager has confirmed them.</summary>
    public Func<IReadOnlyList<VolumeAssignment>?> Assignments { get; set; } = static () => null;

    public string? Lack => pool.Lack;

    /// <summary>Must be called before containers start. The links of an unmounted pool make their tasks fail.</summary>
    public void Resume()
    {
        Try(freezer.ThawLeftovers);
        Try(pool.Attach);
        Try(pool.DeleteLeftWork);
        Try(store.DeleteSpares);
        Try(store.ReviewIdentities);
    }

    /// <summary>Mounts the pool, cleans it, and removes it when it has been empty for a while.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        if (!pool.HasImage && !Directory.Exists(pool.Root)) await pool.FirstUse.WaitAsync(ct);
        for (long since = time.GetTimestamp(); ;)
        {
            await Task.Delay(pool.HasImage ? WatchPeriod : 4 * WatchPeriod, time, ct);
            bool isDue = time.GetElapsedTime(since) > IdleTime;
            if (isDue) since = time.GetTimestamp();
            if (!Directory.Exists(pool.Root)) continue;
            try
            {
                pool.Attach();
                if (!isDue) continue;
                await RemoveViewsAsync(ct);
                foreach (string volume in Volumes()) StateOf(volume).Shelf.Collect();
                pool.Release();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or RuntimeException)
            {
                LogFailed(logger, e.Message);
                await Task.Delay(IdleTime, time, ct);
            }
        }
    }

    public Task<IReadOnlyList<VolumeSnapshot>> ListAsync(CancellationToken ct) =>
        GuardAsync<IReadOnlyList<VolumeSnapshot>>(
            "list the snapshots", () => Task.Run<IReadOnlyList<VolumeSnapshot>>(() =>
        {
            pool.Attach();
            return [.. Volumes().SelectMany(
                volume => StateOf(volume).Shelf.List().Select(one => Describe(volume, one.Name, one.Head)))];
        }, ct));

    /// <summary>Whether a volume has snapshots, which users have taken or copies and moves need.</summary>
    public bool HasAny(string volume) => VolumeStore.IsName(volume) && StateOf(volume).Shelf.List().Count > 0;

    /// <summary>Whether the managers copy or move a volume, so that only they may remove it.</summary>
    public bool IsCopied(string volume)
    {
        if (Source is null || !VolumeStore.IsName(volume)) return false;
        if (!StateOf(volume).Shelf.List().Any(static one => VolumeSnapshotNames.IsCopy(one.Name))) return false;

        // On a node that only keeps replicas, a volume of the same name is a leftover.
        return Assignments() is not { } assignments || assignments.Any(
            one => one.Name == volume && one.Duty is not (VolumeDuty.Follow or VolumeDuty.Answer or VolumeDuty.Drop));
    }

    public bool IsManaged(string volume, string snapshot)
    {
        if (Source is null || !VolumeSnapshotNames.IsCopy(snapshot)) return false;
        return Assignments() is not { } assignments
            || assignments.Any(one => one.Name == volume && !CopyStamp.Parse(one.Id, snapshot).IsNone);
    }

    public VolumeIdentity IdentityOf(string volume)
    {
        try
        {
            return store.IdentityOf(volume).Identity;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException($"cannot identify volume {volume}: {e.Message}", IsTemporary: true, e);
        }
    }

    public Task<IReadOnlyList<VolumeSnapshot>> TakeAsync(IReadOnlyList<SnapshotKey> group, CancellationToken ct) =>
        TakeAsync(group, ISharedPause.None, ct);

    public Task<IReadOnlyList<VolumeSnapshot>> TakeAsync(IReadOnlyList<SnapshotKey> group, ISharedPause shared, CancellationToken ct)
    {
        string[] volumes = [.. group.Select(static one => one.Volume)];
        return GuardAsync($"take a snapshot of {Describe(volumes)}", () =>
            InTurnsAsync(volumes, () => WithReserveAsync(group, () => TakeInTurnAsync(group, shared, ct), ct), ct));
    }

    public Task PrepareAsync(string volume, CancellationToken ct) => InTurnAsync(volume, "prepare", async state =>
    {
        using WorkDirectory work = await BlockingWork.RunAsync(pool.Begin);
        if (store.Has(volume) && (!pool.IsMounted || !pool.CanShare || store.IsLinked(volume))) return true;
        int uses = await RequireUnusedAsync(volume, ct);
        if (!store.Has(volume))
        {
            await ReplaceAsync(volume, uses, Labels.Empty, static _ => Task.CompletedTask, ct);
            return true;
        }

        state.Shelf.Remove(Preparing);
        try
        {
            await TakeInTurnAsync([new(volume, Preparing)], ISharedPause.None, ct);
            return await RestoreAsync(volume, Preparing, volume, uses, static same => same, ct);
        }
        finally
        {
            state.Shelf.Remove(Preparing);
        }
    }, ct);

    public Task RestoreAsync(string volume, string name, string? keepAs, CancellationToken ct) =>
        RestoreInPlaceAsync(volume, name, keepAs, saved => IdentityAfterRestore(volume, saved.Identity), ct);

    public Task RestoreReplicaAsync(
        string volume, string name, string? keepAs, VolumeIdentity assumed, long nextGeneration, CancellationToken ct) =>
        RestoreInPlaceAsync(volume, name, keepAs, saved =>
        {
            if (saved.IsNone) saved = assumed.IsNone ? StoredIdentity.New() : new StoredIdentity(assumed);
            return saved with { NextGeneration = Math.Max(saved.NextGeneration, nextGeneration) };
        }, ct);

    /// <summary>
    /// Returns the identity that a volume gets when a user replaces its content. An existing volume keeps its id. A new
    /// one takes that of the origin, if there is one. Either way, all earlier data of the id is outdated.
    /// </summary>
    /// <param name="volume">The volume that is replaced or created.</param>
    /// <param name="origin">The identity in the snapshot or backup, if that is of a volume with this name.</param>
    private StoredIdentity IdentityAfterRestore(string volume, VolumeIdentity origin)
    {
        long generation = VolumeIdentity.GenerationAt(time.GetUtcNow());
        StoredIdentity current = store.IdentityOf(volume);
        if (current.IsNone) return origin.IsNone ? StoredIdentity.New() : new StoredIdentity(origin.Next(generation));
        return current.Raise(origin.Id == current.Identity.Id ? origin.Next(generation).Generation : generation);
    }

    private Task<bool> RestoreInPlaceAsync(
        string volume, string name, string? keepAs, Func<StoredIdentity, StoredIdentity> identify, CancellationToken ct) =>
        InTurnForAsync(name, volume, "restore", async state =>
        {
            if (state.Shelf.Find(Checked(name)) is null) throw NoSnapshot(volume, name);
            int uses = await RequireUnusedAsync(volume, ct);
            return await KeepingAsync(volume, state, keepAs, () => RestoreAsync(volume, name, volume, uses, identify, ct), ct);
        }, ct);

    public Task RetireAsync(string volume, string? keepAs, CancellationToken ct) =>
        InTurnForAsync(keepAs, volume, "retire", async state =>
    {
        if (!store.Has(volume)) return true;
        int uses = await RequireUnusedAsync(volume, ct);
        RequireUnpinned();
        return await KeepingAsync(volume, state, keepAs, async () =>
        {
            IReadOnlyList<string> users = keepAs is null
                ? await store.RemoveAsync(volume, UsersAsync, ct)
                : await store.RetireAsync(volume, UsersAsync, ct);
            state.Known = [];
            return users.Count == 0 ? true : throw InUse(volume);
        }, ct);

        async Task<IReadOnlyList<string>> UsersAsync(string _)
        {
            RequireUnpinned();
            return store.UsesOf(volume) == uses ? await RunningAsync(volume, ct) : ["a new container"];
        }

        void RequireUnpinned()
        {
            if (keepAs is not null && IsPinned(volume))
                throw new RuntimeException(
                    $"a standalone container has volume {volume}: remove it with 'cluster rm'", IsTemporary: true);
        }
    }, ct);

    public Task RemoveAsync(string volume, string name, CancellationToken ct) =>
        GuardAsync($"remove snapshot {name} of volume {volume}", () => BlockingWork.RunAsync(() =>
        {
            pool.Attach();
            bool keepsSpares = VolumeSnapshotNames.IsCopy(name) && pool.CanShare && !pool.IsAlmostFull;
            StateOf(volume).Shelf.Remove(Checked(name), keepsSpares);
            return true;
        }));

    /// <summary>Takes the snapshots that do not exist yet. A failure leaves none of them.</summary>
    private async Task<IReadOnlyList<VolumeSnapshot>> TakeInTurnAsync(IReadOnlyList<SnapshotKey> group, ISharedPause shared, CancellationToken ct)
    {
        SnapshotKey[] missing = [.. group.Distinct().Where(one => StateOf(one.Volume).Shelf.Find(Checked(one.Name)) is null)];
        List<SnapshotDraft> drafts = [];
        List<VolumeSnapshot> taken = [];
        try
        {
            foreach ((string volume, string name) in missing)
            {
                drafts.Add(await OpenDraftAsync(volume, name, ct));
            }

            long since = time.GetTimestamp();
            (DateTimeOffset at, TimeSpan paused) = await CaptureAsync(drafts, shared, ct);
            foreach (((string volume, string name), SnapshotDraft draft) in missing.Zip(drafts))
            {
                Manifest manifest = await BlockingWork.RunAsync(() => draft.Commit(name, at, addsChecksums: !IsTransient(name), ct));
                taken.Add(Describe(volume, name, manifest.Head));
                StateOf(volume).Last = name;
                StateOf(volume).Known = draft.Member.Capture.Known;
                LogLevel level = paused > NoticeablePause ? LogLevel.Information : LogLevel.Debug;
                LogTaken(logger, level, name, volume, (long)time.GetElapsedTime(since).TotalMilliseconds, (long)paused.TotalMilliseconds);
            }
        }
        catch
        {
            taken.ForEach(one => Try(() => StateOf(one.Volume).Shelf.Remove(one.Name)));
            throw;
        }
        finally
        {
            drafts.ForEach(static draft => draft.Dispose());
        }

        return [.. group.Select(one => taken.Find(made => made.Volume == one.Volume && made.Name == one.Name) ?? Present(one))];

        VolumeSnapshot Present(SnapshotKey key) =>
            Describe(key.Volume, key.Name, StateOf(key.Volume).Shelf.Find(key.Name) ?? throw NoSnapshot(key.Volume, key.Name));
    }

    private async Task<SnapshotDraft> OpenDraftAsync(string volume, string name, CancellationToken ct)
    {
        string root = PathOf(volume);
        VolumeState state = StateOf(volume);
        Labels labels = store.IdentityOf(volume).AddTo(volume, store.SettingsOf(volume).Labels);
        HeldSnapshot? former = await HoldFormerAsync(volume, readsContent: IsTransient(name), ct);
        labels = IntactReplica.Inherit(labels, former?.Manifest, state.Shelf, time.GetUtcNow());
        return await BlockingWork.RunAsync(() => new SnapshotDraft(volume, root, state.Shelf, former, state.Known, pool, time) { Labels = labels });
    }

    /// <summary>Fails unless each volume could be read.</summary>
    private async Task<(DateTimeOffset At, TimeSpan Paused)> CaptureAsync(List<SnapshotDraft> drafts, ISharedPause shared, CancellationToken ct)
    {
        GroupMember[] members = [.. drafts.Select(static draft => draft.Member)];
        (DateTimeOffset At, TimeSpan Paused) result = await CaptureAsync(members, LongestPlainPause, shared, ct);
        if (members.Length > 1 && Array.Find(members, static member => member.Failure is not null) is { Failure: { } failure } failed)
        {
            throw new IOException($"volume {failed.Place}: {failure.Message}", failure.HResult);
        }

        Array.ForEach(members, static member => member.ThrowIfFailed());
        return result;
    }

    /// <summary>Reads trees at one instant, as <see cref="GroupCapture"/> describes. The caller has the turns of the volumes.</summary>
    public async Task<(DateTimeOffset At, TimeSpan Paused)> CaptureAsync(
        IReadOnlyList<GroupMember> members, TimeSpan longestPlainPass, ISharedPause shared, CancellationToken ct)
    {
        GroupCapture group = new(members, placeUsers, _reserve, shared, time, longestPlainPass);
        await group.RunAsync(ct);
        return (group.At, group.Paused);
    }

    private async Task<IReadOnlyList<string>> RunningAsync(string volume, CancellationToken ct) => (await placeUsers.FindAsync([volume], ct))[0];

    /// <summary>Restores a snapshot under another name, where it is another volume.</summary>
    private Task<bool> RestoreAsync(string volume, string name, string target, int uses, CancellationToken ct) =>
        RestoreAsync(volume, name, target, uses, saved => IdentityAfterRestore(target, target == volume ? saved.Identity : default), ct);

    private async Task<bool> RestoreAsync(
        string volume, string name, string target, int uses, Func<StoredIdentity, StoredIdentity> identify, CancellationToken ct)
    {
        SnapshotStore shelf = StateOf(volume).Shelf;
        using HeldSnapshot held = shelf.Hold(name) ?? throw NoSnapshot(volume, name);
        await RequireSoundAsync(volume, name, held, ct);
        Dictionary<ulong, KnownFile> known = [];
        await ReplaceAsync(
            target, uses, held.Manifest.Labels, identify(StoredIdentity.FromLabels(volume, held.Manifest.Labels)),
            tree => BlockingWork.RunAsync(() => known = TreeCheckout.Build(held.Manifest, shelf, tree, pool, ct)), ct);
        if (target == volume) (StateOf(volume).Last, StateOf(volume).Known) = (name, known);
        return true;
    }

    /// <summary>Replaces or creates a volume with content that has no identity, such as an archive.</summary>
    private Task ReplaceAsync(string volume, int uses, Labels labels, Func<string, Task> fillAsync, CancellationToken ct) =>
        ReplaceAsync(volume, uses, labels, IdentityAfterRestore(volume, origin: default), fillAsync, ct);

    /// <summary>Fills a new tree, in the pool if that is in use, and then gives it the volume's name and the identity.</summary>
    private async Task ReplaceAsync(
        string volume, int uses, Labels labels, StoredIdentity identity, Func<string, Task> fillAsync, CancellationToken ct)
    {
        using WorkDirectory? work = pool.IsMounted ? await BlockingWork.RunAsync(pool.Begin) : null;
        string spare = store.CreateSpare(work is null ? null : pool.Trees);
        try
        {
            pool.Quotas.Enroll(spare);
            await fillAsync(spare + "/");
            await BlockingWork.RunAsync(() =>
            {
                LimitSpare(volume, spare, labels);
                Interop.SyncFileSystem(spare);
                return true;
            });
            await store.ReplaceAsync(volume, spare, labels, identity, async () =>
            {
                if (await RequireUnusedAsync(volume, ct) != uses) throw InUse(volume);
                StateOf(volume).Swaps++;
            }, ct);
        }
        finally
        {
            await BlockingWork.RunAsync(() => Try(() => VolumeStore.DeleteTree(spare)));
        }
    }

    /// <returns>A number that changes when a container is created with the volume.</returns>
    private async Task<int> RequireUnusedAsync(string volume, CancellationToken ct)
    {
        store.RequireReachable(volume);
        if (store.Has(volume)) PathOf(volume);
        int uses = store.UsesOf(volume);
        return uses >= 0 && (await RunningAsync(volume, ct)).Count == 0 ? uses : throw InUse(volume);
    }

    public string PathOf(string volume)
    {
        if (!store.Has(volume))
            throw new RuntimeException(
                $"No such volume on this node: {volume}", IsTemporary: false) { IsMissing = true };
        return store.SettingsOf(volume).Storage is null
            ? store.PathOf(volume)
            : throw new RuntimeException(
                $"volume {volume} mounts a network share or another directory, so this node does not store its files",
                IsTemporary: false);
    }

    private IEnumerable<string> Volumes() => Directory.Exists(pool.Snapshots)
        ? Directory.GetDirectories(pool.Snapshots).Select(static path => Path.GetFileName(path))
            .Where(VolumeStore.IsName)
            .Order(StringComparer.Ordinal)
        : [];

    private VolumeState StateOf(string volume) =>
        _states.GetOrAdd(
            Checked(volume), name => new VolumeState(new SnapshotStore(Path.Combine(pool.Snapshots, name), time)));

    private Task<T> InTurnAsync<T>(
        string volume, string what, Func<VolumeState, Task<T>> workAsync, CancellationToken ct) =>
        GuardAsync($"{what} volume {volume}", () => InTurnsAsync([volume], () => workAsync(StateOf(volume)), ct));

    /// <summary>Takes the turns in the order of the names, so that two groups cannot wait for each other.</summary>
    public async Task<T> InTurnsAsync<T>(IEnumerable<string> volumes, Func<Task<T>> workAsync, CancellationToken ct)
    {
        List<SemaphoreSlim> taken = [];
        try
        {
            foreach (SemaphoreSlim turn in volumes.Distinct().Order(StringComparer.Ordinal).Select(volume => StateOf(volume).Turn))
            {
                await turn.WaitAsync(ct);
                taken.Add(turn);
            }

            await Task.Run(pool.Attach, ct);
            return await workAsync();
        }
        finally
        {
            taken.ForEach(static turn => turn.Release());
        }
    }

    private bool Try(Action work)
    {
        try
        {
            work();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogFailed(logger, e.Message);
            return false;
        }
    }

    public static async Task<T> GuardAsync<T>(string what, Func<Task<T>> workAsync)
    {
        try
        {
            return await workAsync();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException
            or FormatException or ImageFormatException)
        {
            throw new RuntimeException($"cannot {what}: {e.Message}", IsTemporary: e is IOException, e);
        }
    }

    public static string Checked(string name) => VolumeStore.IsName(name) ? name : throw new RuntimeException(
        $"'{name}' is not a valid name: letters, digits, '_', '.' and '-', the first a letter or digit",
        IsTemporary: false);

    private static string Describe(string[] volumes) => $"{(volumes.Length > 1 ? "volumes" : "volume")} {string.Join(", ", volumes)}";

    private VolumeSnapshot Describe(string volume, string name, ManifestHead head) => new(volume, name, head.TakenAt, head.SizeBytes)
    {
        IsConsistent = head.IsConsistent,
        IsDamaged = head.IsDamaged,
        Identity = StoredIdentity.FromLabels(volume, StateOf(volume).Shelf.LabelsOf(name)).Identity,
    };

    private static RuntimeException NoSnapshot(string volume, string name) =>
        new($"volume {volume} has no snapshot {name} on this node", IsTemporary: false) { IsMissing = true };

    private static RuntimeException InUse(string volume) =>
        new($"volume {volume} is in use: stop its containers first", IsTemporary: true);

    [LoggerMessage(
        Message = "snapshot {Snapshot} of volume {Volume} took {Milliseconds} ms, with a pause of {Paused} ms")]
    private static partial void LogTaken(
        ILogger logger, LogLevel level, string snapshot, string volume, long milliseconds, long paused);

    [LoggerMessage(LogLevel.Warning, "clusterd cannot maintain volume snapshots: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    private sealed record VolumeState(SnapshotStore Shelf)
    {
        public SemaphoreSlim Turn { get; } = new(1, 1);

        /// <summary>The snapshot that was last taken or restored, and the live files as they were then.</summary>
        public string? Last { get; set; }

        /// <summary>Grows just before the volume's content is replaced.</summary>
        public int Swaps { get; set; }

        public Dictionary<ulong, KnownFile> Known { get; set; } = [];
    }
}
