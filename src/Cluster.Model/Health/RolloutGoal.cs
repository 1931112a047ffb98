namespace Cluster.Model.Health;

/// <summary>The version that a change has given a service.</summary>
/// <param name="Revision">The service's revision after the change. A rollback that makes a later one has undone it.</param>
public sealed record RolloutGoal(int Revision)
{
    /// <summary>The spec of that revision. If it is null, any later spec will do, unless a rollback has restored it.</summary>
    public ServiceSpec? Spec { get; init; }

    /// <summary>Whether only the number of tasks was changed. Then their responses and a held-back version do not matter.</summary>
    public bool IsScaling { get; init; }

    /// <summary>Whether two specs differ at most by scaling and restarts.</summary>
    public static bool IsSameVersion(ServiceSpec one, ServiceSpec other) =>
        one.WithLimitsOf(other) with { ForceUpdate = other.ForceUpdate } == other;
}

/// <summary>Where a service is on its way to a <see cref="RolloutGoal"/>.</summary>
public enum RolloutStage
{
    Progressing,
    PausedOnRequest,
    AwaitingResponse,
    Reached,
    Replaced,
    Removed,
    DependencyFailed,
    UpdateFailed,
    RollingBack,
    RolledBack,
    NoResponse,

    /// <summary>A task has ended, and is not restarted.</summary>
    GivenUp,

    /// <summary>All nodes of a global service are down or cannot start tasks.</summary>
    NoNode,
}
