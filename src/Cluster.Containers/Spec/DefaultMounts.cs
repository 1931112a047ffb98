namespace Cluster.Containers.Spec;

/// <summary>The mounts that every container has, with Docker's options (moby: oci/defaults.go).</summary>
internal static class DefaultMounts
{
    private static readonly string[] OfIpc = ["/dev/shm", "/dev/mqueue"], OfKernel = ["/sys", "/sys/fs/cgroup"];

    /// <summary>
    /// A container with host IPC sees the node's shared memory, and a privileged one may write to the kernel's files.
    /// </summary>
    public static IEnumerable<OciMount> For(Privileges privileges) => All.Select(mount =>
        privileges.HasHostIpc && OfIpc.Contains(mount.Destination, StringComparer.Ordinal)
            ? new OciMount(mount.Destination, "bind", mount.Destination, ["rbind", "rprivate", "nosuid", "noexec", "nodev"])
        : privileges.HasAll && OfKernel.Contains(mount.Destination, StringComparer.Ordinal)
            ? mount with { Options = [.. mount.Options.Where(static option => option != "ro")] }
            : mount);

    private static readonly OciMount[] All =
    [
        new("/proc", "proc", "proc", ["nosuid", "noexec", "nodev"]),
        new("/dev", "tmpfs", "tmpfs", ["nosuid", "strictatime", "mode=755", "size=65536k"]),
        new("/dev/pts", "devpts", "devpts", ["nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5"]),
        new("/sys", "sysfs", "sysfs", ["nosuid", "noexec", "nodev", "ro"]),
        new("/sys/fs/cgroup", "cgroup", "cgroup", ["ro", "nosuid", "noexec", "nodev"]),
        new("/dev/mqueue", "mqueue", "mqueue", ["nosuid", "noexec", "nodev"]),
        new("/dev/shm", "tmpfs", "shm", ["nosuid", "noexec", "nodev", "mode=1777", "size=65536k"]),
    ];
}
