namespace Cluster.Model.SystemCalls;

/// <summary>One container's seccomp filter, as in the OCI runtime specification (linux.seccomp).</summary>
/// <param name="DefaultAction">The action for calls that no rule names.</param>
/// <param name="DefaultErrno">Null means 1 (EPERM).</param>
/// <param name="Architectures">The architectures whose calls are accepted. A call from any other kills the
/// process.</param>
public sealed record SystemCallFilter(
    string DefaultAction, uint? DefaultErrno, IReadOnlyList<string> Architectures, IReadOnlyList<string> Flags, IReadOnlyList<SystemCallRule> Rules);

/// <param name="Arguments">All conditions must hold, except that any one of several on the same argument is
/// enough.</param>
public sealed record SystemCallRule(IReadOnlyList<string> Names, string Action, uint? Errno, IReadOnlyList<ArgumentCondition> Arguments);

/// <param name="Value">With <see cref="MaskedEqual"/>, the mask; <paramref name="ValueTwo"/> is then the expected
/// value.</param>
public sealed record ArgumentCondition(uint Index, ulong Value, ulong ValueTwo, string Comparison)
{
    public const string
        Equal = "SCMP_CMP_EQ", NotEqual = "SCMP_CMP_NE", Less = "SCMP_CMP_LT", LessOrEqual = "SCMP_CMP_LE", Greater = "SCMP_CMP_GT",
        GreaterOrEqual = "SCMP_CMP_GE", MaskedEqual = "SCMP_CMP_MASKED_EQ";

    public static readonly IReadOnlyList<string> Comparisons = [Equal, NotEqual, Less, LessOrEqual, Greater, GreaterOrEqual, MaskedEqual];
}

/// <summary>The actions that a seccomp filter can take on a call.</summary>
public static class FilterAction
{
    public const string Allow = "SCMP_ACT_ALLOW", Errno = "SCMP_ACT_ERRNO";

    private const string Log = "SCMP_ACT_LOG", Trace = "SCMP_ACT_TRACE";

    /// <summary>Excludes SCMP_ACT_NOTIFY, which needs a listener that nodes do not have.</summary>
    public static readonly IReadOnlyList<string> All =
        [Allow, Errno, Log, Trace, "SCMP_ACT_TRAP", "SCMP_ACT_KILL", "SCMP_ACT_KILL_THREAD", "SCMP_ACT_KILL_PROCESS"];

    /// <summary>Whether the action lets the call proceed. With a tracer in the container, the tracer decides.</summary>
    public static bool Passes(string action) => action is Allow or Log or Trace;

    public static bool HasErrno(string action) => action is Errno or Trace;
}

/// <summary>The properties that a profile's rules may depend on.</summary>
/// <param name="Capabilities">The container's capabilities, in the form CAP_CHOWN.</param>
/// <param name="Architecture">The node's architecture, as Go and images name it.</param>
/// <param name="Kernel">The node's kernel version. Null means any.</param>
public sealed record FilterTarget(IReadOnlyList<string> Capabilities, string Architecture, Version? Kernel)
{
    /// <summary>All architectures that a node can have.</summary>
    public static readonly IReadOnlyList<string> KnownArchitectures = ["amd64", "arm64"];

    /// <summary>The processor's native system call ABI, and the older ones that it also supports.</summary>
    public IReadOnlyList<string> NativeArchitectures => Architecture switch
    {
        "amd64" => ["SCMP_ARCH_X86_64", "SCMP_ARCH_X86", "SCMP_ARCH_X32"],
        "arm64" => ["SCMP_ARCH_AARCH64", "SCMP_ARCH_ARM"],
        _ => [],
    };

    public bool Has(string capability) => Capabilities.Contains(capability, StringComparer.Ordinal);
}
