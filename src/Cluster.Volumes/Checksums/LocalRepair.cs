using System.Text;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Checksums;

/// <summary>Deals with the damaged files of a held snapshot without the help of another node.</summary>
/// <param name="shelf">Has the snapshot.</param>
/// <param name="pool">Has the shelf.</param>
/// <param name="work">An empty directory for new content files.</param>
internal sealed class LocalRepair(SnapshotStore shelf, VolumePool pool, string work)
{
    /// <summary>Replaces damaged content with the volume's files, where these still match the checksums.</summary>
    /// <returns>The files that stay damaged.</returns>
    public List<DamagedFile> FromVolume(
        string name,
        Manifest manifest,
        IEnumerable<DamagedFile> damaged,
        string volumePath,
        CancellationToken ct
    )
    {
        using SafeFileHandle root = Interop.OpenDirectoryPath(volumePath);
        List<DamagedFile> remaining = [.. damaged.Where(file => !TryCopy(root, file.Entry, ct))];
        shelf.Commit(name, manifest, work, replaces: true);
        return remaining;
    }

    /// <summary>
    /// Declares the damaged bytes to be the snapshot's content; what is missing becomes zeros. The snapshot and those
    /// files get new ids, because an id means the same bytes on every node.
    /// </summary>
    public void Accept(
        string name,
        Manifest manifest,
        IEnumerable<DamagedFile> damaged,
        DateTimeOffset now,
        CancellationToken ct
    )
    {
        Dictionary<Guid, TreeEntry> accepted = [];
        foreach (DamagedFile file in damaged)
        {
            Guid content = Manifest.NewId();
            using SafeFileHandle copy = shelf.Salvage(file.Entry, work, content, ct);
            accepted[file.Entry.Content] = file.Entry with
            {
                Content = content,
                Checksum = ContentChecksum.Of(copy, ct),
            };
        }

        List<TreeEntry> entries = [];
        foreach (TreeEntry entry in manifest.Entries)
        {
            TreeEntry? file = accepted.GetValueOrDefault(entry.Content);
            entries.Add(file is null ? entry : entry with { Content = file.Content, Checksum = file.Checksum });
        }

        ManifestHead head = manifest.Head with { Id = Manifest.NewId() };
        shelf.Commit(
            name,
            new Manifest(head, IntactReplica.Suspect(manifest.Labels, now), entries),
            work,
            replaces: true
        );
    }

    private bool TryCopy(SafeFileHandle root, TreeEntry file, CancellationToken ct)
    {
        string path = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(file.Path));
        using SafeFileHandle? live = Interop.OpenContentInRoot(root, path);
        if (live is null || RandomAccess.GetLength(live) != file.Size)
        {
            return false;
        }

        string name = SnapshotStore.FileNameOf(file.Content);
        using SafeFileHandle directory = Interop.OpenDirectoryPath(work);
        using SafeFileHandle copy = Interop.CreateFile(directory, name);

        bool isInPool = Interop.InodeOf(live, "")?.FileSystem == Interop.InodeOf(copy, "")?.FileSystem;
        if (pool.CanShare && isInPool && Interop.ExtentsOf(live) is { } extents)
        {
            // In steps, because writes to the live file wait for a reflink call.
            new SharedFile().Update(live, extents, copy, file.Size, isLast: true, ct);
        }
        else
        {
            pool.RequireRoom(file.Size);
            FileRanges.Copy(live, copy, ct);
        }

        if (RandomAccess.GetLength(copy) == file.Size && ContentChecksum.Of(copy, ct) == file.Checksum)
        {
            return true;
        }

        File.Delete(Path.Combine(work, name));
        return false;
    }
}
