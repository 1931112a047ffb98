using Cluster.Agent.Hosting;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Mounts;

/// <summary>
/// Gives temporary access to an image's file system. The image is mounted in the private mount namespace of a thread
/// that exits with the work, so the mount is invisible to others and cannot leak, even after a crash. Device nodes
/// cannot be opened, since an image could name any host device.
/// </summary>
internal static class ImageRoot
{
    /// <param name="mountPoint">An existing directory. Only the thread sees the mount on it.</param>
    /// <param name="work">Receives the root directory. It runs on a thread in another mount namespace, and must not use
    /// the thread pool.</param>
    public static Task<T> VisitAsync<T>(OverlayMount overlay, string mountPoint, Func<SafeFileHandle, T> work) =>
        IsolatedThread.RunAsync("image root", () =>
        {
            Interop.LeaveMountNamespace();
            overlay.MountAt(mountPoint, Interop.MsReadOnly | Interop.MsNoSetId | Interop.MsNoDevices | Interop.MsNoExec);
            using SafeFileHandle directory = Interop.OpenDirectoryPath(mountPoint);
            return work(directory);
        });
}
