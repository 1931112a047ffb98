using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Cluster.Containers.Spec;

/// <summary>
/// The properties of this machine that a container's OCI spec depends on. They are read once, so that building a spec
/// is pure.
/// </summary>
internal sealed record HostFacts
{
    public required Architecture Architecture { get; init; }

    /// <summary>The kernel's version.</summary>
    public required Version Kernel { get; init; }

    /// <summary>Only the unified cgroup hierarchy exists.</summary>
    public required bool IsCgroupV2 { get; init; }

    /// <summary>Swap can be limited; otherwise the kernel rejects the setting.</summary>
    public required bool CanLimitSwap { get; init; }

    /// <summary>The <see cref="Model.Doctor.CgroupControllers"/> that this machine lacks.</summary>
    public ValueList<string> MissingControllers { get; init; } = [];

    /// <summary>The capabilities that this process can grant.</summary>
    public required ImmutableSortedSet<string> Capabilities { get; init; }

    /// <summary>The hard limits by OCI name. Higher limits require CAP_SYS_RESOURCE.</summary>
    public required ImmutableSortedDictionary<string, ulong> HardLimits { get; init; }

    /// <summary>The lowest OOM score adjustment that this process can set.</summary>
    public required int LowestOomScoreAdj { get; init; }

    public required string Hostname { get; init; }

    /// <summary>The host path of a static init (tini). Null if none is installed.</summary>
    public string? InitPath { get; init; }

    public bool CanExceedLimits => Capabilities.Contains("CAP_SYS_RESOURCE");
}
