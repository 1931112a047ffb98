using Cluster.Model.Parsing;
using Cluster.Model.Volumes;

namespace Cluster.Model.Validation;

/// <summary>Validates mounts: targets are absolute and unique, and options appear only where they apply.</summary>
internal static class MountValidator
{
    private const int HighestMode = 0xFFF;

    private static readonly string[] Propagations = ["private", "rprivate", "shared", "rshared", "slave", "rslave"];

    public static ClusterError? Validate(ValueList<Mount> mounts)
    {
        if (mounts.Count > SpecLimits.MaxItems) return ClusterError.Invalid($"{mounts.Count} mounts are too many (at most {SpecLimits.MaxItems})");
        HashSet<string> targets = new(StringComparer.Ordinal);
        foreach (Mount mount in mounts)
        {
            if (Target(mount.Target) is { } target) return target;
            if (!targets.Add(mount.Target.TrimEnd('/')))
                return ClusterError.Invalid($"two mounts have the target '{mount.Target}': each needs its own");
            if ((Source(mount) ?? Options(mount)) is { } error) return error;
        }

        return null;
    }

    private static ClusterError? Target(string target)
    {
        if (target.Contains(TextRules.Placeholder, StringComparison.Ordinal) && target[0] == '/') return null;
        if (!TextRules.IsAbsolutePath(target)) return ClusterError.Invalid($"mount target '{target}' is not an absolute path without '.' and '..'");
        return target.Trim('/').Length == 0 ? ClusterError.Invalid("a mount cannot replace the container's root '/'") : null;
    }

    private static ClusterError? Source(Mount mount)
    {
        bool hasPlaceholder = mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal);
        switch (mount.Type)
        {
            case MountType.Bind when !(hasPlaceholder ? mount.Source[0] == '/' : TextRules.IsAbsolutePath(mount.Source)):
                return ClusterError.Invalid($"bind source '{mount.Source}' is not an absolute path on the node without '.' and '..'");
            case MountType.Volume when mount.Source.Length > 0 && !hasPlaceholder && !IsVolumeName(mount.Source):
                string advice = mount.Source[0] == '/' ? "; for a path on the node use type=bind" : "";
                return ClusterError.Invalid(
                    $"volume name '{mount.Source}' is not allowed: letters, digits, '_', '.' and '-', "
                        + $"the first a letter or digit, at most 128{advice}");
            case MountType.Image when ImageReference.Parse(mount.Source).Error is { } wrong:
                return wrong with { Message = $"mount at '{mount.Target}': the source of type image is an image: {wrong.Message}" };
            case MountType.Cluster:
                return Csi.CsiVolumeSpecValidator.Source(mount.Source);
            case MountType.Tmpfs when mount.Source.Length > 0:
                return ClusterError.Invalid($"tmpfs at '{mount.Target}' has a source: leave it out");
            default:
                return null;
        }
    }

    private static ClusterError? Options(Mount mount)
    {
        string where = $"mount at '{mount.Target}'";
        if (mount.Propagation is { } propagation)
        {
            if (mount.Type != MountType.Bind) return ClusterError.Invalid($"{where}: bind-propagation is for type bind only");
            if (!Propagations.Contains(propagation))
                return ClusterError.Invalid($"{where}: unknown bind-propagation '{propagation}'; you can use {string.Join(", ", Propagations)}");
        }

        if (mount.CreatesSource && mount.Type != MountType.Bind) return ClusterError.Invalid($"{where}: bind-create-src is for type bind only");
        if (mount.IsExternal && mount is not { Type: MountType.Volume, Source.Length: > 0, Storage: null })
            return ClusterError.Invalid($"{where}: external is for an existing named volume, and takes no options");
        if (mount.NoCopy && mount.Type != MountType.Volume) return ClusterError.Invalid($"{where}: volume-nocopy is for type volume only");
        if (mount.Type != MountType.Volume && (mount.Storage is not null || !mount.VolumeLabels.Items.IsEmpty))
            return ClusterError.Invalid($"{where}: volume options and labels are for type volume only");
        if ((VolumeValidator.Validate(mount.VolumeLabels, mount.Storage) ?? (mount.Subpath.Length > 0 ? Subpath(mount) : null)) is { } wrong)
            return wrong with { Message = $"{where}: {wrong.Message}" };
        if (mount.Source.Length == 0 && SizeLimit.Of(mount.VolumeLabels) > 0)
            return ClusterError.Invalid($"{where}: volume option size is for named volumes only: add a source");
        if (mount.Type != MountType.Tmpfs && (mount.TmpfsSizeBytes != 0 || mount.TmpfsMode is not null))
            return ClusterError.Invalid($"{where}: tmpfs-size and tmpfs-mode are for type tmpfs only");
        if (mount.TmpfsSizeBytes < 0) return ClusterError.Invalid($"{where}: tmpfs-size is negative");
        if (mount.TmpfsMode is < 0 or > HighestMode) return ClusterError.Invalid($"{where}: tmpfs-mode is not an octal mode up to 7777");
        return mount.TmpfsOptions.IsEmpty ? null : TmpfsOptions(mount, where);
    }

    /// <summary>The options reach the kernel as they are, so they must be exactly what the parser writes.</summary>
    private static ClusterError? TmpfsOptions(Mount mount, string where)
    {
        if (mount.Type != MountType.Tmpfs) return ClusterError.Invalid($"{where}: tmpfs-opt is for type tmpfs only");
        Result<Mount> parsed = mount with { TmpfsOptions = [] };
        foreach (string option in mount.TmpfsOptions)
            if (parsed.IsOk) parsed = TmpfsSyntax.WithOption(parsed.Value, option);
        if (parsed.Error is { } error) return error with { Message = $"{where}: {error.Message}" };
        return parsed.Value == mount ? null : ClusterError.Invalid(
            $"{where}: tmpfs options must be sorted, and must not repeat a default, the size, the mode or each other");
    }

    /// <summary>Validates the subpath of a volume or image mount.</summary>
    private static ClusterError? Subpath(Mount mount)
    {
        if (mount.Type is not (MountType.Volume or MountType.Image)) return ClusterError.Invalid("a subpath is for types volume and image only");
        if (mount.Storage is not null)
            return ClusterError.Invalid("volume-subpath is only for volumes stored on the node: put the whole path in the device option");
        return mount.Subpath.Contains(TextRules.Placeholder, StringComparison.Ordinal) || !TextRules.IsAbsolutePath("/" + mount.Subpath)
            || mount.Subpath.StartsWith('/')
            ? ClusterError.Invalid($"subpath '{mount.Subpath}' is not a relative path without '.' and '..'")
            : null;
    }

    internal static bool IsVolumeName(string name) =>
        name.Length <= 128 && char.IsAsciiLetterOrDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-');
}
