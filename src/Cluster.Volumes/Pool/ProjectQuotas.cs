using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Pool;

/// <summary>
/// Limits the size of trees by project quotas. A tree gets a project while it is empty, whether it has a limit or not:
/// the links and sockets in a tree cannot change their project later. Thread-safe.
/// </summary>
internal sealed class ProjectQuotas
{
    /// <summary>Far above the projects of administrators and of Docker, which may share the file system.</summary>
    private const uint FirstProject = 1 << 30;

    /// <summary>Inodes do not count as used space, so their number has its own limit.</summary>
    private const int BytesPerFile = 1024;

    private readonly Lock _lock = new();

    /// <summary>False also while the kernel has not loaded XFS.</summary>
    public static bool KernelLacksThem => Directory.Exists("/proc/fs/xfs") && !File.Exists("/proc/fs/xfs/xqm");

    public static bool AreEnforcedIn(string path)
    {
        using SafeFileHandle directory = Interop.OpenFile(path);
        return Interop.EnforcesProjectQuotas(directory);
    }

    /// <summary>Returns the bytes that count against the tree's limit, or null if it cannot have one.</summary>
    public static long? UsageOf(string tree)
    {
        using SafeFileHandle directory = Interop.OpenFile(tree);
        return ProjectOf(directory) is { } project ? Interop.UsageOfProject(directory, project).Bytes : null;
    }

    /// <summary>Sets the limit of a tree. Zero means none. Returns false if the tree cannot have one.</summary>
    public static bool TryLimit(string tree, long bytes)
    {
        using SafeFileHandle directory = Interop.OpenFile(tree);
        if (ProjectOf(directory) is not { } project)
        {
            return false;
        }

        Interop.LimitProject(directory, project, bytes, bytes / BytesPerFile);
        return true;
    }

    /// <summary>Gives an empty tree a project of its own, without a limit, if its file system has quotas.</summary>
    public void Enroll(string tree)
    {
        using SafeFileHandle directory = Interop.OpenFile(tree);
        if (!Interop.EnforcesProjectQuotas(directory))
        {
            return;
        }

        lock (_lock)
        {
            uint project = FirstProject;
            while (Interop.UsageOfProject(directory, project).Files > 0)
            {
                project++;
            }

            // The project may still have the limit of a tree that was deleted.
            Interop.LimitProject(directory, project, bytes: 0, files: 0);
            Interop.SetProject(directory, project);
        }
    }

    private static uint? ProjectOf(SafeFileHandle directory)
    {
        if (!Interop.EnforcesProjectQuotas(directory))
        {
            return null;
        }

        uint project = Interop.ProjectOf(directory);
        return project >= FirstProject ? project : null;
    }
}
