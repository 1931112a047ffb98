using Cluster.Agent.Hosting;

namespace Cluster.Containers.Spec;

/// <summary>
/// The AppArmor profile of containers that name none. It leaves ordinary programs alone, and takes away what reaches
/// the host: mounts, the kernel's settings in /proc and /sys, and processes that have another profile.
/// </summary>
internal static class DefaultAppArmorProfile
{
    public const string Name = "cluster-default";

    /// <summary>
    /// It includes no file of the host, so it means the same on every distribution. The ABI is pinned, because newer
    /// ones deny whatever a profile does not mention, such as Unix sockets and user namespaces.
    /// </summary>
    public static string Text { get; } =
        $$"""
            abi <abi/3.0>,

            profile {{Name}} flags=(attach_disconnected,mediate_deleted) {
              # Capabilities, namespaces and the seccomp filter limit these.
              capability,
              file,
              network,
              unix,

              umount,
              deny mount,
              deny pivot_root,

              # The other side's profile decides who may signal or inspect a container. So this also works where
              # runc, crun or clusterd have a profile of their own.
              signal (receive),
              ptrace (readby, tracedby),

              # A runtime's profile may be stacked onto this one.
              signal (send) peer={{Name}},
              signal (send) peer={{Name}}//&*,
              ptrace (read, trace) peer={{Name}},
              ptrace (read, trace) peer={{Name}}//&*,

              # In /proc, only the directories of processes and the limits of shared memory are writable.
              deny /proc/[^0-9s]** w,
            {{DenyAllBut("/proc/s", "ys/kernel/shm", "w")}}

              # In /sys, only cgroups are.
            {{DenyAllBut("/sys/", "fs/cgroup/", "wlkx")}}

              # These reveal the host's memory, firmware, power consumption and security policy, or restart it.
              deny /proc/{kcore,sysrq-trigger} rwlkx,
              deny /sys/{firmware,devices/virtual/powercap,kernel/security}/** rwlkx,
            }

            """;

    /// <summary>Loads the profile into the kernel, or replaces it there, also for running containers.</summary>
    /// <exception cref="IOException">The parser is missing, or has failed.</exception>
    public static async Task LoadAsync(CancellationToken ct)
    {
        string[] arguments = ["--replace", "--skip-cache"];
        (int code, _, string errors) = await Tool.RunAsync("apparmor_parser", "apparmor", arguments, Text, ct);
        if (code != 0)
        {
            throw new IOException($"apparmor_parser exited with code {code}: {errors.Trim()}");
        }
    }

    /// <summary>
    /// Denies the paths that begin with <paramref name="start"/>, unless they continue with <paramref name="allowed"/>.
    /// A denial has no exceptions in AppArmor, so there is one rule for each character at which a path can deviate.
    /// </summary>
    private static string DenyAllBut(string start, string allowed, string permissions) =>
        string.Join(
            '\n',
            allowed.Select((next, index) => $"  deny {start}{allowed[..index]}[^{next}]** {permissions},")
        );
}
