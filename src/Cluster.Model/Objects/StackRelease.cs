namespace Cluster.Model.Objects;

/// <summary>
/// What one deployment of a stack brought, and how it ended. Stored since <see cref="FeatureLevels.Third"/>.
/// </summary>
public sealed record StackRelease
{
    /// <summary>The maximum number of <see cref="Images"/>.</summary>
    public const int MaxImages = 10;

    /// <summary>The maximum length of <see cref="Commit"/>: a SHA-256 hash in hexadecimal.</summary>
    public const int MaxCommitLength = 64;

    public ReleaseState State { get; init; }

    /// <summary>Why the release failed. For one that succeeded, what could not be verified, if anything.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The Git commit that was deployed. Empty if the deployment did not name one.</summary>
    public string Commit { get; init; } = "";

    /// <summary>The revision that a rollback restored. 0 for other deployments.</summary>
    public int RestoredRevision { get; init; }

    /// <summary>Whether that rollback also restored the volumes.</summary>
    public bool RestoresData { get; init; }

    /// <summary>
    /// The images of the services that the deployment created or updated. The revision's specs do not tell them once
    /// an update was rolled back.
    /// </summary>
    public ValueList<string> Images { get; init; } = [];

    /// <summary>
    /// Services of the stack that the deployment did not mention and did not prune. They do not affect
    /// <see cref="State"/>.
    /// </summary>
    public ValueList<string> Leftovers { get; init; } = [];

    /// <summary>Whether <see cref="Leftovers"/> are removed when the release succeeds.</summary>
    public bool PrunesLeftovers { get; init; }

    /// <summary>Stored since <see cref="FeatureLevels.Fourth"/>, like all that follows.</summary>
    public ReleaseOrigin Origin { get; init; }

    /// <summary>The services that must run for the release to succeed, by name.</summary>
    public ValueList<ReleaseTarget> Targets { get; init; } = [];

    /// <summary>Names the other services that were not healthy when the release succeeded.</summary>
    public ValueList<string> Warnings { get; init; } = [];

    /// <summary>The request that made the release. A retry of it is told the <see cref="Changes"/>.</summary>
    public RequestId Request { get; init; }

    public ValueList<ReleaseChange> Changes { get; init; } = [];

    /// <summary>Until then, further changes of a Docker client join the release, and it gets no verdict.</summary>
    public ClusterTime OpenUntil { get; init; }
}

/// <summary>The verdict on a <see cref="StackRelease"/>. Once there is one, it never changes.</summary>
public enum ReleaseState
{
    /// <summary>There is no verdict yet.</summary>
    Deploying,

    /// <summary>All targets were healthy at one moment.</summary>
    Succeeded,

    /// <summary>An update paused or was rolled back, a job failed, or a task keeps exiting.</summary>
    Failed,

    /// <summary>Another change replaced a target first.</summary>
    Superseded,
}
