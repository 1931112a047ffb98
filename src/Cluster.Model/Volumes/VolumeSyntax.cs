namespace Cluster.Model.Volumes;

/// <summary>
/// Parses Docker's short mount syntax, <c>[SOURCE:]TARGET[:OPTIONS]</c>: <c>data:/var/lib/data</c>,
/// <c>/srv/www:/www:ro</c>. If the source is a path, it is a directory on the node and is created when missing (unless
/// it is a socket). Any other source is a volume name. Without a source the volume is anonymous.
/// </summary>
public static class VolumeSyntax
{
    public const string Advice = "write [SOURCE:]TARGET[:OPTIONS], such as data:/var/lib/data or /srv/www:/www:ro";

    public static Result<Mount> Parse(string text)
    {
        string[] parts = text.Split(':');
        if (parts.Length > 3 || parts.Contains("")) return ClusterError.Invalid($"'{text}' is not a volume: {Advice}");
        if (parts.Length == 1) return new Mount { Type = MountType.Volume, Target = parts[0] };
        bool isPath = IsPath(parts[0]);
        Result<Mount> mount =
            new Mount
            {
                Type = isPath ? MountType.Bind : MountType.Volume,
                Source = parts[0],
                Target = parts[1],
                CreatesSource = isPath && !IsSocket(parts[0]),
            };
        foreach (string option in parts.Length < 3 ? [] : parts[2].Split(','))
            if (mount.IsOk) mount = WithOption(mount.Value, option);
        return mount;
    }

    public static bool IsPath(string source) => source[0] is '/' or '.' or '~';

    /// <summary>Only its server creates a socket, and cannot do so if a directory has taken its path.</summary>
    public static bool IsSocket(string path) => path.EndsWith(".sock", StringComparison.Ordinal);

    public static Result<Mount> WithOption(Mount mount, string option) => option switch
    {
        "ro" => mount with { ReadOnly = true },
        "nocopy" => mount with { NoCopy = true },
        "private" or "rprivate" or "shared" or "rshared" or "slave" or "rslave" => mount with { Propagation = option },

        // consistent, cached and delegated apply to hosts that run containers in a VM. z and Z set SELinux labels,
        // which containers here do not have.
        "rw" or "consistent" or "cached" or "delegated" or "z" or "Z" => mount,
        _ => ClusterError.Invalid(
            $"unknown option '{option}': you can use ro, rw, nocopy and the propagations rprivate, private, rshared, shared, rslave and slave"),
    };
}
