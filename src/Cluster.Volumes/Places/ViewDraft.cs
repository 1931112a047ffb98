using Cluster.Containers.Mounts;
using Cluster.Model.Volumes;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Places;

/// <summary>
/// The view of one place while it is made. It builds on no snapshot, so it needs no checksums, and its content files
/// become the files of the tree without another copy.
/// </summary>
internal sealed class ViewDraft : IDisposable
{
    private readonly DataPlace _place;

    /// <param name="place">What the view shows.</param>
    /// <param name="directory">A new path in a work directory.</param>
    /// <param name="pool">Has that directory.</param>
    /// <param name="time">The clock.</param>
    public ViewDraft(DataPlace place, string directory, VolumePool pool, TimeProvider time)
    {
        _place = place;
        Folder = directory;
        Directory.CreateDirectory(Contents);
        HostPath root = place.Root;
        string top = root.IsFile ? Path.GetDirectoryName(root.Path)! : root.Path;
        TreeCapture capture = new(
            top,
            Contents,
            new SnapshotStore(directory, time),
            former: null,
            new Dictionary<ulong, KnownFile>(),
            pool,
            time
        )
        {
            OnlyName = root.IsFile ? HostPath.Raw(Path.GetFileName(root.Path)) : null,
        };
        Member = new GroupMember(place.Key, capture);
    }

    public GroupMember Member { get; }

    public string Folder { get; }

    private string Contents => Path.Combine(Folder, "contents");

    /// <summary>Builds the tree from the finished capture. Blocks on the disk.</summary>
    public PlaceView Build(string name, CancellationToken ct)
    {
        Manifest manifest = Member.ToManifest(default, _place.Labels);
        if (_place.Root.IsFile)
        {
            manifest = manifest with { Entries = EntriesOfFile(manifest) };
        }

        string tree = Directory.CreateDirectory(Path.Combine(Folder, "tree")).FullName;
        TreeCheckout.Link(manifest, Contents, tree, ct);
        FileTrees.Delete(Contents);
        TreeSize size = TreeSize.Of(HostPath.Find(tree)!, ct);

        // A tree that was being deleted or moved has lost files on the way. Editors replace single files, which is harmless.
        if (_place.Root.IsDirectory && !_place.Root.IsSameInode(HostPath.Find(_place.Root.Path)))
        {
            throw new IOException("it was removed or replaced during the snapshot");
        }

        BackupTags tags = new(_place.Identity, size.Bytes, _place.Labels) { UsedBytes = size.UsedBytes };
        return new PlaceView(name)
        {
            Path = tree,
            Tags = [.. tags.Format()],
            IsFile = _place.Root.IsFile,
            Entries = manifest.Entries.Count - 1,
        };
    }

    public void Dispose() => Member.Capture.Dispose();

    /// <summary>The directory around a file is not part of the place.</summary>
    private static TreeEntry[] EntriesOfFile(Manifest manifest)
    {
        if (manifest.Entries is not [var parent, { IsFile: true } file])
        {
            throw new IOException("it was removed or replaced during the snapshot");
        }

        const uint readableByAll = 0b111_101_101;
        TreeEntry root = parent with
        {
            Mode = TreeEntry.DirectoryType | readableByAll,
            Attributes = [],
            Flags = InodeFlags.None,
        };
        return [root, file with { Name = PlaceView.FileName, Path = $"./{PlaceView.FileName}" }];
    }
}
