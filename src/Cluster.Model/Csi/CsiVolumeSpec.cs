namespace Cluster.Model.Csi;

/// <summary>A cluster volume as a user asks for it. Fields and words are those of Swarm.</summary>
public sealed record CsiVolumeSpec
{
    /// <summary>A mount whose source begins with this takes any volume of the group.</summary>
    public const string GroupPrefix = "group:";

    public required string Name { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    /// <summary>The name that the driver reports, such as <c>nfs.csi.k8s.io</c>.</summary>
    public required string Driver { get; init; }

    /// <summary>The driver's parameters, which Kubernetes keeps in a StorageClass.</summary>
    public Labels Options { get; init; } = Labels.Empty;

    public string Group { get; init; } = "";

    /// <summary>Containers get a block device in place of a directory.</summary>
    public bool IsBlock { get; init; }

    public string FsType { get; init; } = "";

    public ValueList<string> MountFlags { get; init; } = [];

    /// <summary>The scope <c>multi</c>: several nodes may use the volume at once.</summary>
    public bool IsMultiNode { get; init; }

    public CsiSharing Sharing { get; init; }

    /// <summary>The least size. 0 leaves it to the driver.</summary>
    public long RequiredBytes { get; init; }

    /// <summary>The largest size. 0 means no limit.</summary>
    public long LimitBytes { get; init; }

    /// <summary>The volume must be reachable from one of these topologies.</summary>
    public ValueList<Labels> Requisite { get; init; } = [];

    public ValueList<Labels> Preferred { get; init; } = [];

    /// <summary>Maps the driver's keys to the names of secrets. Each call gets their newest contents.</summary>
    public Labels Secrets { get; init; } = Labels.Empty;

    public CsiAvailability Availability { get; init; }

    /// <summary><c>VOLUME@SNAPSHOT</c>, or empty for an empty volume.</summary>
    public string FromSnapshot { get; init; } = "";

    /// <summary>Whether at most one node may have the volume at a time.</summary>
    public bool IsExclusive => !IsMultiNode || Sharing == CsiSharing.None;

    public string Scope => IsMultiNode ? "multi" : "single";

    public string Type => IsBlock ? "block" : "mount";
}

/// <summary>How many tasks may use a volume at once: one, readers, readers and one writer, or all.</summary>
public enum CsiSharing { None, ReadOnly, OneWriter, All }

/// <summary>A paused volume gets no new tasks. A drained one also loses those that it has.</summary>
public enum CsiAvailability { Active, Pause, Drain }

/// <summary>Reads and writes the words of flags, Compose files and Docker's API.</summary>
public static class CsiSyntax
{
    public static string Word(this CsiSharing sharing) => sharing.ToString().ToLowerInvariant();

    public static string Word(this CsiAvailability availability) => availability.ToString().ToLowerInvariant();

    public static Result<CsiSharing> Sharing(string text) => Choose(text, Enum.GetValues<CsiSharing>(), Word);

    public static Result<CsiAvailability> Availability(string text) =>
        Choose(text, Enum.GetValues<CsiAvailability>(), Word);

    public static Result<bool> IsMultiNode(string scope) =>
        Choose(scope, [false, true], static isMulti => isMulti ? "multi" : "single");

    public static Result<bool> IsBlock(string type) =>
        Choose(type, [false, true], static isBlock => isBlock ? "block" : "mount");

    /// <summary>Reads a topology such as <c>region=north,zone=a</c>.</summary>
    public static Result<Labels> Topology(string text) => Pairs(text.Split(','));

    public static Result<Labels> Pairs(IEnumerable<string> pairs)
    {
        Labels map = Labels.Empty;
        foreach (string pair in pairs)
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } key, var value])
                return ClusterError.Invalid($"'{pair}' is not allowed: write KEY=VALUE");
            map = map.With(key, value);
        }

        return map;
    }

    public static string Format(Labels topology) =>
        string.Join(',', topology.Items.Select(static segment => $"{segment.Key}={segment.Value}"));

    private static Result<T> Choose<T>(string text, T[] values, Func<T, string> word)
    {
        int index = Array.FindIndex(values, value => word(value) == text);
        if (index >= 0) return values[index];
        return ClusterError.Invalid($"'{text}' is not allowed: {string.Join(", ", values.Select(word))}");
    }
}
