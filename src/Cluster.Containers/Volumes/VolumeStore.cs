using System.Collections.Concurrent;
using System.Globalization;
using Cluster.Agent.Volumes;
using Cluster.Containers.Files;
using Cluster.Containers.Mounts;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Volumes;

/// <summary>
/// Stores local volumes as directories under the state directory. Image content is copied next to a volume and moved in
/// once it is complete. A task's anonymous volumes are named after the task, with names that users cannot choose;
/// <see cref="TaskVolumes"/> decides what becomes of them.
/// </summary>
/// <param name="directory">The directory that holds the volumes.</param>
internal sealed partial class VolumeStore(string directory) : IDisposable
{
    private const string AnonymousPrefix = ".anonymous-", UnfinishedPrefix = ".new-", RemovedPrefix = ".removed-";

    /// <summary>
    /// The prefix of a directory next to an empty volume that holds the image content still to be moved in.
    /// </summary>
    private const string ComingPrefix = ".coming-";

    /// <summary>
    /// The prefix with which earlier versions marked a volume that other containers still used after its own was
    /// removed.
    /// </summary>
    private const string LeftPrefix = ".left-";

    private const int MaxNameLength = 128;

    private readonly VolumeNotes _notes = new(directory);
    private readonly VolumeIdentities _identities = new(directory, new VolumeNotes(directory).ReadIdentity);
    private readonly VolumeTombstones _tombstones = new(directory);
    private readonly SemaphoreSlim _making = new(1, 1);

    /// <summary>One lock per external directory, since any of them may be on an unresponsive server.</summary>
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _filling = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _held = new(StringComparer.Ordinal);

    public static string Anonymous(TaskId taskId, int index) => string.Create(CultureInfo.InvariantCulture, $"{AnonymousPrefix}{taskId}-{index}");

    public static string AnonymousPrefixOf(TaskId taskId) => $"{AnonymousPrefix}{taskId}-";

    public static bool IsName(string name) =>
        name.Length is > 0 and <= MaxNameLength && char.IsAsciiLetterOrDigit(name[0])
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-');

    /// <summary>
    /// Returns the volume's directory. While it is empty, it is filled with the image's content at the target, unless
    /// copying is disabled. A volume whose data the task expects is never created.
    /// </summary>
    public async Task<string> EnsureAsync(VolumeUse volume, OverlayMount overlay, string mountPoint, CancellationToken ct)
    {
        string path = Path.Combine(directory, volume.Name);
        if (volume.Expected is { } expected) RequireExpected(expected);
        if (_identities.BeginUse(volume.Name, volume.Expected?.PendingGeneration ?? 0)) Changed?.Invoke();
        if (IsReady(volume) && !_notes.IsOutdated(volume)) return path;
        await _making.WaitAsync(ct);
        try
        {
            PrivateDirectory.Ensure(directory); // a volume may hold programs with setuid bits, and files that its container alone may read
            if (_notes.IsOutdated(volume))
            {
                VolumeSettings known = SettingsOf(volume.Name);
                _notes.Write(volume.Name, known with { Labels = Model.Import.ImportSource.Keep(known.Labels, volume.Labels) });
            }

            if (!IsReady(volume)) await MakeReadyAsync(volume, overlay, mountPoint, ct);
            return path;
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>
    /// Checks that the volume is the data that a task expects. The caller holds the volume, and this waits for a removal
    /// or replacement that began earlier, so the result stays true.
    /// </summary>
    /// <exception cref="RuntimeException">The data is missing, older or different. It may still appear.</exception>
    public async Task VerifyAsync(ExpectedVolume expected, CancellationToken ct)
    {
        await _making.WaitAsync(ct);
        try
        {
            RequireExpected(expected);
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>
    /// Returns none if the node lacks the volume. A volume without an identity, as from an older release, gets one now.
    /// </summary>
    /// <exception cref="IOException">The identity cannot be read or stored.</exception>
    public StoredIdentity IdentityOf(string name) => IsName(name) ? _identities.Of(name) : default;

    /// <summary>The volumes that users have recently removed, the newest first.</summary>
    public IReadOnlyList<HeldVolume> Tombstones() => _tombstones.List();

    /// <summary>Must be called at startup: it finds out which volumes were lost or copied meanwhile.</summary>
    public void ReviewIdentities() => _identities.ReviewAll();

    private void RequireExpected(ExpectedVolume expected)
    {
        StoredIdentity stored = IdentityOf(expected.Name);
        if (VolumeProblems.Find(expected, stored.IsNone ? null : stored.Identity) is { } problem)
            throw new RuntimeException(problem, IsTemporary: true);
        RequireReachable(expected.Name);
    }

    /// <summary>Refuses a volume whose link leads into a pool that is unavailable, because its data may still be there.</summary>
    public void RequireReachable(string name)
    {
        if (Has(name) || !IsLinked(name) || IsLostLink(PathOf(name))) return;
        throw new RuntimeException(
            $"volume {name} is in the volume pool, which is not mounted or has failed: see clusterd's log. "
                + $"If the pool is lost for good, delete the link {PathOf(name)}",
            IsTemporary: true);
    }

    /// <summary>Frees the name of a volume that does not exist, for a new one.</summary>
    private void MakeWayFor(string name)
    {
        RequireReachable(name);
        if (StoredNameOf(name) != name)
            throw new RuntimeException(
                $"volume {name} belongs to a task: copy its files with 'cluster volume cp' or 'cluster volume save'",
                IsTemporary: false);
        _identities.NoteAbsence(name);
        if (IsLostLink(PathOf(name))) File.Delete(PathOf(name));
    }

    private bool IsReady(VolumeUse volume) => Has(volume.Name) && !Has(ComingPrefix + volume.Name)
        && !(volume.IsFilledAgain && IsEmpty(Path.Combine(directory, volume.Name)));

    /// <summary>
    /// Can be repeated after a failure at any point: the image's files are copied next to the volume, and moved in once
    /// complete.
    /// </summary>
    private async Task MakeReadyAsync(VolumeUse volume, OverlayMount overlay, string mountPoint, CancellationToken ct)
    {
        string name = volume.Name, path = Path.Combine(directory, name);
        string unfinished = Path.Combine(directory, UnfinishedPrefix + name), coming = Path.Combine(directory, ComingPrefix + name);
        if (!Directory.Exists(coming))
        {
            FileTrees.Delete(unfinished);
            if (volume.Seed is { } seed) await Task.Run(() => FileTrees.Copy(seed, unfinished), ct);
            else if (volume.Copies) await ImageContent.CopyAsync(overlay, mountPoint, volume.Target, unfinished, "volume " + name);

            // The rename marks the copy as complete, and that must also hold after a power failure.
            if (Directory.Exists(unfinished) && !IsEmpty(unfinished)) await Task.Run(() => Interop.SyncFileSystem(unfinished), ct);
            if (!Directory.Exists(path))
            {
                if (volume.Expected is { } expected) RequireExpected(expected);
                MakeWayFor(name);
                Directory.CreateDirectory(unfinished);
                if (IsName(name)) _notes.Write(name, new VolumeSettings(volume.Labels, null));
                Directory.Move(unfinished, path);
                if (IsName(name)) Changed?.Invoke();
                return;
            }

            if (!Directory.Exists(unfinished)) return; // the image has nothing there
            if (!IsEmpty(path))
            {
                FileTrees.Delete(unfinished); // another container has filled it meanwhile
                return;
            }

            Directory.Move(unfinished, coming);
        }

        await Task.Run(() => Receive(coming, path), ct);
    }

    /// <summary>
    /// Other containers may use the volume, so it stays the same directory and keeps what they have written meanwhile.
    /// The final copy of the emptied directory transfers its owner and mode.
    /// </summary>
    private static void Receive(string coming, string path)
    {
        FileTrees.MoveContent(coming, path);
        if (IsEmpty(coming)) FileTrees.Copy(coming, path);
        FileTrees.Delete(coming);
    }

    /// <summary>Raised when a named volume is created, replaced or removed, or its generation is raised.</summary>
    public event Action? Changed;

    /// <summary>Returns the named volumes, sorted by name.</summary>
    public IEnumerable<DirectoryInfo> Named() => !Directory.Exists(directory) ? []
        : new DirectoryInfo(directory).EnumerateDirectories().Where(volume => IsName(volume.Name))
            .OrderBy(volume => volume.Name, StringComparer.Ordinal);

    /// <summary>Returns the anonymous volumes of tasks.</summary>
    public IEnumerable<DirectoryInfo> OfTasks() => !Directory.Exists(directory) ? []
        : new DirectoryInfo(directory).EnumerateDirectories(AnonymousPrefix + "*").OrderBy(volume => volume.Name, StringComparer.Ordinal);

    /// <summary>Returns the directory name of a volume, which differs from what users see while a task owns it.</summary>
    public string StoredNameOf(string name) => !AnonymousVolume.IsGenerated(name) || Has(name) ? name
        : OfTasks().FirstOrDefault(volume => AnonymousVolume.NameOf(volume.Name) == name)?.Name ?? name;

    /// <summary>
    /// Returns the volumes that services can use, sorted by name, and whether each is backed by external storage.
    /// Anonymous volumes are left out, since no task depends on them. An unreadable settings file is reported only when
    /// the volume is mounted. Links into a pool that is not mounted count, so that services keep waiting for this node.
    /// </summary>
    public IEnumerable<(string Name, bool IsElsewhere)> OfServices()
    {
        if (!Directory.Exists(directory)) yield break;
        foreach (FileSystemInfo volume in new DirectoryInfo(directory).EnumerateFileSystemInfos()
            .Where(entry => IsName(entry.Name) && (entry is DirectoryInfo || IsLinked(entry.Name)))
            .OrderBy(static entry => entry.Name, StringComparer.Ordinal))
        {
            VolumeSettings settings = VolumeSettings.None;
            try
            {
                settings = _notes.Read(volume.Name);
            }
            catch (RuntimeException)
            {
                // The volume exists anyway.
            }

            if (!AnonymousVolume.Is(settings.Labels)) yield return (volume.Name, settings.Storage is not null);
        }
    }

    public bool Has(string name) => Directory.Exists(Path.Combine(directory, name));

    /// <summary>Returns the settings that a volume was created with.</summary>
    public VolumeSettings SettingsOf(string name) => Has(name) ? _notes.Read(name) : VolumeSettings.None;

    /// <summary>
    /// Fills an external directory on the node with the image's content and owner at the target, if the directory is
    /// empty.
    /// </summary>
    public async Task FillAsync(string path, string target, OverlayMount overlay, string mountPoint, CancellationToken ct)
    {
        SemaphoreSlim filling = _filling.GetOrAdd(path, static _ => new SemaphoreSlim(1, 1));
        await filling.WaitAsync(ct);
        try
        {
            if (IsEmpty(path)) await ImageContent.CopyAsync(overlay, mountPoint, target, path, path);
        }
        finally
        {
            filling.Release();
        }
    }

    public static bool IsEmpty(string path) => Directory.Exists(path) && !Directory.EnumerateFileSystemEntries(path).Any();

    /// <summary>Creates an empty volume, unless it exists.</summary>
    public async Task CreateAsync(string name, VolumeSettings settings, CancellationToken ct)
    {
        string path = Path.Combine(directory, name);
        await _making.WaitAsync(ct);
        try
        {
            if (Directory.Exists(path))
            {
                if (settings == VolumeSettings.None || settings == SettingsOf(name)) return;
                throw new RuntimeException($"volume {name} already exists with other labels or options: remove it first", IsTemporary: false);
            }

            PrivateDirectory.Ensure(directory);
            MakeWayFor(name);
            _notes.Write(name, settings);
            Directory.CreateDirectory(path);
            Changed?.Invoke();
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>Changes the labels of a volume, if it exists.</summary>
    public async Task RelabelAsync(string name, Func<Labels, Labels> change, CancellationToken ct)
    {
        await _making.WaitAsync(ct);
        try
        {
            VolumeSettings settings = SettingsOf(name);
            if (Has(name)) _notes.Write(name, settings with { Labels = change(settings.Labels) });
        }
        catch (IOException e)
        {
            throw new RuntimeException($"the settings of volume {name} cannot be stored: {e.Message}", IsTemporary: true, e);
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>Prevents the removal of volumes until the container that uses them has been created.</summary>
    public IDisposable Hold(IEnumerable<string> names)
    {
        string[] held = [.. names];
        lock (_held)
            foreach (string name in held)
            {
                _held[name] = _held.GetValueOrDefault(name) + 1;
                if (IsName(name)) _uses[name] = _uses.GetValueOrDefault(name) + 1;
            }

        return new Release(() =>
        {
            lock (_held)
                foreach (string name in held)
                    if (--_held[name] == 0) _held.Remove(name);
        });
    }

    /// <summary>
    /// Removes a volume because a user wants that, and leaves a tombstone. It disappears at once, and its contents are
    /// deleted soon after.
    /// </summary>
    /// <param name="name">The name of an existing volume.</param>
    /// <param name="usersAsync">Returns the containers that use the directory.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <returns>The containers that use the volume; if there are any, it is not removed.</returns>
    public Task<IReadOnlyList<string>> RemoveAsync(string name, Func<string, Task<IReadOnlyList<string>>> usersAsync, CancellationToken ct) =>
        RemoveAsync(name, usersAsync, leavesTombstone: true, ct);

    /// <summary>Removes a volume whose data lives on in a snapshot, so it leaves no tombstone.</summary>
    public Task<IReadOnlyList<string>> RetireAsync(string name, Func<string, Task<IReadOnlyList<string>>> usersAsync, CancellationToken ct) =>
        RemoveAsync(name, usersAsync, leavesTombstone: false, ct);

    private async Task<IReadOnlyList<string>> RemoveAsync(
        string name, Func<string, Task<IReadOnlyList<string>>> usersAsync, bool leavesTombstone, CancellationToken ct)
    {
        string path = Path.Combine(directory, name);
        await _making.WaitAsync(ct);
        try
        {
            bool isHeld;
            lock (_held) isHeld = _held.ContainsKey(name);
            IReadOnlyList<string> users = isHeld ? ["a container that is being created"] : await usersAsync(path);
            if (users.Count > 0) return users;
            string removed = Enumerable.Range(0, int.MaxValue).Select(i => Path.Combine(directory, $"{RemovedPrefix}{i}-{name}"))
                .First(free => !Path.Exists(free));
            foreach (string prefix in new[] { UnfinishedPrefix, ComingPrefix }) FileTrees.Delete(Path.Combine(directory, prefix + name));
            VolumeIdentity identity = leavesTombstone ? FindReportedIdentity(name) : default;
            _identities.Remove(name, () =>
            {
                Interop.Rename(path, removed);
                Interop.Sync(directory); // a half deleted volume must not come back after a power failure
            });
            _notes.Remove(name);
            lock (_held) _uses.Remove(name);
            bool isRecorded = identity.IsNone || _tombstones.TryAdd(name, identity);
            if (IsName(name)) Changed?.Invoke();
            await Task.Run(() => DeleteRemoved(removed), CancellationToken.None);

            // A full disk has room now.
            if (!isRecorded && _tombstones.TryAdd(name, identity)) Changed?.Invoke();
            return [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException($"volume {name} cannot be removed, or not all of it: {e.Message}", IsTemporary: false, e);
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>Returns none for a volume that the managers do not know by its identity.</summary>
    private VolumeIdentity FindReportedIdentity(string name)
    {
        try
        {
            VolumeSettings settings = SettingsOf(name);
            return AnonymousVolume.Is(settings.Labels) || settings.Storage is not null ? default : IdentityOf(name).Identity;
        }
        catch (Exception e) when (e is IOException or RuntimeException)
        {
            return default; // a removal must work on a full or damaged disk
        }
    }

    /// <summary>Also deletes, where possible, what a crash left of other removed volumes.</summary>
    private void DeleteRemoved(string removed)
    {
        foreach (string other in Directory.GetFileSystemEntries(directory, RemovedPrefix + "*").Where(other => other != removed))
        {
            try
            {
                DeleteTree(other);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The caller that removed that volume has already received the error.
            }
        }

        DeleteTree(removed);
    }

    /// <summary>Renames a volume that is named after its task, so that it outlives the task.</summary>
    /// <returns>The new name, even if the volume has not been created yet.</returns>
    public async Task<string> KeepAsync(string anonymous, CancellationToken ct)
    {
        if (!Has(anonymous)) return AnonymousVolume.NameOf(anonymous);
        await _making.WaitAsync(ct);
        try
        {
            return Keep(anonymous);
        }
        finally
        {
            _making.Release();
        }
    }

    public async Task KeepAnonymousAsync(TaskId taskId, CancellationToken ct)
    {
        foreach (DirectoryInfo volume in OfTasks().Where(volume => IsOf(taskId, volume.Name)).ToList()) await KeepAsync(volume.Name, ct);
    }

    /// <summary>
    /// Renames the volumes that earlier versions left to other containers. Must be called before any other use of the
    /// store.
    /// </summary>
    public void KeepLeft()
    {
        foreach (string mark in Directory.GetFiles(directory, LeftPrefix + "*"))
        {
            Keep(Path.GetFileName(mark)[LeftPrefix.Length..]);
            File.Delete(mark);
        }
    }

    private string Keep(string anonymous)
    {
        string name = AnonymousVolume.NameOf(anonymous);
        if (!Has(anonymous) || Has(name)) return name;
        _notes.Write(name, new VolumeSettings(AnonymousVolume.Labels, null));
        Directory.Move(Path.Combine(directory, anonymous), Path.Combine(directory, name));
        return name;
    }

    public void RemoveAnonymous(TaskId taskId)
    {
        if (!Directory.Exists(directory)) return;
        foreach (string path in Directory.GetDirectories(directory, $"*{AnonymousPrefix}*"))
        {
            string name = Path.GetFileName(path);
            if (IsOf(taskId, name) || (name.StartsWith(UnfinishedPrefix, StringComparison.Ordinal) && IsOf(taskId, name[UnfinishedPrefix.Length..])))
                FileTrees.Delete(path);
        }
    }

    /// <summary>The tasks that have anonymous volumes.</summary>
    public IEnumerable<string> AnonymousOwners()
    {
        if (!Directory.Exists(directory)) yield break;
        foreach (string path in Directory.EnumerateDirectories(directory))
        {
            string name = Path.GetFileName(path);
            if (name.StartsWith(UnfinishedPrefix, StringComparison.Ordinal)) name = name[UnfinishedPrefix.Length..];
            int end = name.LastIndexOf('-');
            if (name.StartsWith(AnonymousPrefix, StringComparison.Ordinal) && end > AnonymousPrefix.Length)
                yield return name[AnonymousPrefix.Length..end];
        }
    }

    private static bool IsOf(TaskId taskId, string name) => name.StartsWith(AnonymousPrefixOf(taskId), StringComparison.Ordinal);

    public void Dispose() => _making.Dispose();

    private sealed class Release(Action release) : IDisposable
    {
        public void Dispose() => release();
    }
}
