using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>Docker's <c>--tmpfs</c>: <c>PATH[:OPTIONS]</c>, with options of the kernel such as <c>size=64m,mode=1777</c>.</summary>
public static class TmpfsSyntax
{
    private const string Allowed =
        "size=64m or size=10%, mode=1777, uid=NUMBER, gid=NUMBER, nr_inodes=NUMBER, ro, exec, "
        + "suid, dev, noatime, nodiratime, strictatime and noswap";

    public static Result<Mount> Parse(string text)
    {
        int colon = text.IndexOf(':', StringComparison.Ordinal);
        Result<Mount> mount = new Mount { Type = MountType.Tmpfs, Target = colon < 0 ? text : text[..colon] };
        foreach (string option in colon < 0 ? [] : text[(colon + 1)..].Split(',', StringSplitOptions.RemoveEmptyEntries))
            if (mount.IsOk) mount = WithOption(mount.Value, option);
        return mount;
    }

    /// <summary>The options that <see cref="Parse"/> turns into this mount again.</summary>
    public static IEnumerable<string> OptionsOf(Mount mount)
    {
        if (mount.TmpfsSizeBytes > 0) yield return $"size={mount.TmpfsSizeBytes}";
        if (mount.TmpfsMode is { } mode) yield return $"mode={Convert.ToString(mode, 8)}";
        if (mount.ReadOnly) yield return "ro";
        foreach (string option in mount.TmpfsOptions) yield return option;
    }

    /// <summary>
    /// Adds one option. A later option replaces an earlier one that contradicts it, as with mount(8).
    /// </summary>
    public static Result<Mount> WithOption(Mount mount, string option) => option.Split('=', 2) switch
    {
        ["size", [.. var percent, '%']] when NumberOf(percent) is > 0 and <= 100 and var share =>
            Replace(mount with { TmpfsSizeBytes = 0 }, $"size={share}%", "size"),
        ["size", var text] when ByteSize.Parse(text) is { IsOk: true, Value: var size } =>
            Replace(mount with { TmpfsSizeBytes = size }, null, "size"),
        ["mode", { Length: > 0 and <= 5 } mode] when mode.All(c => c is >= '0' and <= '7')
            && Convert.ToInt32(mode, 8) is <= 0xFFF and var bits => mount with { TmpfsMode = bits },
        [("uid" or "gid") and var name, var text] when NumberOf(text) is { } id =>
            Replace(mount, id == 0 ? null : $"{name}={id}", name),
        ["nr_inodes", var text] when ByteSize.Parse(text) is { IsOk: true, Value: var count } =>
            Replace(mount, $"nr_inodes={count}", "nr_inodes"),
        ["ro" or "rw"] => mount with { ReadOnly = option == "ro" },
        ["exec" or "suid" or "dev" or "nodiratime" or "noswap"] => Replace(mount, option, option),
        ["noexec" or "nosuid" or "nodev"] => Replace(mount, null, option[2..]),
        ["diratime"] => Replace(mount, null, "nodiratime"),
        ["noatime" or "strictatime"] => Replace(mount, option, "noatime", "strictatime"),
        ["atime" or "relatime"] => Replace(mount, null, "noatime", "strictatime"),

        // These options are the default, or mean nothing for a file system in memory.
        ["defaults" or "private" or "rprivate" or "sync" or "async" or "dirsync"] => mount,
        _ => ClusterError.Invalid($"option '{option}' is not supported: you can use {Allowed}"),
    };

    private static int? NumberOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;

    /// <summary>Defaults are not stored and the rest is sorted, so that equal mounts have equal specs.</summary>
    private static Mount Replace(Mount mount, string? option, params string[] names) => mount with
    {
        TmpfsOptions = mount.TmpfsOptions.Where(other => !names.Contains(other.Split('=')[0]))
            .Concat(option is null ? [] : [option]).Order(StringComparer.Ordinal).ToValueList(),
    };
}
