using Cluster.Containers.Mounts;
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
    private bool _hasGarbage = true;

    public List<(string Name, ManifestHead Head)> List()
    {
        List<(string Name, ManifestHead Head)> found = [];
        foreach (string name in Names())
        {
            try
            {
                found.Add((name, Read(name, Manifest.ReadHead)));
            }
            catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or InvalidDataException
                or EndOfStreamException)
            {
                // The snapshot was removed meanwhile, or this version cannot use it.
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
    public HeldSnapshot? Hold(string? name)
    {
        lock (_lock)
        {
            if (name is null || !File.Exists(Path.Combine(directory, name))) return null;
            Manifest manifest = Read(name, Manifest.Read);
            _held.Add(manifest);
            return new HeldSnapshot(manifest, () => Release(manifest));
        }
    }

    public SafeFileHandle Open(Guid content) => Interop.OpenFile(Path.Combine(_contents, FileNameOf(content)));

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
    public void Commit(string name, Manifest manifest, string work)
    {
        HashSet<string> needed = [.. manifest.Files.Select(static file => FileNameOf(file.Content))];
        string[] fresh = [.. Directory.GetFiles(work).Where(path => needed.Contains(Path.GetFileName(path)))];
        string written = Path.Combine(work, "manifest");
        using (BinaryWriter writer = new(File.Create(written, 64 << 10))) manifest.Write(writer);
        foreach (string path in fresh.Where(static path => new FileInfo(path).Length > FileRanges.ChunkBytes))
        {
            using SafeFileHandle file = Interop.OpenFile(path);
            Interop.WriteBack(file);
        }

        if (fresh.Length > MostSingleSyncs) Interop.SyncFileSystem(work);
        else foreach (string path in fresh.Append(written)) Interop.Sync(path);
        lock (_lock)
        {
            if (File.Exists(Path.Combine(directory, name))) return;
            Directory.CreateDirectory(_contents);
            foreach (string path in fresh)
            {
                string target = Path.Combine(_contents, Path.GetFileName(path));
                if (!File.Exists(target)) Interop.Rename(path, target);
            }

            Interop.Sync(_contents);
            Interop.Rename(written, Path.Combine(directory, name));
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
            foreach (string path in Directory.GetFiles(_contents)
                .Where(path => !needed.Contains(Path.GetFileName(path))))
            {
                if (_spares.TryKeep(path)) hasSpares = true;
                else File.Delete(path);
            }

            // A spare will change, so no crash may give it its former name back.
            if (hasSpares) Interop.Sync(_contents);
            _hasGarbage = _held.Count > 0;
        }
    }

    private Manifest? TryRead(string name)
    {
        try
        {
            return Read(name, Manifest.Read);
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
        {
            return null;
        }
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
