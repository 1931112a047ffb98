namespace Cluster.Control.Production;

/// <summary>
/// A spec records that its user has asked for <c>stop-first</c>, <c>pause</c> or <c>tls=optional</c>, so that
/// <see cref="ProductionDefaults"/> leave these alone, also if they are switched on later. Pure.
/// </summary>
internal static class StatedDefaults
{
    /// <summary>Older managers take these settings without the record, so it must not be refused during an upgrade.</summary>
    public static ServiceSpec Storable(StoreView view, ServiceSpec spec)
    {
        ServiceSpec plain = view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth } ? spec : Without(spec);
        return plain == spec ? spec : plain;
    }

    /// <summary>
    /// Whether a new spec changes nothing but that record, where it has no effect. A file that an earlier version has
    /// deployed is then still up to date.
    /// </summary>
    public static bool AreOnlyDifference(StoreView view, ServiceSpec present, ServiceSpec next) =>
        present != next && !ProductionDefaults.AreOn(view) && Without(present) == Without(next);

    /// <summary>Returns the target of a rollback. A program that must never run twice does not, whatever its version.</summary>
    public static ServiceSpec KeepStopFirst(ServiceSpec target, ServiceSpec? present) =>
        present is { Update.IsStopFirstStated: true } && target.Update.Order == UpdateOrder.StopFirst
            ? target with
            {
                Update = target.Update with { IsStopFirstStated = true },
            }
            : target;

    private static ServiceSpec Without(ServiceSpec spec) =>
        spec with
        {
            Update = spec.Update with { IsStopFirstStated = false, IsPauseStated = false },
            Rollback = spec.Rollback with { IsStopFirstStated = false, IsPauseStated = false },
            Routes = [.. spec.Routes.Select(static route => route with { IsOptionalTlsStated = false })],
        };
}
