namespace Cluster.Model.Objects;

/// <summary>A service that a release has changed, with the revision and the replica count that it gave it.</summary>
public sealed record ReleaseTarget(ServiceId ServiceId, string Name, int Revision, int Replicas)
{
    public static ReleaseTarget Of(ServiceRecord service) =>
        new(service.Id, service.Spec.Name, service.Revision.Number, service.Spec.Replicas);

    /// <summary>Guesses the target of a release that has recorded none, as below <see cref="FeatureLevels.Fourth"/>.</summary>
    /// <param name="since">When the release began.</param>
    public static ReleaseTarget Infer(ServiceRecord service, ClusterTime since)
    {
        bool isRolledBack =
            service.Update is { IsRollback: true } update && update.StartedAt >= since && service.Revision.At >= since;
        return Of(service) with { Revision = service.Revision.Number - (isRolledBack ? 1 : 0) };
    }
}

/// <summary>A member that a release has created, updated or removed.</summary>
public sealed record ReleaseChange(string Action, string Member, string Name);

/// <summary>What has begun a release. The numbers are stored and sent.</summary>
public enum ReleaseOrigin
{
    /// <summary>It was made below <see cref="FeatureLevels.Fourth"/>, and has no targets.</summary>
    Unspecified = 0,

    /// <summary>A deployment or rollback of the whole stack.</summary>
    Deployment = 1,

    /// <summary>A Docker client, which changes the services one by one.</summary>
    Docker = 2,

    /// <summary>An update of a service whose release had not succeeded.</summary>
    Repair = 3,

    /// <summary>The targets of the failed release before it have come up after all.</summary>
    Recovery = 4,
}
