using System.Text;

namespace Cluster.Containers.Containerd;

/// <summary>
/// The paths at which containerd and its tasks keep files. They are derived from the options, so that a restarted agent
/// finds them.
/// </summary>
internal sealed class ContainerdPaths
{
    /// <summary>sizeof(sockaddr_un.sun_path) without the terminating zero.</summary>
    private const int MaxSocketPathBytes = 107;

    public ContainerdPaths(ContainerEngineOptions options)
    {
        if (!Path.IsPathFullyQualified(options.StateDirectory) || !Path.IsPathFullyQualified(options.RunDirectory))
        {
            throw new ArgumentException(
                $"state directory '{options.StateDirectory}' and run directory '{options.RunDirectory}' must be absolute paths");
        }

        State = Path.TrimEndingDirectorySeparator(options.StateDirectory);
        Run = Path.TrimEndingDirectorySeparator(options.RunDirectory);
        Socket = options.ExternalSocket ?? Path.Combine(Run, "containerd", "containerd.sock");
        CheckSocketPath(Socket, ".ttrpc");
    }

    public string State { get; }

    public string Run { get; }

    public string Socket { get; }

    public string TtrpcSocket => Socket + ".ttrpc";

    public string ContainerdRoot => Path.Combine(State, "containerd");

    public string ContainerdState => Path.Combine(Run, "containerd", "state");

    public string ConfigFile => Path.Combine(Run, "containerd", "config.toml");

    /// <summary>Identifies the files from which the running containerd was started.</summary>
    public string ProgramsFile => Path.Combine(Run, "containerd", "programs");

    public string ContainerdLog => Path.Combine(State, "logs", "containerd.log");

    /// <summary>
    /// runc's state directory. The shim's default is shared by all containerd instances on a machine, so two that use
    /// the same names would kill each other's containers.
    /// </summary>
    public string RuncRoot => Path.Combine(Run, "containerd", "runc");

    /// <summary>Returns the bundle directory, where containerd and the shim keep one container's files.</summary>
    public string BundleOf(string containerNamespace, string id) =>
        Path.Combine(ContainerdState, "io.containerd.runtime.v2.task", containerNamespace, id);

    public string Volumes => Path.Combine(State, "volumes");

    public string TaskLogs => Path.Combine(State, "logs", "tasks");

    public string RetainedLogs => Path.Combine(State, "logs", "retained");

    /// <summary>
    /// Holds one directory per task, with the files that are mounted over /etc/hosts and the like. Containers can write
    /// to them without limit, so they are not in the run directory, a small memory file system that the whole machine
    /// needs.
    /// </summary>
    public string Tasks => Path.Combine(State, "tasks");

    /// <summary>Holds the unlinked temporary files of image builds.</summary>
    public string Builds => Path.Combine(State, "builds");

    /// <summary>
    /// Holds one in-memory file system per task, with its secrets and configs. It is never below the state directory,
    /// which users may copy.
    /// </summary>
    public string Secrets => Path.Combine(Run, "secrets");

    /// <summary>Holds the temporary mounts of volume and image subpaths while a container is being created.</summary>
    public string Mounts => Path.Combine(Run, "mounts");

    private static void CheckSocketPath(string path, string longestSuffix)
    {
        int length = Encoding.UTF8.GetByteCount(path) + longestSuffix.Length;
        if (length <= MaxSocketPathBytes) return;
        throw new ArgumentException(
            $"the socket path '{path}{longestSuffix}' has {length} bytes, the system allows {MaxSocketPathBytes}: choose a shorter run directory");
    }
}
