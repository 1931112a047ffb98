using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Model.SystemCalls;

namespace Cluster.Containers.Spec;

/// <summary>The parts of the OCI runtime specification (1.0.2, config.json) that are used. Absent parts are null and not written.</summary>
internal sealed record OciSpec
{
    public string OciVersion { get; init; } = "1.0.2";

    public required OciProcess Process { get; init; }

    public required OciRoot Root { get; init; }

    public required string Hostname { get; init; }

    public required IReadOnlyList<OciMount> Mounts { get; init; }

    public required OciLinux Linux { get; init; }

    public OciHooks? Hooks { get; init; }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, OciSpecContext.Default.OciSpec);
}

internal sealed record OciRoot(string Path, bool Readonly);

internal sealed record OciMount(string Destination, string Type, string Source, IReadOnlyList<string> Options);

internal sealed record OciProcess
{
    public bool Terminal { get; init; }

    public required OciUser User { get; init; }

    public required IReadOnlyList<string> Args { get; init; }

    public required IReadOnlyList<string> Env { get; init; }

    public required string Cwd { get; init; }

    public required OciCapabilities Capabilities { get; init; }

    public IReadOnlyList<OciRlimit>? Rlimits { get; init; }

    public bool NoNewPrivileges { get; init; }

    public string? ApparmorProfile { get; init; }

    public int OomScoreAdj { get; init; }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, OciSpecContext.Default.OciProcess);
}

internal sealed record OciUser(uint Uid, uint Gid, IReadOnlyList<uint> AdditionalGids)
{
    /// <summary>As in Docker, the primary group is a supplementary one too, so that a setgid program cannot drop it.</summary>
    public static OciUser Of(ResolvedUser user) => new(user.Uid, user.Gid, [.. user.AdditionalGids.Prepend(user.Gid).Distinct()]);
}

internal sealed record OciCapabilities(
    IReadOnlyList<string> Bounding, IReadOnlyList<string>? Effective, IReadOnlyList<string>? Permitted)
{
    /// <summary>Only root starts with the capabilities; other users can regain them up to the bounding set.</summary>
    public static OciCapabilities Of(uint uid, IReadOnlyList<string> bound) => uid == 0 ? new(bound, bound, bound) : new(bound, null, null);
}

internal sealed record OciRlimit(string Type, ulong Hard, ulong Soft);

internal sealed record OciLinux
{
    public IReadOnlyDictionary<string, string>? Sysctl { get; init; }

    public required OciResources Resources { get; init; }

    public required string CgroupsPath { get; init; }

    public required IReadOnlyList<OciNamespace> Namespaces { get; init; }

    public IReadOnlyList<OciDevice>? Devices { get; init; }

    /// <summary>
    /// If null, mounts made in the container do not propagate, regardless of the mounts' own options.
    /// </summary>
    public string? RootfsPropagation { get; init; }

    /// <summary>If null, every system call is allowed.</summary>
    public OciSeccomp? Seccomp { get; init; }

    public required IReadOnlyList<string> MaskedPaths { get; init; }

    public required IReadOnlyList<string> ReadonlyPaths { get; init; }
}

internal sealed record OciDevice(string Path, string Type, long Major, long Minor, uint FileMode, uint Uid, uint Gid);

/// <summary>Host programs that run at given points of a container's lifecycle.</summary>
internal sealed record OciHooks
{
    public IReadOnlyList<OciHook>? Prestart { get; init; }

    public IReadOnlyList<OciHook>? CreateRuntime { get; init; }

    public IReadOnlyList<OciHook>? CreateContainer { get; init; }

    public IReadOnlyList<OciHook>? StartContainer { get; init; }

    public IReadOnlyList<OciHook>? Poststart { get; init; }

    public IReadOnlyList<OciHook>? Poststop { get; init; }

    public OciHooks With(string name, OciHook hook) => name switch
    {
        "prestart" => this with { Prestart = [.. Prestart ?? [], hook] },
        "createRuntime" => this with { CreateRuntime = [.. CreateRuntime ?? [], hook] },
        "createContainer" => this with { CreateContainer = [.. CreateContainer ?? [], hook] },
        "startContainer" => this with { StartContainer = [.. StartContainer ?? [], hook] },
        "poststart" => this with { Poststart = [.. Poststart ?? [], hook] },
        "poststop" => this with { Poststop = [.. Poststop ?? [], hook] },
        _ => throw new RuntimeException($"unknown device hook '{name}'", IsTemporary: false),
    };
}

internal sealed record OciHook(string Path, IReadOnlyList<string> Args, IReadOnlyList<string> Env);

internal sealed record OciNamespace(string Type, string? Path = null);

internal sealed record OciResources
{
    public required IReadOnlyList<OciDeviceRule> Devices { get; init; }

    public OciMemory? Memory { get; init; }

    public OciCpu? Cpu { get; init; }

    public OciPids? Pids { get; init; }

    [JsonPropertyName("blockIO")]
    public OciBlockIo? BlockIo { get; init; }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, OciSpecContext.Default.OciResources);
}

internal sealed record OciDeviceRule(bool Allow, string Access, string? Type = null, long? Major = null, long? Minor = null);

internal sealed record OciMemory(long? Limit, long? Reservation, long? Swap);

internal sealed record OciCpu(long? Quota, ulong? Period)
{
    public ulong? Shares { get; init; }

    public string? Cpus { get; init; }

    public string? Mems { get; init; }
}

internal sealed record OciBlockIo
{
    public int? Weight { get; init; }

    public IReadOnlyList<OciDeviceWeight>? WeightDevice { get; init; }

    public IReadOnlyList<OciDeviceRate>? ThrottleReadBpsDevice { get; init; }

    public IReadOnlyList<OciDeviceRate>? ThrottleWriteBpsDevice { get; init; }

    [JsonPropertyName("throttleReadIOPSDevice")]
    public IReadOnlyList<OciDeviceRate>? ThrottleReadIopsDevice { get; init; }

    [JsonPropertyName("throttleWriteIOPSDevice")]
    public IReadOnlyList<OciDeviceRate>? ThrottleWriteIopsDevice { get; init; }
}

internal sealed record OciDeviceWeight(long Major, long Minor, long Weight);

internal sealed record OciDeviceRate(long Major, long Minor, long Rate);

internal sealed record OciPids(long Limit);

internal sealed record OciSeccomp(
    string DefaultAction, uint? DefaultErrnoRet, IReadOnlyList<string> Architectures, IReadOnlyList<string>? Flags,
    IReadOnlyList<OciSyscall> Syscalls)
{
    public static OciSeccomp Of(SystemCallFilter filter) => new(
        filter.DefaultAction, filter.DefaultErrno, filter.Architectures, filter.Flags.Count > 0 ? filter.Flags : null,
        [.. filter.Rules.Select(Of)]);

    private static OciSyscall Of(SystemCallRule rule) => new(
        rule.Names, rule.Action, rule.Errno,
        rule.Arguments.Count == 0 ? null : [.. rule.Arguments.Select(one => new OciSyscallArg(one.Index, one.Value, one.ValueTwo, one.Comparison))]);
}

internal sealed record OciSyscall(IReadOnlyList<string> Names, string Action, uint? ErrnoRet, IReadOnlyList<OciSyscallArg>? Args = null);

internal sealed record OciSyscallArg(uint Index, ulong Value, ulong ValueTwo, string Op);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(OciSpec))]
internal sealed partial class OciSpecContext : JsonSerializerContext;
