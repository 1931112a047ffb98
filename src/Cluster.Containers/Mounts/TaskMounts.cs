using System.Globalization;
using Cluster.Agent.Hosting;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Mounts;

/// <summary>
/// Mounts the part of a volume or image that a container needs at a private path on the node, from which the runtime
/// mounts it into the container. The mount exists until the container is created. No path is resolved twice, so a
/// container that shares the volume cannot swap in a symlink to a host file. The leftovers of an interrupted attempt
/// are removed by the next one, or with the task.
/// </summary>
internal sealed class TaskMounts(string directory)
{
    /// <param name="root">The root, which no symlink can escape.</param>
    /// <param name="path">The path of a directory or file inside it.</param>
    /// <returns>The mount point, or null if the path does not exist.</returns>
    public string? MountPart(TaskId taskId, SafeFileHandle root, string path)
    {
        using SafeFileHandle? folder = Interop.OpenInRoot(root, path, Interop.OpenPath | Interop.OpenDirectory);
        using SafeFileHandle? file = folder is null ? Interop.OpenInRoot(root, path, Interop.OpenPath) : null;
        if ((folder ?? file) is not { } part) return null;
        string point = MakePoint(taskId, isFile: folder is null);
        Interop.Mount(Interop.PathOf(part), point, "", Interop.MsBind | Interop.MsRecursive, "");
        Interop.MakePrivate(point); // what is mounted below it on the node stays there when this goes
        return point;
    }

    /// <summary>
    /// Like <see cref="MountPart"/>, for an image. Device nodes cannot be opened, since an image could name any host
    /// device.
    /// </summary>
    public async Task<string?> MountImageAsync(TaskId taskId, OverlayMount image, string path)
    {
        string point = MakePoint(taskId, isFile: false);
        await IsolatedThread.RunAsync("image mount", () =>
        {
            Interop.LeaveWorkingDirectory();
            image.MountAt(point, Interop.MsReadOnly | Interop.MsNoDevices);
            return true;
        });
        if (path.Length == 0) return point;
        using SafeFileHandle root = Interop.OpenDirectoryPath(point);
        return MountPart(taskId, root, path);
    }

    /// <summary>
    /// Mounts a tmpfs with the requested mode. If the runtime mounted it, it would get the mode of the underlying
    /// directory, which exists from the container's second start on.
    /// </summary>
    /// <param name="options">The options, as in tmpfs(5).</param>
    public string MountMemory(TaskId taskId, string options)
    {
        string point = MakePoint(taskId, isFile: false);
        Interop.Mount("tmpfs", point, "tmpfs", 0, options);
        Interop.MakePrivate(point);
        return point;
    }

    /// <summary>
    /// Removes only empty mount points: a mount that remains causes an error, never a loss of its contents.
    /// </summary>
    public void Remove(TaskId taskId)
    {
        string own = PathOf(taskId);
        if (!Directory.Exists(own)) return;
        foreach (string point in Directory.GetFileSystemEntries(own))
        {
            Interop.MakePrivate(point);
            Interop.Unmount(point);
            if (!Interop.RemoveDirectory(point)) File.Delete(point);
        }

        Directory.Delete(own);
    }

    private string PathOf(TaskId taskId) => Path.Combine(directory, taskId.ToString());

    private string MakePoint(TaskId taskId, bool isFile)
    {
        string own = Directory.CreateDirectory(PathOf(taskId)).FullName;
        string point = Path.Combine(own, Directory.GetFileSystemEntries(own).Length.ToString(CultureInfo.InvariantCulture));
        if (isFile) File.WriteAllText(point, "");
        else Directory.CreateDirectory(point);
        return point;
    }
}
