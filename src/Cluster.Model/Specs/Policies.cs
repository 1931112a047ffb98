namespace Cluster.Model.Specs;

/// <summary>
/// A service's restart policy. The defaults are Swarm's: restart always, after 5 s, without limit (swarmkit
/// api/defaults/service.go).
/// </summary>
public sealed record RestartPolicy
{
    public static readonly TimeSpan DefaultDelay = TimeSpan.FromSeconds(5);

    public RestartCondition Condition { get; init; } = RestartCondition.Any;

    public TimeSpan Delay { get; init; } = DefaultDelay;

    /// <summary>0 is unlimited.</summary>
    public int MaxAttempts { get; init; }

    /// <summary>Attempts are counted within this time; zero counts all.</summary>
    public TimeSpan Window { get; init; }
}

public sealed record Placement
{
    /// <summary>Such as <c>node.labels.disk==ssd</c>; all must hold.</summary>
    public ValueList<string> Constraints { get; init; } = [];

    /// <summary>Label keys to spread over, such as <c>node.labels.rack</c>, in order of weight.</summary>
    public ValueList<string> SpreadOver { get; init; } = [];

    /// <summary>0 is unlimited.</summary>
    public int MaxReplicasPerNode { get; init; }

    /// <summary>
    /// Tasks with a higher priority get room first, and preempt those with a lower one. Stored from <see cref="FeatureLevels.Fourth"/> on.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>The platforms of the container's image, resolved together with its digest. Empty means any.</summary>
    public ValueList<ImagePlatform> Platforms { get; init; } = [];
}

/// <summary>
/// How a container reaches the outside: through the node's NAT bridge (alongside overlay networks), through the host's
/// network, or not at all.
/// </summary>
public enum NetworkMode { Bridge, Host, None }
