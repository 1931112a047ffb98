namespace Cluster.Control;

/// <summary>Leaves typed causes out of the records while a manager could not read them.</summary>
internal static class StoredCauses
{
    public static TaskCause Storable(this StoreView view, TaskCause cause) =>
        view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth } ? cause : TaskCause.Unspecified;

    /// <summary>Returns the service with the cause for which its update was just paused or rolled back.</summary>
    /// <param name="dependency">The failed service, for <see cref="UpdateCause.Dependency"/>.</param>
    public static ServiceRecord Because(
        this ServiceRecord service,
        StoreView view,
        UpdateCause cause,
        string dependency = ""
    )
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            return service;
        }

        return service with
        {
            Update = service.Update! with { StatedCause = cause, StatedDependency = dependency },
        };
    }
}
