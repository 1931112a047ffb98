using Cluster.Control.Production;

namespace Cluster.Control.Api;

/// <summary>
/// The fields of a spec that only record what its user has asked for: <see cref="StatedDefaults"/>, and a cleared
/// entrypoint. Earlier versions took the same input, and stored it without them. Pure.
/// </summary>
internal static class StatedChoices
{
    /// <summary>Drops the fields during an upgrade, so that the input is not refused.</summary>
    public static ServiceSpec Storable(StoreView view, ServiceSpec spec)
    {
        ServiceSpec plain = view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth } ? spec : WithoutAll(spec);
        return plain == spec ? spec : plain;
    }

    /// <summary>
    /// Whether a new spec changes only such fields, and to no effect. A file that an earlier version has deployed is
    /// then still up to date.
    /// </summary>
    public static bool AreOnlyDifference(StoreView view, ServiceSpec present, ServiceSpec next)
    {
        Func<ServiceSpec, ServiceSpec> effective = ProductionDefaults.AreOn(view) ? AsRun : WithoutAll;
        return present != next && effective(present) == effective(next);
    }

    private static ServiceSpec WithoutAll(ServiceSpec spec) => StatedDefaults.Without(AsRun(spec));

    private static ServiceSpec AsRun(ServiceSpec spec) => spec with { Container = spec.Container.AsRun() };
}
