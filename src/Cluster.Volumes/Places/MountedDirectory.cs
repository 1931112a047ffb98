using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Places;

/// <summary>
/// Replaces the entries of a mount point, which cannot be renamed itself. The former entries stay on their file system,
/// in a hidden directory. An attempt after a crash goes on collecting them there. The methods block on the disk.
/// </summary>
internal sealed class MountedDirectory(string path)
{
    private const string OwnPrefix = ".cluster-restore";
    private const string LostAndFound = "lost+found";

    private readonly byte[] _buffer = new byte[64 << 10];

    /// <summary>Where the new entries must be.</summary>
    public string Incoming => Path.Combine(path, OwnPrefix + "-incoming");

    private string Outgoing => Path.Combine(path, OwnPrefix + "-outgoing");

    /// <summary>Returns the directory with the former entries, or null if there were none.</summary>
    public string? Replace(string suffix)
    {
        string? kept = PutAside(suffix);
        foreach (string name in NamesIn(Incoming))
        {
            // A backup of this directory has what earlier restores have put aside, and it may still be here.
            if (!IsOwn(name) || !Has(path, name))
            {
                Move(Incoming, name, path);
            }
        }

        foreach (string duplicate in Directory.GetDirectories(Incoming))
        {
            FileTrees.Delete(duplicate);
        }

        // Copying the emptied directory transfers its owner, mode and attributes.
        FileTrees.Copy(Incoming, path);
        return kept;
    }

    private static bool IsOwn(string name) => name.StartsWith(OwnPrefix, StringComparison.Ordinal);

    private static bool Has(string directory, string name)
    {
        using SafeFileHandle handle = Interop.OpenDirectoryPath(directory);
        return Interop.InodeOf(handle, name) is not null;
    }

    private static void Move(string from, string name, string to)
    {
        using SafeFileHandle source = Interop.OpenDirectoryPath(from);
        using SafeFileHandle target = Interop.OpenDirectoryPath(to);
        Interop.Move(source, name, target);
    }

    private string? PutAside(string suffix)
    {
        List<string> names = NamesIn(path).FindAll(name => !IsOwn(name));
        if (VolumeStore.IsEmpty(Path.Combine(path, LostAndFound)))
        {
            names.Remove(LostAndFound);
        }

        // A container has written here since an interrupted attempt, and neither version may be lost.
        if (Directory.Exists(Outgoing) && names.Exists(name => Has(Outgoing, name)))
        {
            Keep(suffix);
        }

        foreach (string name in names)
        {
            Directory.CreateDirectory(
                Outgoing,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
            Move(path, name, Outgoing);
        }

        return Directory.Exists(Outgoing) ? Keep(suffix) : null;
    }

    private string Keep(string suffix)
    {
        string kept = PathDelivery.FreeName(Path.Combine(path, OwnPrefix + suffix));
        Interop.Rename(Outgoing, kept);
        Interop.Sync(path);
        return kept;
    }

    private List<string> NamesIn(string directory)
    {
        using SafeFileHandle handle = Interop.OpenFile(directory);
        return Interop.ListNames(handle, _buffer);
    }
}
