using Cluster.Containers.Mounts;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Runtime;

/// <summary>
/// containerd syncs its record of a new snapshot, but not the snapshot's directories. After a power failure in the
/// next few seconds, the snapshot exists and can never be mounted. This creates what is missing, and deletes nothing.
/// </summary>
internal sealed partial class SnapshotRepair(ILogger<SnapshotRepair> logger)
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private const UnixFileMode Public =
        Private
        | UnixFileMode.GroupRead
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherExecute;

    public void CreateMissingDirectories(string key, OverlayMount snapshot)
    {
        if (!Directory.Exists(snapshot.Written))
        {
            CreateWritableLayer(snapshot);
            LogLayerMissing(key, snapshot.Written);
        }

        if (snapshot.Work.Length > 0)
        {
            Directory.CreateDirectory(snapshot.Work, Private);
        }
    }

    /// <summary>The container sees the mode and owner of this directory as those of its root.</summary>
    private static void CreateWritableLayer(OverlayMount snapshot)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(snapshot.Written)!, Private);
        Directory.CreateDirectory(snapshot.Written);
        File.SetUnixFileMode(snapshot.Written, Public);
        using SafeFileHandle imageRoot = Interop.OpenDirectoryPath(snapshot.Topmost);
        (_, _, int uid, int gid) = Interop.StatusOf(imageRoot);
        Interop.ChangeLinkOwner(snapshot.Written, uid, gid);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "container {Key} starts with the files of its image: {Path} was missing, as after a power failure"
    )]
    private partial void LogLayerMissing(string key, string path);
}
