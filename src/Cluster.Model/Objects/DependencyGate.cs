namespace Cluster.Model.Objects;

/// <summary>
/// Holds a service's template back until its dependencies have met their conditions. No task of that template starts
/// while the service has a gate. Stored since <see cref="FeatureLevels.Third"/>.
/// </summary>
public sealed record DependencyGate
{
    private const string FailurePrefix = "its dependency ";

    /// <summary>When the service got the template.</summary>
    public ClusterTime Since { get; init; }

    /// <summary>The old version, which added tasks get meanwhile. If there is none, they wait.</summary>
    public TemplateId Previous { get; init; }

    /// <summary>The service that has failed, or else one that is awaited. It may be an indirect dependency.</summary>
    public string Dependency { get; init; } = "";

    /// <summary>Why <see cref="Dependency"/> will not complete unless it runs again. Empty while it still may.</summary>
    public string Failure { get; init; } = "";

    public bool HasFailed => Failure.Length > 0;

    /// <summary>Returns the reason for an update's status message.</summary>
    public string DescribeFailure() => $"{FailurePrefix}{Dependency} failed: {Failure}";

    /// <summary>
    /// Returns the dependency whose failure has stopped the service's latest change, or null. After an automatic
    /// rollback only the update still names it.
    /// </summary>
    public static string? FindFailed(ServiceRecord service)
    {
        if (service.Gate is { HasFailed: true } gate)
        {
            return gate.Dependency;
        }

        return service.Update is { IsRollback: true } update ? update.FailedDependency : null;
    }
}
