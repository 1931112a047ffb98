using Cluster.Model.Volumes;

namespace Cluster.Model.Parsing;

/// <summary>
/// The values of <c>--mount</c>: <c>type=bind,src=/data,dst=/data,ro</c>, <c>type=volume,src=db,dst=/var/lib/db</c>,
/// <c>type=tmpfs,dst=/run,tmpfs-size=64m,tmpfs-mode=1777</c>, <c>type=image,src=lab/tools:1,dst=/tools</c>. Without a
/// type it is a volume, as in Docker.
/// </summary>
public static class MountSyntax
{
    private const string Known =
        "type, source (src), target (dst, destination), readonly (ro), data, bind-propagation, bind-create-src, volume-nocopy, volume-opt, "
            + "volume-label, volume-subpath, volume-driver, image-subpath, tmpfs-size, tmpfs-mode, tmpfs-opt";

    /// <summary>Docker's options that are rejected, with the reason for each.</summary>
    private static readonly Dictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        ["bind-nonrecursive"] = "submounts of the source are always included",
        ["bind-recursive"] = "submounts of the source are always included, and readonly applies to them too: leave it out",
        ["consistency"] = "it is for Docker on a Mac, and has no effect on Linux: leave it out",
    };

    public static Result<Mount> Parse(string text)
    {
        Result<IReadOnlyList<(string Key, string? Value)>> fields = KeyValueFields.Parse(text);
        if (fields.Error is { } badFields) return badFields;
        Mount mount = new() { Type = MountType.Volume, Target = "" };
        foreach ((string key, string? value) in fields.Value)
        {
            Result<Mount> next = With(mount, key, value);
            if (next.Error is { } error) return error with { Message = $"mount '{text}': {error.Message}" };
            mount = next.Value;
        }

        if (mount.Target.Length == 0) return ClusterError.Invalid($"mount '{text}' names no target: add target=/path");
        return Misplaced(mount, fields.Value) is { } misplaced ? ClusterError.Invalid($"mount '{text}': {misplaced}") : mount;
    }

    /// <summary>
    /// Returns an error about a misplaced option that the parsed mount alone does not reveal, or null if there is none.
    /// </summary>
    private static string? Misplaced(Mount mount, IReadOnlyList<(string Key, string? Value)> fields)
    {
        foreach ((string key, string? value) in fields)
        {
            if (key == "volume-subpath" && mount.Type != MountType.Volume) return $"{key} is for type volume only";
            if (key == "image-subpath" && mount.Type != MountType.Image) return $"{key} is for type image only";
            if (key is "readonly" or "ro" && mount.Type == MountType.Image && !KeyValueFields.Boolean(key, value).Value)
                return "image mounts are always read-only: leave readonly out";
        }

        return null;
    }

    private static Result<Mount> With(Mount mount, string key, string? value)
    {
        switch (key)
        {
            case "type":
                return value?.ToLowerInvariant() switch
                {
                    "bind" => mount with { Type = MountType.Bind },
                    "volume" => mount with { Type = MountType.Volume },
                    "tmpfs" => mount with { Type = MountType.Tmpfs },
                    "image" => mount with { Type = MountType.Image },
                    "npipe" => ClusterError.Unsupported("type npipe is for Windows containers; you can use bind, volume, tmpfs, image and cluster"),
                    "cluster" => mount with { Type = MountType.Cluster },
                    _ => ClusterError.Invalid($"unknown type '{value}'; you can use bind, volume, tmpfs, image and cluster"),
                };
            case "source" or "src":
                return mount with { Source = value ?? "" };
            case "target" or "dst" or "destination":
                return mount with { Target = value ?? "" };
            case "readonly" or "ro":
                Result<bool> readOnly = KeyValueFields.Boolean(key, value);
                return readOnly.Error is { } badReadOnly ? badReadOnly : mount with { ReadOnly = readOnly.Value };
            case "data":
                Result<DataUse> use = MountData.Parse(value ?? "");
                return use.Error is { } badUse ? badUse with { Message = $"data: {badUse.Message}" } : mount with { Data = use.Value };
            case "bind-create-src":
                Result<bool> creates = KeyValueFields.Boolean(key, value);
                return creates.Error is { } badCreates ? badCreates : mount with { CreatesSource = creates.Value };
            case "volume-nocopy":
                Result<bool> noCopy = KeyValueFields.Boolean(key, value);
                return noCopy.Error is { } badNoCopy ? badNoCopy : mount with { NoCopy = noCopy.Value };
            case "volume-driver":
                return value is "local" ? mount : ClusterError.Unsupported(
                    $"volume-driver '{value}': the only allowed value is local; volumes of CSI drivers have type=cluster");
            case "volume-opt":
                return WithOption(mount, value ?? "");
            case "volume-label":
                Result<Labels> labels = LabelSyntax.Parse([value ?? ""]);
                return labels.Error is { } badLabel
                    ? badLabel
                    : mount with { VolumeLabels = Labels.From(mount.VolumeLabels.Items.Concat(labels.Value.Items)) };
            case "volume-subpath" or "image-subpath":
                return value is { Length: > 0 } ? mount with { Subpath = value } : ClusterError.Invalid($"{key} names no path");
            case "bind-propagation":
                return mount with { Propagation = value };
            case "tmpfs-size":
                Result<long> size = ByteSize.Parse(value ?? "");
                return size.Error is { } badSize ? badSize : mount with { TmpfsSizeBytes = size.Value };
            case "tmpfs-opt":
                return TmpfsSyntax.WithOption(mount, value ?? "");
            case "tmpfs-mode":
                return TryParseOctal(value, out int mode)
                    ? mount with { TmpfsMode = mode }
                    : ClusterError.Invalid($"tmpfs-mode '{value}' is not an octal mode such as 1777");
            default:
                return Refused.TryGetValue(key, out string? reason)
                    ? ClusterError.Unsupported($"{key} is not supported: {reason}")
                    : ClusterError.Invalid($"unknown option '{key}'; you can use {Known}");
        }
    }

    /// <summary>Applies an option such as <c>volume-opt=type=nfs</c>.</summary>
    private static Result<Mount> WithOption(Mount mount, string option)
    {
        string[] parts = option.Split('=', 2);
        if (parts.Length < 2) return ClusterError.Invalid($"volume-opt '{option}' has no value: write volume-opt=type=nfs");
        return LocalVolumeOptions.Apply(mount, parts[0], parts[1]);
    }

    private static bool TryParseOctal(string? text, out int mode)
    {
        mode = 0;
        if (text is not { Length: >= 1 and <= 5 } || text.Any(c => c is < '0' or > '7')) return false;
        mode = Convert.ToInt32(text, 8);
        return mode <= 0xFFF;
    }
}
