namespace Cluster.Model.SystemCalls;

/// <summary>
/// The calls that a custom seccomp profile may allow only on a node with <c>--allow privileged</c>, as a deny list.
/// <see cref="DefaultFilter"/> denies all of them, and more. This list must not grow with it: stored services whose
/// profile is a copy of an older Docker default would no longer find a node.
/// </summary>
public static class PrivilegedCalls
{
    private const string Errno = FilterAction.Errno;
    private const uint NotPermitted = 1;
    private const uint NoSuchCall = 38;
    private const uint AddressFamilyVsock = 40;

    /// <summary>CLONE_NEW{NS,CGROUP,UTS,IPC,USER,PID,NET}.</summary>
    private static readonly ulong[] CloneNamespaceFlags =
    [
        0x00020000,
        0x02000000,
        0x04000000,
        0x08000000,
        0x10000000,
        0x20000000,
        0x40000000,
    ];

    /// <summary>The personality bits (linux/personality.h) that a container may set: UNAME26 and PER_LINUX32.</summary>
    private static readonly int[] FreePersonalityBits = [3, 17];

    private static readonly string[] DeniedAlways =
    [
        "_sysctl",
        "add_key",
        "create_module",
        "get_kernel_syms",
        "io_uring_enter",
        "io_uring_register",
        "io_uring_setup",
        "keyctl",
        "nfsservctl",
        "pivot_root",
        "query_module",
        "request_key",
        "swapoff",
        "swapon",
        "sysfs",
        "uselib",
        "userfaultfd",
        "ustat",
        "vm86",
        "vm86old",
    ];

    private static readonly (string Capability, string[] Calls)[] DeniedWithout =
    [
        ("CAP_BPF", ["bpf"]),
        ("CAP_DAC_READ_SEARCH", ["open_by_handle_at"]),
        ("CAP_PERFMON", ["perf_event_open"]),
        ("CAP_SYSLOG", ["syslog"]),
        (
            "CAP_SYS_ADMIN",
            [
                "fanotify_init",
                "fsconfig",
                "fsmount",
                "fsopen",
                "fspick",
                "lookup_dcookie",
                "mount",
                "mount_setattr",
                "move_mount",
                "open_tree",
                "quotactl",
                "quotactl_fd",
                "setdomainname",
                "sethostname",
                "setns",
                "umount",
                "umount2",
                "unshare",
            ]
        ),
        ("CAP_SYS_BOOT", ["kexec_file_load", "kexec_load", "reboot"]),
        ("CAP_SYS_MODULE", ["delete_module", "finit_module", "init_module"]),
        ("CAP_SYS_NICE", ["get_mempolicy", "mbind", "move_pages", "set_mempolicy", "set_mempolicy_home_node"]),
        ("CAP_SYS_PACCT", ["acct"]),
        ("CAP_SYS_PTRACE", ["kcmp", "pidfd_getfd", "process_madvise"]),
        ("CAP_SYS_RAWIO", ["ioperm", "iopl"]),
        ("CAP_SYS_TIME", ["clock_settime", "clock_settime64", "settimeofday", "stime"]),
        ("CAP_SYS_TTY_CONFIG", ["vhangup"]),
    ];

    public static SystemCallFilter For(FilterTarget target)
    {
        List<string> denied = [.. DeniedAlways];
        foreach ((string capability, string[] calls) in DeniedWithout)
        {
            // As in Docker, SYS_ADMIN includes the capabilities that were split off from it.
            bool isPartOfAdmin = capability is "CAP_BPF" or "CAP_PERFMON" or "CAP_SYSLOG";
            bool isOpened = target.Has(capability) || (isPartOfAdmin && target.Has("CAP_SYS_ADMIN"));
            if (!isOpened)
            {
                denied.AddRange(calls);
            }
        }

        denied.Sort(StringComparer.Ordinal);
        List<SystemCallRule> rules = [new(denied, Errno, NotPermitted, [])];
        if (!target.Has("CAP_SYS_ADMIN"))
        {
            // clone3 passes its flags in memory. ENOSYS makes C libraries fall back to clone, whose flags can be
            // checked.
            rules.Add(new SystemCallRule(["clone3"], Errno, NoSuchCall, []));
            foreach (ulong flag in CloneNamespaceFlags)
            {
                rules.Add(
                    new SystemCallRule(
                        ["clone"],
                        Errno,
                        NotPermitted,
                        [new(0, flag, flag, ArgumentCondition.MaskedEqual)]
                    )
                );
            }
        }

        rules.Add(
            new SystemCallRule(
                ["socket"],
                Errno,
                NotPermitted,
                [new(0, AddressFamilyVsock, 0, ArgumentCondition.Equal)]
            )
        );
        rules.AddRange(Personality());
        return new SystemCallFilter(FilterAction.Allow, null, target.NativeArchitectures, [], rules);
    }

    /// <summary>
    /// Allows the same five values as Docker: any combination of the free bits, or all 32 bits, which only queries. A
    /// rule can only match "this bit without that one", so each restricted bit requires the next one, in a ring, and
    /// the last also requires the free bits.
    /// </summary>
    private static IEnumerable<SystemCallRule> Personality()
    {
        int[] ring = [.. Enumerable.Range(0, 32).Except(FreePersonalityBits)];
        IEnumerable<(int Bit, int Demanded)> pairs = ring.Zip(ring.Skip(1).Append(ring[0]))
            .Concat(FreePersonalityBits.Select(free => (ring[^1], free)));
        foreach ((int bit, int demanded) in pairs)
        {
            ArgumentCondition isWithout = new(
                0,
                1UL << bit | 1UL << demanded,
                1UL << bit,
                ArgumentCondition.MaskedEqual
            );
            yield return new SystemCallRule(["personality"], Errno, NotPermitted, [isWithout]);
        }
    }
}
