namespace Cluster.Control.NodeFailures;

/// <summary>What would happen if some nodes failed now. It lists only what they affect, the worst first.</summary>
public sealed record FailureForecast(
    IReadOnlyList<NodeRecord> Nodes,
    QuorumForecast Quorum,
    IReadOnlyList<ServiceForecast> Services,
    IReadOnlyList<VolumeForecast> Volumes
)
{
    public bool IsOutage =>
        !Quorum.Holds
        || Services.Any(static service => service.IsOutage)
        || Volumes.Any(static volume => volume.IsOutage);
}

/// <param name="Remaining">The voters that are reachable now and do not fail.</param>
public sealed record QuorumForecast(int Voters, int Remaining)
{
    public int Needed => (Voters / 2) + 1;

    public bool Holds => Remaining >= Needed;
}

/// <param name="Before">The number of tasks that run now.</param>
/// <param name="After">The number that run when the cluster has recovered as far as it can.</param>
public sealed record ServiceForecast(ServiceRecord Service, ServiceEffect Effect, int Before, int After)
{
    /// <summary>The name of the node of each new task, sorted.</summary>
    public ValueList<string> Targets { get; init; } = [];

    /// <summary>Why tasks do not run afterwards.</summary>
    public ValueList<string> Reasons { get; init; } = [];

    /// <summary>What the result depends on, and what the new tasks lack.</summary>
    public ValueList<string> Notes { get; init; } = [];

    /// <summary>Whether the order in which volumes fail over matters. This is then the worst result found.</summary>
    public bool DependsOnTiming { get; init; }

    /// <summary>A clone is listed, but its loss is no outage.</summary>
    public bool IsOfClone { get; init; }

    public bool IsOutage => !IsOfClone && Effect is ServiceEffect.Stops or ServiceEffect.Unreachable;
}

/// <summary>The worst comes first. The names are part of the API.</summary>
public enum ServiceEffect
{
    /// <summary>No task runs afterwards, its members lose their majority, or an idle service could not start.</summary>
    Stops,

    /// <summary>No remaining node has the address of one of its private ports or routes.</summary>
    Unreachable,

    /// <summary>Fewer tasks run afterwards.</summary>
    Degraded,

    /// <summary>No task runs until the replacements have started.</summary>
    Interrupted,

    /// <summary>Other tasks keep running while the lost ones are replaced.</summary>
    Moves,
}

/// <param name="Node">The name of the node that has the volume now.</param>
public sealed record VolumeForecast(string Name, string Node, VolumeEffect Effect)
{
    public ValueList<ServiceId> Services { get; init; } = [];

    /// <summary>The name of the new primary, or empty.</summary>
    public string Target { get; init; } = "";

    /// <summary>Where the newest data is that survives.</summary>
    public DataSource Source { get; init; }

    /// <summary>The age of that data, and so the writes that are lost. Null if everything is lost.</summary>
    public TimeSpan? Loss { get; init; }

    /// <summary>The replication interval. Zero if the volume is not replicated.</summary>
    public TimeSpan Interval { get; init; }

    public ValueList<string> Reasons { get; init; } = [];

    /// <inheritdoc cref="ServiceForecast.DependsOnTiming"/>
    public bool DependsOnTiming { get; init; }

    /// <inheritdoc cref="ServiceForecast.IsOfClone"/>
    public bool IsOfClone { get; init; }

    public bool IsUnusable => Effect is VolumeEffect.Unavailable or VolumeEffect.Fenced;

    /// <summary>Whether enough other members keep running without this volume.</summary>
    public bool IsOfOneMember { get; init; }

    public bool IsOutage => !IsOfClone && !IsOfOneMember && IsUnusable;
}

/// <summary>The worst comes first. The names are part of the API.</summary>
public enum VolumeEffect
{
    /// <summary>The volume waits for its node, or for a command.</summary>
    Unavailable,

    /// <summary>Its node is up, but stops the tasks, because no leader renews the lease.</summary>
    Fenced,
    FailsOver,

    /// <summary>No task waits for the volume. It fails over when one does.</summary>
    Idle,
    LosesReplica,
}

/// <summary>The names are part of the API.</summary>
public enum DataSource
{
    None,
    Primary,
    Replica,
    Backup,
}
