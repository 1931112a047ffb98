using System.Diagnostics;
using Cluster.Containers.Copies;
using Cluster.Containers.Images;
using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Volumes.Pool;

namespace Cluster.Volumes.Snapshots;

/// <summary>Gives users the files of volumes and snapshots: as archives, single paths and new volumes.</summary>
internal sealed partial class VolumeSnapshots
{
    private const string Temporary = "temporary-view";

    private static readonly TimeSpan ViewGrace = TimeSpan.FromMinutes(2);

    private static readonly string[] TarOptions =
        ["--file=-", "--numeric-owner", "--xattrs", "--xattrs-include=*", "--xattrs-exclude=trusted.SGI_ACL_*",
            "--xattrs-exclude=security.selinux"];

    public Task RestoreAsNewAsync(string volume, string snapshot, string newVolume, CancellationToken ct) =>
        InTurnAsync(newVolume, "create", async _ => store.Has(newVolume)
            ? throw new RuntimeException($"volume {newVolume} already exists on this node", IsTemporary: false)
            : await RestoreAsync(volume, Checked(snapshot), newVolume, await RequireUnusedAsync(newVolume, ct), ct),
            ct);

    /// <summary>
    /// The snapshots in between build on no others, so nothing has to be read for checksums. They are in a work directory, so
    /// not even a crash leaves them with the volumes.
    /// </summary>
    public Task CloneAsync(IReadOnlyList<(string Volume, string NewVolume)> group, Labels labels, ISharedPause shared, CancellationToken ct)
    {
        string[] volumes = [.. group.Select(static one => one.Volume)];
        return GuardAsync($"clone {Describe(volumes)}", async () =>
        {
            using WorkDirectory work = await BlockingWork.RunAsync(pool.Begin);
            SnapshotStore[] shelves = [.. volumes.Select((_, index) => new SnapshotStore(Path.Combine(work.Path, $"{index}"), time))];
            Manifest[] manifests = await InTurnsAsync(volumes, () => CaptureAsync(volumes, shelves, shared, ct), ct);
            foreach (((_, string newVolume), Manifest manifest, SnapshotStore shelf) in group.Zip(manifests, shelves))
            {
                await InTurnAsync(newVolume, "create", _ => CreateCloneAsync(newVolume, manifest, shelf, labels, ct), ct);
            }

            return true;
        });
    }

    public Task SaveAsync(string volume, string? snapshot, Stream archive, CancellationToken ct) =>
        GuardAsync($"save volume {volume}", async () =>
        {
            if (snapshot is not null) await RequireSoundAsync(volume, snapshot, "/", ct);
            string stored = store.StoredNameOf(Checked(volume));
            bool isLive = snapshot is null && (await RunningAsync(stored, ct)).Count == 0;
            if (snapshot is null && !isLive && stored != volume)
                throw new RuntimeException(
                    $"volume {volume} is anonymous and in use: stop its task first, or use 'cluster volume cp'", IsTemporary: false);
            return await WithTreeAsync(volume, snapshot, isLive, tree => RunTarAsync(
                ["--create", "--format=posix", "--sparse", "--one-file-system", $"--directory={tree}", .. TarOptions,
                    "."],
                tar => tar.StandardOutput.BaseStream.CopyToAsync(archive, ct), ct), ct);
        });

    /// <summary>GNU tar creates links that lead outside only at the end, so nothing is written through them.</summary>
    public Task LoadAsync(string volume, Stream archive, CancellationToken ct) =>
        InTurnAsync(volume, "load", async state =>
    {
        if (store.Has(volume) && !VolumeStore.IsEmpty(PathOf(volume)))
            throw new RuntimeException(
                $"volume {volume} is not empty: load the archive into a new volume", IsTemporary: false);
        await ReplaceAsync(volume, await RequireUnusedAsync(volume, ct), Labels.Empty, tree => ExtractAsync(archive, tree, ct), ct);
        state.Known = [];
        return true;
    }, ct);

    public Agent.Import.ISyncTargets SyncTargets => new Import.SyncTargets(this, store, pool, time);

    /// <summary>
    /// Runs work that writes into an unused volume, which is created if necessary. New containers wait meanwhile. The
    /// work gets the result of <see cref="VolumeStore.UsesOf"/>.
    /// </summary>
    public Task<T> OverwriteAsync<T>(string volume, Labels labels, Func<int, Task<T>> workAsync, CancellationToken ct) =>
        InTurnAsync(volume, "write to", async _ =>
        {
            using IDisposable closed = Close(volume);
            int uses = await RequireUnusedAsync(volume, ct);
            if (!store.Has(volume))
            {
                await ReplaceAsync(volume, uses, labels, static _ => Task.CompletedTask, ct);
            }

            return await workAsync(uses);
        }, ct);

    public Task UseAsync(string volume, string? snapshot, Func<IContainerFiles, Task> work, CancellationToken ct) =>
        GuardAsync(
            $"access the files of volume {volume}", () => WithTreeAsync(volume, snapshot, snapshot is null, async tree =>
        {
            using ContainerFiles files = new(Interop.OpenDirectoryPath(tree), null, [], "the volume");
            await work(files);
        }, ct));

    /// <summary>Takes a snapshot for a container that is being created, and returns what to mount.</summary>
    public Task<SnapshotView> ViewAsync(string volume, TaskId container, CancellationToken ct) =>
        GuardAsync($"read volume {volume}", async () =>
    {
        using HeldSnapshot source = await HoldAsync(volume, null, ct);
        using WorkDirectory work = await BlockingWork.RunAsync(pool.Begin);
        string view = Path.Combine(pool.Views, $"{container}-{volume}");
        await BuildAsync(volume, source, work, ct);
        await File.WriteAllLinesAsync(Path.Combine(work.Path, "tags"), TagsOf(volume, source.Manifest).Format(), ct);
        FileTrees.Delete(view);
        Directory.SetLastWriteTimeUtc(work.Path, time.GetUtcNow().UtcDateTime);
        Interop.Rename(work.Path, view);
        return new SnapshotView(Path.Combine(view, "tree"), Path.Combine(view, "tags"));
    });

    /// <summary>
    /// Deletes the views of containers that have ended. A view's container may take a while to start.
    /// </summary>
    private async Task RemoveViewsAsync(CancellationToken ct)
    {
        foreach (DirectoryInfo view in Directory.Exists(pool.Views)
            ? new DirectoryInfo(pool.Views).GetDirectories()
            : [])
        {
            if (view.Name.Split('-', 2) is not [var container, var volume]
                || time.GetUtcNow() - view.LastWriteTimeUtc < ViewGrace) continue;
            if ((await RunningAsync(volume, ct)).Any(file => file.Contains(container, StringComparison.Ordinal)))
                continue;

            // A container that starts late must find nothing, rather than a part.
            using WorkDirectory work = pool.Begin();
            Interop.Rename(view.FullName, Path.Combine(work.Path, view.Name));
        }
    }

    /// <summary>Takes consistent snapshots without checksums, each into an empty store.</summary>
    private async Task<Manifest[]> CaptureAsync(string[] volumes, SnapshotStore[] shelves, ISharedPause shared, CancellationToken ct)
    {
        List<SnapshotDraft> drafts = [];
        try
        {
            foreach ((string volume, SnapshotStore shelf) in volumes.Zip(shelves))
            {
                drafts.Add(new(volume, PathOf(volume), shelf, former: null, new Dictionary<ulong, KnownFile>(), pool, time)
                {
                    Labels = store.SettingsOf(volume).Labels,
                });
            }

            (DateTimeOffset at, _) = await CaptureAsync(drafts, shared, ct);
            return drafts.Find(static draft => !draft.Member.IsConsistent) is { } busy
                ? throw new RuntimeException(DescribeBusy(busy.Member.Place), IsTemporary: false)
                : await BlockingWork.RunAsync(() => drafts.Select(draft => draft.Commit(Temporary, at, addsChecksums: false, ct)).ToArray());
        }
        finally
        {
            drafts.ForEach(static draft => draft.Dispose());
        }
    }

    private async Task<bool> CreateCloneAsync(string volume, Manifest manifest, SnapshotStore shelf, Labels labels, CancellationToken ct)
    {
        if (store.Has(volume)) throw new RuntimeException($"volume {volume} already exists on this node", IsTemporary: false);
        await ReplaceAsync(
            volume, await RequireUnusedAsync(volume, ct), Model.Clones.CloneNames.Relabel(manifest.Labels, labels),
            tree => BlockingWork.RunAsync(() => TreeCheckout.Build(manifest, shelf, tree, ct)), ct);
        return true;
    }

    private async Task<bool> WithTreeAsync(
        string volume, string? snapshot, bool isLive, Func<string, Task> work, CancellationToken ct)
    {
        if (isLive)
        {
            string stored = store.StoredNameOf(Checked(volume));
            using IDisposable held = store.Hold([stored]);
            await work(PathOf(stored));
            return true;
        }

        using HeldSnapshot source = await HoldAsync(volume, snapshot, ct);
        using WorkDirectory directory = await BlockingWork.RunAsync(pool.Begin);
        await work(await BuildAsync(volume, source, directory, ct));
        return true;
    }

    private Task<string> BuildAsync(string volume, HeldSnapshot source, WorkDirectory work, CancellationToken ct) =>
        BlockingWork.RunAsync(() =>
    {
        string tree = Directory.CreateDirectory(Path.Combine(work.Path, "tree")).FullName;
        TreeCheckout.Build(source.Manifest, StateOf(volume).Shelf, tree, ct);
        return tree;
    });

    /// <summary>Without a name, takes a snapshot that exists only while it is held.</summary>
    private Task<HeldSnapshot> HoldAsync(string volume, string? snapshot, CancellationToken ct) =>
        InTurnAsync(volume, "read", async state =>
        {
            if (snapshot is not null) return state.Shelf.Hold(Checked(snapshot)) ?? throw NoSnapshot(volume, snapshot);
            (string? last, Dictionary<ulong, KnownFile> known) = (state.Last, state.Known);
            state.Shelf.Remove(Temporary);
            try
            {
                return (await TakeInTurnAsync([new(volume, Temporary)], ISharedPause.None, ct))[0].IsConsistent
                    ? state.Shelf.Hold(Temporary) ?? throw NoSnapshot(volume, Temporary)
                    : throw new RuntimeException(DescribeBusy(volume), IsTemporary: false);
            }
            finally
            {
                state.Shelf.Remove(Temporary);
                (state.Last, state.Known) = (last, known);
            }
        }, ct);

    private static async Task ExtractAsync(Stream archive, string tree, CancellationToken ct)
    {
        long zerosAtEnd = 0;
        await RunTarAsync(
            ["--extract", "--same-permissions", "--ignore-zeros", $"--directory={tree}", .. TarOptions],
            async tar =>
            {
                await using Stream plain = await OciArchive.DecompressAsync(archive, ct);
                byte[] buffer = new byte[256 << 10];
                int read = await plain.ReadAsync(buffer, ct);
                if (read == 0) throw new InvalidDataException("the archive is empty");
                while (read > 0 && await TryWriteAsync(tar.StandardInput.BaseStream, buffer.AsMemory(0, read), ct))
                {
                    int last = buffer.AsSpan(0, read).LastIndexOfAnyExcept((byte)0);
                    zerosAtEnd = last < 0 ? zerosAtEnd + read : read - 1 - last;
                    read = await plain.ReadAsync(buffer, ct);
                }

                await tar.StandardInput.BaseStream.DisposeAsync();
            }, ct);

        // tar does not notice an archive that was cut between two files.
        if (zerosAtEnd < BlockBytes) throw new InvalidDataException("the archive is incomplete: it lacks its end marker");
    }

    /// <summary>Returns false if tar has ended, which then says why.</summary>
    private static async Task<bool> TryWriteAsync(Stream input, ReadOnlyMemory<byte> bytes, CancellationToken ct)
    {
        try
        {
            await input.WriteAsync(bytes, ct);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task RunTarAsync(string[] arguments, Func<Process, Task> pumpAsync, CancellationToken ct)
    {
        using Process tar = Process.Start(new ProcessStartInfo("tar", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        })!;
        try
        {
            Task<string> errors = tar.StandardError.ReadToEndAsync(ct);
            await pumpAsync(tar);
            await tar.WaitForExitAsync(ct);
            if (tar.ExitCode != 0) throw new InvalidDataException((await errors).Split('\n')[0]);
        }
        finally
        {
            if (!tar.HasExited) tar.Kill();
            await tar.WaitForExitAsync(CancellationToken.None);
        }
    }
}
