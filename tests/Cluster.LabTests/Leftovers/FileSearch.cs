using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Leftovers;

/// <summary>What has a path: mounts, control groups, namespaces with names, directories.</summary>
internal sealed class FileSearch
{
    /// <summary>Links lead to other names of the same.</summary>
    private static readonly EnumerationOptions Below = new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    private readonly List<string[]> _mounts = [.. File.ReadLines("/proc/self/mounts").Select(line => line.Split(' '))];
    private readonly List<string> _groups = [.. Directory.EnumerateDirectories("/sys/fs/cgroup", "*", Below)];
    private readonly List<string> _networks = [.. Directory.EnumerateFiles("/run/netns").Select(file => Path.GetFileName(file))];

    public IEnumerable<string> Find(LabHost host) =>
    [
        // An overlay network's namespace is looked at from inside.
        .. _mounts.Where(mount => IsBelow(mount[1], host.RunDirectory) || IsBelow(mount[1], host.StateDirectory))
            .Where(static mount => !mount[1].EndsWith("/volumes/.pool", StringComparison.Ordinal)) // it belongs to no task
            .Where(mount => mount[1] != host.RunDirectory + "/csi/volumes")
            .Where(mount => !IsBelow(mount[1], host.RunDirectory + "/paths"))
            .Where(mount => !IsBelow(mount[1], host.RunDirectory + "/networks")).Select(mount => $"mount {mount[1]} {mount[2]}"),

        // The directory of the node's own containers is the system's.
        .. _groups.Where(group => group.Contains($"/{host.FullName}/", StringComparison.Ordinal)).Select(group => $"cgroup {group}"),
        .. _networks.Where(network => IsBeside(network, host.FullName)).Select(network => $"network-namespace {network}"),
        .. Directories(host).Where(Directory.Exists).SelectMany(Directory.EnumerateFileSystemEntries).Select(entry => $"directory {entry}"),
    ];

    private static bool IsBelow(string path, string directory) => path.StartsWith(directory + "/", StringComparison.Ordinal);

    /// <summary>Named after the host, and no other host.</summary>
    private static bool IsBeside(string network, string host) =>
        network.Length > host.Length && network.StartsWith(host, StringComparison.Ordinal) && !char.IsAsciiDigit(network[host.Length]);

    /// <summary>
    /// What containerd, runc and the agent keep for each task, network namespaces, and logs. Those in logs/retained outlive their tasks.
    /// </summary>
    private static IEnumerable<string> Directories(LabHost host)
    {
        string containerd = host.RunDirectory + "/containerd";
        return
        [
            .. Directory.EnumerateDirectories(containerd + "/state", "*task*").Select(directory => $"{directory}/{host.FullName}"),
            $"{containerd}/runc/{host.FullName}", host.RunDirectory + "/secrets", host.RunDirectory + "/netns", host.StateDirectory + "/tasks",
            host.StateDirectory + "/logs/tasks",
        ];
    }
}
