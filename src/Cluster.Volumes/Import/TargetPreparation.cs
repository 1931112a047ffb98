using Cluster.Agent.Import;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Import;

/// <summary>
/// Makes up for three things that rsync does not notice: renamed files, changes that keep a file's size and modification
/// time, and hard links that have been separated. It can be interrupted and repeated.
/// </summary>
internal static class TargetPreparation
{
    /// <summary>A modification time that no source has, so that rsync compares the content.</summary>
    private static readonly FileTime Outdated = new(Seconds: 54_321, Nanoseconds: 987_654_321);

    public static void Apply(SyncPlan plan, string root, CancellationToken ct)
    {
        bool isUntouched = TargetTree.Walk(root, ct).All(entry => entry.ChangedAt < plan.Mark);
        foreach ((string path, PlannedFile file) in plan.Files)
        {
            if (file.FormerPath is { } former)
            {
                Rename(root, former, path);
            }
        }

        Dictionary<ulong, int> groupByInode = [];
        foreach (TargetEntry entry in TargetTree.Walk(root, ct).Where(static entry => !entry.IsDirectory))
        {
            PlannedFile planned = plan.Files.GetValueOrDefault(entry.Path);
            bool isSettled = isUntouched && planned.IsSettled;
            if (entry.IsFile && !isSettled)
            {
                Interop.SetTimes(entry.Directory, entry.Name, entry.Status.Accessed, Outdated);
            }

            if (entry.Status.Links == 1)
            {
                continue;
            }

            // rsync writes in place, which would change all names of the file.
            groupByInode.TryAdd(entry.Status.Number, planned.LinkGroup);
            if (groupByInode[entry.Status.Number] != planned.LinkGroup)
            {
                Interop.Unlink(entry.Directory, entry.Name);
            }
        }
    }

    /// <summary>Postgres renames its old WAL segments when it stops. A file that cannot be renamed here is sent again.</summary>
    private static void Rename(string root, string from, string to)
    {
        string oldName = Path.GetFileName(from);
        string newName = Path.GetFileName(to);
        if (!Manifest.IsName(oldName) || !Manifest.IsName(newName))
        {
            return;
        }

        using SafeFileHandle? oldDirectory = TargetTree.OpenDirectory(root, from[..^oldName.Length]);
        using SafeFileHandle? newDirectory = TargetTree.OpenDirectory(root, to[..^newName.Length]);
        if (oldDirectory is null || newDirectory is null)
        {
            return;
        }

        bool isFile = (Interop.InodeOf(oldDirectory, oldName)?.Mode & TreeEntry.TypeMask) == TreeEntry.FileType;
        if (isFile && Interop.InodeOf(newDirectory, newName) is null)
        {
            Interop.CreateHardLink(oldDirectory, oldName, newDirectory, newName);
            Interop.Unlink(oldDirectory, oldName);
        }
    }
}
