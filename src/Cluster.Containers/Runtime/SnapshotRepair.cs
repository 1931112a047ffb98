using Cluster.Containers.Files;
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
    private const UnixFileMode RootMode = (UnixFileMode)0b111_101_101;

    public void CreateMissingDirectories(string key, OverlayMount snapshot)
    {
        if (!Directory.Exists(snapshot.Written))
        {
            CreateWritableLayer(snapshot);
            LogLayerMissing(key, snapshot.Written);
        }

        if (snapshot.Work.Length > 0 && !Directory.Exists(snapshot.Work))
        {
            PrivateDirectory.Ensure(snapshot.Work);
        }
    }

    /// <summary>The container sees the mode and owner of this directory as those of its root.</summary>
    private static void CreateWritableLayer(OverlayMount snapshot)
    {
        PrivateDirectory.Ensure(Path.GetDirectoryName(snapshot.Written)!);
        Directory.CreateDirectory(snapshot.Written);
        File.SetUnixFileMode(snapshot.Written, RootMode);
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
