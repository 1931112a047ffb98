using Cluster.Model.Csi;

namespace Cluster.Agent.Csi;

/// <summary>The kernel's mounts, as far as cluster volumes need them.</summary>
public interface ICsiMounts
{
    /// <summary>Lets mounts that a container makes below the directory appear on the node.</summary>
    void Share(string directory);

    bool IsMountPoint(string path);
}

/// <summary>
/// The files of cluster volumes in the run directory. They outlast the daemon, and vanish with the mounts at a reboot.
/// Nothing below <c>volumes</c> is ever deleted recursively. Thread-safe.
/// <code>
/// boot                   a random id of this boot
/// drivers/TASK/          the directory of a driver's socket; TASK.txt has the values of its labels
/// volumes/ID/            staging and mount, which drivers see under the same paths
/// mounted/ID/TASK        the directory exists while the volume is mounted, with a file for each container
/// </code>
/// </summary>
internal sealed class CsiFiles(string root, ICsiMounts mounts)
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly Lock _lock = new();
    private string? _boot;

    public string Volumes => Path.Combine(root, "volumes");

    /// <summary>Empty until a driver has run here since the last reboot.</summary>
    public string Boot
    {
        get
        {
            lock (_lock) return _boot ??= File.Exists(BootFile) ? File.ReadAllText(BootFile) : "";
        }
    }

    public IEnumerable<TaskId> DriverTasks => TasksIn(Path.Combine(root, "drivers"));

    /// <summary>The tasks whose containers have a volume.</summary>
    public IEnumerable<TaskId> UserTasks => MountedVolumes().SelectMany(TasksIn);

    private string BootFile => Path.Combine(root, "boot");

    public string StagingOf(CsiVolumeId volume) => Path.Combine(Volumes, volume.ToString(), "staging");

    public string TargetOf(CsiVolumeId volume) => Path.Combine(Volumes, volume.ToString(), "mount");

    /// <summary>Prepares the directories that a driver's container gets, and returns that of its socket.</summary>
    public string AddDriver(TaskId task, Labels labels)
    {
        lock (_lock)
        {
            Directory.CreateDirectory(root, Private);
            if (Boot.Length == 0)
            {
                string boot = System.Security.Cryptography.RandomNumberGenerator.GetHexString(16, lowercase: true);
                File.WriteAllText(BootFile, boot);
                _boot = boot;
            }

            mounts.Share(Directory.CreateDirectory(Volumes).FullName);

            // The driver may run as any user. The root directory keeps the node's users out.
            File.SetUnixFileMode(Directory.CreateDirectory(DriverOf(task)).FullName, (UnixFileMode)0x1FF);
            File.WriteAllLines(
                DriverOf(task) + ".txt",
                [Path.GetFileName(Label(CsiDriver.SocketLabel)), Label(CsiDriver.RoleLabel), Label(CsiSocket.NameLabel)]);
            return DriverOf(task);
        }

        string Label(string key) => labels.Get(key)?.ReplaceLineEndings(" ") ?? "";
    }

    public CsiSocket? OpenDriver(TaskId task) =>
        File.Exists(DriverOf(task) + ".txt") && File.ReadAllLines(DriverOf(task) + ".txt") is [var socket, var role, var name]
            ? new(Path.Combine(DriverOf(task), socket), role, name)
            : null;

    /// <summary>Removes what a task had, as a driver or as a user of volumes.</summary>
    public void Remove(TaskId task)
    {
        lock (_lock)
        {
            foreach (string volume in MountedVolumes()) File.Delete(Path.Combine(volume, task.ToString()));
            if (!Directory.Exists(DriverOf(task))) return;
            File.Delete(DriverOf(task) + ".txt");
            Directory.Delete(DriverOf(task), recursive: true);
        }
    }

    /// <summary>Whether the driver has put the volume at its target. Some drivers put a link there.</summary>
    public bool IsPublished(CsiVolumeId volume) => mounts.IsMountPoint(TargetOf(volume)) || new FileInfo(TargetOf(volume)).LinkTarget is not null;

    public void MarkMounted(CsiVolumeId volume) => Directory.CreateDirectory(UsersOf(volume));

    /// <summary>Records that a container gets the volume. Returns false if the volume is not mounted.</summary>
    public bool TryUse(CsiVolumeId volume, TaskId task)
    {
        lock (_lock)
        {
            if (!Directory.Exists(UsersOf(volume)) || !IsPublished(volume)) return false;
            File.WriteAllText(Path.Combine(UsersOf(volume), task.ToString()), "");
            return true;
        }
    }

    /// <summary>Closes the volume to new containers. Returns false, and changes nothing, while one has it.</summary>
    public bool TryClose(CsiVolumeId volume)
    {
        lock (_lock)
        {
            if (TasksIn(UsersOf(volume)).Any()) return false;
            if (Directory.Exists(UsersOf(volume))) Directory.Delete(UsersOf(volume));
            return true;
        }
    }

    /// <summary>Removes the empty mount points of a volume.</summary>
    /// <exception cref="IOException">Something is still mounted or stored there.</exception>
    public void RemoveMountPoints(CsiVolumeId volume)
    {
        foreach (string path in (string[])[TargetOf(volume), StagingOf(volume), Path.Combine(Volumes, volume.ToString())])
        {
            if (mounts.IsMountPoint(path)) throw new IOException($"the driver has left a mount at {path}");
            if (Directory.Exists(path)) Directory.Delete(path);
            else if (File.Exists(path)) File.Delete(path);
        }
    }

    private string DriverOf(TaskId task) => Path.Combine(root, "drivers", task.ToString());

    private string UsersOf(CsiVolumeId volume) => Path.Combine(root, "mounted", volume.ToString());

    private string[] MountedVolumes() =>
        Directory.Exists(Path.Combine(root, "mounted")) ? Directory.GetDirectories(Path.Combine(root, "mounted")) : [];

    private static IEnumerable<TaskId> TasksIn(string directory) => (Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [])
        .Select(static path => TaskId.TryParse(Path.GetFileName(path), out TaskId id) ? id : default).Where(static id => !id.IsNone);
}
