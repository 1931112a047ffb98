using Cluster.Model.Validation;

namespace Cluster.Model.Csi;

/// <summary>Validates cluster volumes and their mounts, as far as that needs no state.</summary>
public static class CsiVolumeSpecValidator
{
    /// <summary>The most characters of a spec, and of a driver's answer. The record is written at every call.</summary>
    public const int MaxText = 16 * 1024;

    public static ClusterError? Validate(CsiVolumeSpec spec)
    {
        if (Name("volume", spec.Name) is { } badName) return badName;
        ClusterError? error = Name("driver", spec.Driver) ?? (spec.Group.Length > 0 ? Name("group", spec.Group) : null)
            ?? TextRules.Labels("labels", spec.Labels) ?? TextRules.Labels("options", spec.Options)
            ?? TextRules.Labels("secrets", spec.Secrets) ?? TextRules.Texts("mount flags", spec.MountFlags)
            ?? (Find(spec) is { } problem ? ClusterError.Invalid(problem) : null);
        return error is null ? null : error with { Message = $"volume {spec.Name}: {error.Message}" };
    }

    public static ClusterError? Name(string noun, string name) => TextRules.IsObjectName(name)
        ? null
        : ClusterError.Invalid($"{noun} name '{name}' is not allowed: {TextRules.ObjectNameForm}");

    /// <summary>Checks the source of a mount of type cluster.</summary>
    public static ClusterError? Source(string source) =>
        TextRules.IsObjectName(GroupOf(source) ?? source) ? null : ClusterError.Invalid(
            $"the source '{source}' of a mount of type cluster is not allowed: write the name of a volume, or group:NAME");

    /// <summary>The scheduler gives out cluster volumes, so a container of one machine can have none.</summary>
    public static ClusterError? RefuseOutsideServices(ContainerSpec container) =>
        container.Mounts.Any(static mount => mount.Type == MountType.Cluster) || CsiDriver.IsDriver(container)
            ? ClusterError.Invalid("only services can mount cluster volumes or be CSI drivers: use 'cluster service create'")
            : null;

    /// <summary>Returns the group that a mount's source names, or null if it names a volume.</summary>
    public static string? GroupOf(string source) => source.StartsWith(CsiVolumeSpec.GroupPrefix, StringComparison.Ordinal)
        ? source[CsiVolumeSpec.GroupPrefix.Length..]
        : null;

    public static long LengthOf(IEnumerable<Labels> maps) =>
        maps.Sum(static map => 4 + map.Items.Sum(static pair => 4L + pair.Key.Length + pair.Value.Length));

    public static long LengthOf(CsiVolumeSpec spec) =>
        LengthOf([spec.Labels, spec.Options, spec.Secrets, .. spec.Requisite, .. spec.Preferred])
            + spec.FsType.Length + spec.MountFlags.Sum(static flag => flag.Length + 2L);

    private static string? Find(CsiVolumeSpec spec) => spec switch
    {
        { Driver: "local" } => "the driver local has no cluster volumes: name a CSI driver",
        { RequiredBytes: < 0 } or { LimitBytes: < 0 } => "a size is negative",
        { LimitBytes: > 0 } when spec.RequiredBytes > spec.LimitBytes => "the required size is above the limit",
        { IsBlock: true } when spec.FsType.Length > 0 || !spec.MountFlags.IsEmpty =>
            "a block volume has no file system type and no mount flags",
        _ when spec.Requisite.Concat(spec.Preferred).Any(static place => place.Items.IsEmpty) => "a topology is empty",
        { Requisite.IsEmpty: false } when spec.Preferred.Except(spec.Requisite).FirstOrDefault() is { } place =>
            $"the preferred topology {CsiSyntax.Format(place)} is not among the required ones",
        { FromSnapshot.Length: > 0 } when spec.FromSnapshot.Split('@') is not [_, _] =>
            $"'{spec.FromSnapshot}' is not a snapshot: write VOLUME@SNAPSHOT",
        _ when LengthOf(spec) > MaxText => $"its settings are too long (at most {MaxText} characters)",
        _ => null,
    };
}
