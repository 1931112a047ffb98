namespace Cluster.Model.Objects;

/// <summary>
/// Marks a new service with HTTP routes until it has served a request. Stored since <see cref="FeatureLevels.Third"/>.
/// </summary>
public sealed record FirstResponseCheck
{
    /// <summary>The revision of the service that has failed the check, or 0. Each later revision is checked again.</summary>
    public int FailedRevision { get; init; }

    /// <summary>Why that revision has failed.</summary>
    public string Failure { get; init; } = "";

    /// <summary>Returns why the service's current revision has failed the check, or null if it has not.</summary>
    public static string? FailureOf(ServiceRecord service) =>
        service.FirstResponse is { Failure.Length: > 0 } check && check.FailedRevision == service.Revision.Number
            ? check.Failure
            : null;
}
