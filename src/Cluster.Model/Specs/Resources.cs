namespace Cluster.Model.Specs;

/// <summary>An amount of a node's resources. 0 is "none" in a reservation, "unlimited" in a limit.</summary>
public readonly record struct Resources(long NanoCpus, long MemoryBytes)
{
    public static Resources operator +(Resources a, Resources b) => new(a.NanoCpus + b.NanoCpus, a.MemoryBytes + b.MemoryBytes);

    public static Resources operator -(Resources a, Resources b) => new(a.NanoCpus - b.NanoCpus, a.MemoryBytes - b.MemoryBytes);
}

public sealed record ResourceRequirements
{
    public Resources Limits { get; init; }

    public Resources Reservations { get; init; }

    /// <summary>The amounts of generic resources that each task reserves on its node.</summary>
    public ValueList<GenericResource> Generic { get; init; } = [];

    /// <summary>The maximum number of processes in the container; 0 is unlimited.</summary>
    public long PidsLimit { get; init; }

    /// <summary>Swap beyond the memory limit; -1 is unlimited. Null means no swap.</summary>
    public long? SwapBytes { get; init; }

    public CgroupLimits Cgroup { get; init; } = CgroupLimits.None;

    /// <summary>The most that the container may write outside its mounts; 0 is unlimited.</summary>
    public long LayerBytes { get; init; }

    /// <summary>Whether it has a setting that managers and nodes below <see cref="FeatureLevels.Fourth"/> do not know.</summary>
    public bool NeedsFourthLevel() => Cgroup != CgroupLimits.None || LayerBytes > 0 || Generic.Any(static one => one.IsDevice);
}
