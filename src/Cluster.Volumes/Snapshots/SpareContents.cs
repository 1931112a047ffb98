using Cluster.Containers.Mounts;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Keeps the large content files of the copy that was removed last, so that the next copy can update them. For the file
/// of a database, that is much less work than to delete one reflink of it and make another. Only the memory knows the
/// spares, so a restart loses them. The caller holds the lock of the shelf.
/// </summary>
/// <param name="directory">Where the spares lie. No manifest names a file there.</param>
/// <param name="time">Measures their age.</param>
internal sealed class SpareContents(string directory, TimeProvider time)
{
    /// <summary>A spare holds blocks that the volume has replaced, and gains less the older it is.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(2);

    /// <summary>The path in the volume that each offered content file had, and the spare for each path.</summary>
    private readonly Dictionary<string, string> _offered = new(StringComparer.Ordinal), _files = new(StringComparer.Ordinal);
    private long _since = time.GetTimestamp();

    /// <summary>Names the snapshot whose files may replace the present spares.</summary>
    public void Offer(Manifest removed)
    {
        Delete();
        foreach (TreeEntry file in removed.Files.Where(static file => file.Size > TreeCapture.LargestBusyFile))
            _offered[SnapshotStore.FileNameOf(file.Content)] = file.Path;
    }

    /// <summary>Moves a content file here that no snapshot needs, or returns false if it is of no use.</summary>
    public bool TryKeep(string file)
    {
        string name = Path.GetFileName(file), spare = Path.Combine(directory, name);
        if (!_offered.Remove(name, out string? path)) return false;
        Directory.CreateDirectory(directory);
        Interop.Rename(file, spare);
        _files[path] = spare;
        return true;
    }

    /// <summary>Moves the spare for a path of the volume to the target, if there is one.</summary>
    public bool TryTake(string path, string target)
    {
        if (!_files.Remove(path, out string? spare) || !File.Exists(spare)) return false;
        Interop.Rename(spare, target);
        return true;
    }

    public void DeleteOld()
    {
        if (time.GetElapsedTime(_since) >= Lifetime) Delete();
    }

    private void Delete()
    {
        _since = time.GetTimestamp();
        _offered.Clear();
        _files.Clear();
        FileTrees.Delete(directory);
    }
}
