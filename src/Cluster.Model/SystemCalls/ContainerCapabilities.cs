using Cluster.Model.Parsing;

namespace Cluster.Model.SystemCalls;

/// <summary>
/// Computes a container's capabilities from Docker's default set and the service's additions and drops.
/// </summary>
public static class ContainerCapabilities
{
    /// <summary>All capabilities, in the order of their bits (linux/capability.h).</summary>
    public static readonly IReadOnlyList<string> All =
    [
        "CAP_CHOWN", "CAP_DAC_OVERRIDE", "CAP_DAC_READ_SEARCH", "CAP_FOWNER", "CAP_FSETID", "CAP_KILL", "CAP_SETGID", "CAP_SETUID",
        "CAP_SETPCAP", "CAP_LINUX_IMMUTABLE", "CAP_NET_BIND_SERVICE", "CAP_NET_BROADCAST", "CAP_NET_ADMIN", "CAP_NET_RAW", "CAP_IPC_LOCK",
        "CAP_IPC_OWNER", "CAP_SYS_MODULE", "CAP_SYS_RAWIO", "CAP_SYS_CHROOT", "CAP_SYS_PTRACE", "CAP_SYS_PACCT", "CAP_SYS_ADMIN",
        "CAP_SYS_BOOT", "CAP_SYS_NICE", "CAP_SYS_RESOURCE", "CAP_SYS_TIME", "CAP_SYS_TTY_CONFIG", "CAP_MKNOD", "CAP_LEASE",
        "CAP_AUDIT_WRITE", "CAP_AUDIT_CONTROL", "CAP_SETFCAP", "CAP_MAC_OVERRIDE", "CAP_MAC_ADMIN", "CAP_SYSLOG", "CAP_WAKE_ALARM",
        "CAP_BLOCK_SUSPEND", "CAP_AUDIT_READ", "CAP_PERFMON", "CAP_BPF", "CAP_CHECKPOINT_RESTORE",
    ];

    /// <summary>moby/profiles: oci/caps/defaults.go.</summary>
    public static readonly IReadOnlyList<string> Default =
    [
        "CAP_CHOWN", "CAP_DAC_OVERRIDE", "CAP_FSETID", "CAP_FOWNER", "CAP_MKNOD", "CAP_NET_RAW", "CAP_SETGID", "CAP_SETUID", "CAP_SETFCAP",
        "CAP_SETPCAP", "CAP_NET_BIND_SERVICE", "CAP_SYS_CHROOT", "CAP_KILL", "CAP_AUDIT_WRITE",
    ];

    /// <summary>
    /// Applies Docker's rules: drop ALL starts from the empty set, add ALL from the full set, and individual names are
    /// applied after that. Unknown names are ignored.
    /// </summary>
    public static IReadOnlyList<string> Of(ContainerSpec container)
    {
        string?[] added = [.. container.CapabilityAdd.Select(CapabilityName.Normalise)];
        string?[] dropped = [.. container.CapabilityDrop.Select(CapabilityName.Normalise)];
        IReadOnlyList<string> basis = added.Contains(CapabilityName.All) ? All : dropped.Contains(CapabilityName.All) ? [] : Default;
        return [.. All.Where(name => (basis.Contains(name) && !dropped.Contains(Short(name))) || added.Contains(Short(name)))];
    }

    private static string Short(string name) => name["CAP_".Length..];
}
