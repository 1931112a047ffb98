namespace Cluster.Model.SystemCalls;

/// <summary>
/// The default seccomp filter. It allows what Docker's default profile of May 2026 allows, and is stricter about
/// creating sockets. It is an allow list, because a deny list cannot name calls that are newer than the node's
/// libseccomp. runc makes those fail with ENOSYS, so programs fall back to older calls.
/// </summary>
public static class DefaultFilter
{
    private const uint NotPermitted = 1;
    private const uint NoSuchCall = 38;

    /// <summary>AF_ALG, the kernel's crypto API.</summary>
    private const ulong CryptoFamily = 38;

    /// <summary>AF_VSOCK, which reaches the hypervisor from any network namespace.</summary>
    private const ulong VsockFamily = 40;

    /// <summary>AF_MCTP, the highest address family.</summary>
    private const ulong MaxFamily = 45;

    /// <summary>SYS_SOCKET, the operation of socketcall that creates a socket.</summary>
    private const ulong CreateSocket = 1;

    /// <summary>CLONE_NEW{NS,CGROUP,UTS,IPC,USER,PID,NET}.</summary>
    private const ulong CloneNamespaceFlags = 0x7e020000;

    /// <summary>Any combination of PER_LINUX32 and UNAME26, and the value that only queries.</summary>
    private static readonly ulong[] Personalities = [0, 0x8, 0x20000, 0x20008, 0xffffffff];

    private static readonly (string Capability, string[] Calls)[] AllowedWith =
    [
        ("CAP_BPF", ["bpf"]),
        ("CAP_DAC_READ_SEARCH", ["open_by_handle_at"]),
        ("CAP_PERFMON", ["perf_event_open"]),
        ("CAP_SYSLOG", ["syslog"]),
        ("CAP_SYS_ADMIN",
        [
            "bpf", "clone", "clone3", "fanotify_init", "fsconfig", "fsmount", "fsopen", "fspick", "lookup_dcookie",
            "lsm_get_self_attr", "lsm_list_modules", "lsm_set_self_attr", "mount", "mount_setattr", "move_mount",
            "open_tree", "perf_event_open", "quotactl", "quotactl_fd", "setdomainname", "sethostname", "setns",
            "syslog", "umount", "umount2", "unshare",
        ]),
        ("CAP_SYS_BOOT", ["reboot"]),
        ("CAP_SYS_CHROOT", ["chroot"]),
        ("CAP_SYS_MODULE", ["delete_module", "finit_module", "init_module"]),
        ("CAP_SYS_NICE", ["get_mempolicy", "mbind", "set_mempolicy", "set_mempolicy_home_node"]),
        ("CAP_SYS_PACCT", ["acct"]),
        ("CAP_SYS_PTRACE", ["kcmp", "pidfd_getfd", "process_madvise"]),
        ("CAP_SYS_RAWIO", ["ioperm", "iopl"]),
        ("CAP_SYS_TIME", ["clock_settime", "clock_settime64", "settimeofday", "stime"]),
        ("CAP_SYS_TTY_CONFIG", ["vhangup"]),
    ];

    public static SystemCallFilter For(FilterTarget target)
    {
        SortedSet<string> allowed = new(DefaultAllowedCalls.On(target.Architecture), StringComparer.Ordinal);
        foreach ((string capability, string[] calls) in AllowedWith)
        {
            if (target.Has(capability))
            {
                allowed.UnionWith(calls);
            }
        }

        List<SystemCallRule> rules = [.. SocketRules(), new([.. allowed], FilterAction.Allow, null, [])];
        rules.AddRange(Personalities.Select(static value => AllowIf("personality", ArgumentCondition.Equal, value)));
        if (!target.Has("CAP_SYS_ADMIN"))
        {
            // clone3 passes its flags in memory. ENOSYS makes C libraries fall back to clone, whose flags can be
            // checked.
            rules.Add(new SystemCallRule(["clone3"], FilterAction.Errno, NoSuchCall, []));
            ArgumentCondition createsNoNamespace = new(0, CloneNamespaceFlags, 0, ArgumentCondition.MaskedEqual);
            rules.Add(new SystemCallRule(["clone"], FilterAction.Allow, null, [createsNoNamespace]));
        }

        return new SystemCallFilter(FilterAction.Errno, NotPermitted, target.NativeArchitectures, [], rules);
    }

    private static IEnumerable<SystemCallRule> SocketRules()
    {
        // socketcall of 32-bit x86 passes the family in memory, so libseccomp turns any rule that allows socket into
        // one that allows all families there. This rule must come first to override that. It needs a mask, or
        // libseccomp reports a conflict, and an error other than the default one, or runc drops it.
        ArgumentCondition createsSocket = new(0, byte.MaxValue, CreateSocket, ArgumentCondition.MaskedEqual);
        yield return new SystemCallRule(["socketcall"], FilterAction.Errno, NoSuchCall, [createsSocket]);

        // The filter compares 64 bits and the kernel reads 32, so "greater than" would let every family through.
        yield return AllowIf("socket", ArgumentCondition.Less, CryptoFamily);
        for (ulong family = CryptoFamily + 1; family <= MaxFamily; family++)
        {
            if (family != VsockFamily)
            {
                yield return AllowIf("socket", ArgumentCondition.Equal, family);
            }
        }
    }

    /// <summary>Allows a call depending on its first argument.</summary>
    private static SystemCallRule AllowIf(string call, string comparison, ulong value) =>
        new([call], FilterAction.Allow, null, [new ArgumentCondition(0, value, 0, comparison)]);
}
