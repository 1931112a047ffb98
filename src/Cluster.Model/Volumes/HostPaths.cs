namespace Cluster.Model.Volumes;

/// <summary>Tells the paths of a node that belong to its system from those in which a service keeps data.</summary>
public static class HostPaths
{
    /// <summary>Nothing below these is data: devices, sockets, programs, and the state of container engines.</summary>
    private static readonly string[] SystemTrees =
    [
        "/bin",
        "/boot",
        "/dev",
        "/lib",
        "/lib64",
        "/proc",
        "/run",
        "/sbin",
        "/sys",
        "/usr/bin",
        "/usr/lib",
        "/usr/sbin",
        "/usr/share/ca-certificates",
        "/usr/share/zoneinfo",
        "/etc/ssl/certs",
        "/var/lib/cluster",
        "/var/lib/containerd",
        "/var/lib/docker",
        "/var/lib/kubelet",
        "/var/lock",
        "/var/log",
        "/var/run",
    ];

    /// <summary>These are the node's own, but a service may have a directory below them, such as /etc/letsencrypt.</summary>
    private static readonly string[] SystemPaths =
    [
        "",
        "/etc",
        "/etc/group",
        "/etc/hostname",
        "/etc/hosts",
        "/etc/localtime",
        "/etc/machine-id",
        "/etc/os-release",
        "/etc/passwd",
        "/etc/resolv.conf",
        "/etc/timezone",
        "/tmp",
        "/usr",
        "/var",
        "/var/lib",
        "/var/tmp",
    ];

    /// <summary>Whether the source of a bind mount is part of the node's system, or a socket.</summary>
    public static bool IsSystem(string path) => BelongsToNode(path) || VolumeSyntax.IsSocket(path.TrimEnd('/'));

    /// <summary>Whether the path is one of the node's own, or in one of its system directories.</summary>
    public static bool BelongsToNode(string path)
    {
        string trimmed = path.TrimEnd('/');
        return SystemPaths.Contains(trimmed, StringComparer.Ordinal)
            || SystemTrees.Any(tree => Contains(tree, trimmed));
    }

    /// <summary>Whether a path is the directory, or is below it. Neither ends with a slash.</summary>
    public static bool Contains(string directory, string path) =>
        path.StartsWith(directory, StringComparison.Ordinal)
        && (path.Length == directory.Length || path[directory.Length] == '/');

    /// <summary>Claims and requests name a path where they otherwise name a volume, whose name has no slash.</summary>
    public static bool IsPath(string name) => name.StartsWith('/');
}
