using System.Collections.Concurrent;
using Cluster.Containers.Mounts;
using Cluster.Volumes.Checksums;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Stores the snapshots of one volume: a manifest for each, and the content files, which snapshots share. A snapshot
/// exists once its manifest has its name, and all its content is durable before that. Thread-safe.
/// </summary>
internal sealed class SnapshotStore(string directory, TimeProvider time)
{
    /// <summary>Beyond this number of files, one sync of the file system is faster than one for each.</summary>
    private const int MostSingleSyncs = 64;

    private readonly string _contents = Path.Combine(directory, ".contents");
    private readonly SpareContents _spares = new(Path.Combine(directory, ".spares"), time);
    private readonly Lock _lock = new();
    private readonly List<Manifest> _held = [];
    private readonly ConcurrentDictionary<string, bool> _unreadable = new(StringComparer.Ordinal);

    /// <summary>Whether each snapshot had damaged content at a <see cref="ContentHealth.DamageVersion"/>.</summary>
    private readonly ConcurrentDictionary<Guid, (long Version, bool IsDamaged)> _damage = [];
    private bool _hasGarbage = true;

    public ContentHealth Health { get; } = new();

    /// <summary>Is held while a snapshot arrives, so that no check marks its base meanwhile.</summary>
    public SemaphoreSlim Fetching { get; } = new(1, 1);

    /// <summary>Oldest first. Includes damaged snapshots, so that they can be replaced or removed.</summary>
    public List<(string Name, ManifestHead Head)> List()
    {
        List<(string Name, ManifestHead Head)> found = [];
        foreach (string name in Names())
        {
            try
            {
                ManifestHead head = Read(name, Manifest.ReadHead);
                found.Add((name, head with { IsDamaged = IsDamaged(name, head.Id) }));
            }
            catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
            {
                // The snapshot was removed meanwhile.
            }
            catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
            {
                DateTime written = File.GetLastWriteTimeUtc(Path.Combine(directory, name));
                found.Add((name, new ManifestHead(Guid.Empty, written, 0, IsConsistent: false) { IsDamaged = true }));
            }
        }

        return [.. found.OrderBy(static one => one.Head.TakenAt)
            .ThenBy(static one => one.Name, StringComparer.Ordinal)];
    }

    public ManifestHead? Find(string name) => List().Find(one => one.Name == name).Head;

    /// <summary>Reads only the start of the manifest. Empty if the snapshot is gone or damaged.</summary>
    public Labels LabelsOf(string name)
    {
        try
        {
            return Read(name, static reader =>
            {
                Manifest.ReadHead(reader);
                return Manifest.ReadLabels(reader);
            });
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or InvalidDataException
            or EndOfStreamException or FormatException)
        {
            return Labels.Empty;
        }
    }

    /// <summary>
    /// Keeps a snapshot's content until the hold ends, even if it is removed. Null if it does not exist.
    /// </summary>
    /// <exception cref="InvalidDataException">The manifest is damaged.</exception>
    public HeldSnapshot? Hold(string? name)
    {
        lock (_lock)
        {
            if (name is null || !File.Exists(Path.Combine(directory, name))) return null;
            Manifest manifest = ReadManifest(name);
            _held.Add(manifest);
            return new HeldSnapshot(manifest, () => Release(manifest));
        }
    }

    /// <summary>Like <see cref="Hold"/>, but also null if the manifest is damaged.</summary>
    public HeldSnapshot? TryHold(string? name)
    {
        try
        {
            return Hold(name);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Holds a snapshot to build on, if it is readable, and marks its missing and truncated content.</summary>
    public HeldSnapshot? HoldAsBase(string? name)
    {
        HeldSnapshot? held = TryHold(name);
        if (held is not null) ContentCheck.MarkIncomplete(this, held.Manifest);
        return held;
    }

    /// <summary>Returns the files of a snapshot that are marked as damaged. It reads nothing.</summary>
    public List<DamagedFile> FindDamage(Manifest manifest)
    {
        List<DamagedFile> damaged = [];
        if (Health.DamageVersion is null) return damaged;
        foreach (TreeEntry file in manifest.Contents)
        {
            if (Health.FaultOf(file.Content) is { } fault) damaged.Add(new DamagedFile(file, fault));
        }

        return damaged;
    }

    public SafeFileHandle Open(Guid content) => Interop.OpenFile(PathOf(content));

    public string PathOf(Guid content) => Path.Combine(_contents, FileNameOf(content));

    /// <summary>Copies what is left of a damaged file to a new content file of the right size.</summary>
    public SafeFileHandle Salvage(TreeEntry file, string work, Guid content, CancellationToken ct)
    {
        using (SafeFileHandle target = Interop.OpenDirectoryPath(work), copy = Interop.CreateFile(target, FileNameOf(content)))
        {
            using SafeFileHandle? source = File.Exists(PathOf(file.Content)) ? Open(file.Content) : null;
            if (source is not null) FileRanges.CopyReadable(source, copy, ct);
            RandomAccess.SetLength(copy, file.Size);
        }

        return Interop.OpenFile(Path.Combine(work, FileNameOf(content)), writes: true);
    }

    public static string FileNameOf(Guid content) => content.ToString("N");

    /// <summary>Moves a file to the target that once had the content of a path of the volume, if there is one.</summary>
    public bool TryTakeSpare(string path, string target)
    {
        lock (_lock) return _spares.TryTake(path, target);
    }

    /// <summary>Adds a snapshot, unless the name is taken.</summary>
    /// <param name="name">The snapshot's name.</param>
    /// <param name="manifest">Its content is in <paramref name="work"/> or belongs to a held snapshot.</param>
    /// <param name="work">A directory on the same file system with the new content files.</param>
    /// <param name="replaces">Replaces a snapshot of this name instead.</param>
    public void Commit(string name, Manifest manifest, string work, bool replaces = false)
    {
        HashSet<string> needed = [.. manifest.Files.Select(static file => FileNameOf(file.Content))];
        string[] fresh = [.. Directory.GetFiles(work).Where(path => needed.Contains(Path.GetFileName(path)))];
        string written = Path.Combine(work, "manifest");
        File.WriteAllBytes(written, ManifestFile.Encode(manifest).Span);
        foreach (string path in fresh.Where(static path => new FileInfo(path).Length > FileRanges.ChunkBytes))
        {
            using SafeFileHandle file = Interop.OpenFile(path);
            Interop.WriteBack(file);
        }

        if (fresh.Length > MostSingleSyncs) Interop.SyncFileSystem(work);
        else foreach (string path in fresh.Append(written)) Interop.Sync(path);
        lock (_lock)
        {
            bool exists = File.Exists(Path.Combine(directory, name));
            if (exists && !replaces) return;
            _hasGarbage |= exists;
            Directory.CreateDirectory(_contents);
            foreach (string path in fresh)
            {
                // A stored file of the same id should have the same bytes, but may be damaged.
                Guid content = Guid.Parse(Path.GetFileName(path));
                Interop.Rename(path, PathOf(content));
                Health.ClearDamage(content);
            }

            Interop.Sync(_contents);
            Interop.Rename(written, Path.Combine(directory, name));
            _unreadable.TryRemove(name, out _);
            Interop.Sync(directory);
            Interop.Sync(Path.GetDirectoryName(directory)!);
        }
    }

    /// <param name="name">The snapshot's name.</param>
    /// <param name="keepsSpares">Another snapshot will follow soon, and the shelf has reflinks.</param>
    public void Remove(string name, bool keepsSpares = false)
    {
        lock (_lock)
        {
            if (!File.Exists(Path.Combine(directory, name))) return;
            if (keepsSpares && TryRead(name) is { } removed) _spares.Offer(removed);
            File.Delete(Path.Combine(directory, name));
            _unreadable.TryRemove(name, out _);
            _damage.Clear();
            Interop.Sync(directory);
            _hasGarbage = true;
            Collect();
        }
    }

    /// <summary>Deletes the content that no snapshot needs, also that which a crash has left.</summary>
    public void Collect()
    {
        lock (_lock)
        {
            if (!Directory.Exists(directory)) return;
            _spares.DeleteOld();
            if (!_hasGarbage) return;
            List<Manifest?> manifests = [.. Names().Select(TryRead), .. _held];
            if (manifests.Count == 0) FileTrees.Delete(directory);

            // An unreadable manifest may need any content.
            if (manifests.Count == 0 || manifests.Contains(null)) return;
            HashSet<string> needed =
                [.. manifests.SelectMany(static one => one!.Files).Select(static file => FileNameOf(file.Content))];
            bool hasSpares = false;
            Directory.CreateDirectory(_contents);
            foreach (string path in Directory.GetFiles(_contents)
                .Where(path => !needed.Contains(Path.GetFileName(path))))
            {
                if (_spares.TryKeep(path)) hasSpares = true;
                else File.Delete(path);
            }

            Health.Retain(content => needed.Contains(FileNameOf(content)));

            // A spare will change, so no crash may give it its former name back.
            if (hasSpares) Interop.Sync(_contents);
            _hasGarbage = _held.Count > 0;
        }
    }

    private Manifest? TryRead(string name)
    {
        try
        {
            return ReadManifest(name);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private Manifest ReadManifest(string name)
    {
        try
        {
            Manifest manifest = ManifestFile.Decode(File.ReadAllBytes(Path.Combine(directory, name)));
            _unreadable.TryRemove(name, out _);
            return manifest;
        }
        catch (InvalidDataException)
        {
            _unreadable[name] = true;
            throw;
        }
    }

    /// <summary>Reads the whole manifest only if some content is damaged, and then once.</summary>
    private bool IsDamaged(string name, Guid id)
    {
        if (_unreadable.ContainsKey(name)) return true;
        if (Health.DamageVersion is not { } version) return false;
        if (_damage.TryGetValue(id, out (long Version, bool IsDamaged) known) && known.Version == version) return known.IsDamaged;

        bool isDamaged = TryRead(name) is not { } manifest || FindDamage(manifest).Count > 0;
        _damage[id] = (version, isDamaged);
        return isDamaged;
    }

    private void Release(Manifest manifest)
    {
        lock (_lock)
        {
            _held.RemoveAt(_held.FindIndex(held => ReferenceEquals(held, manifest)));
            Collect();
        }
    }

    private string[] Names()
    {
        try
        {
            return [.. Directory.GetFiles(directory).Select(static path => Path.GetFileName(path))];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private T Read<T>(string name, Func<BinaryReader, T> read)
    {
        using BinaryReader reader = new(File.OpenRead(Path.Combine(directory, name)));
        return read(reader);
    }
}

internal sealed class HeldSnapshot(Manifest manifest, Action release) : IDisposable
{
    public Manifest Manifest => manifest;

    public void Dispose() => release();
}
