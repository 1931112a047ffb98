namespace Cluster.Control.Production;

/// <summary>
/// A spec records that its user has asked for <c>stop-first</c>, <c>pause</c> or <c>tls=optional</c>, so that
/// <see cref="ProductionDefaults"/> leave these alone, also if they are switched on later. Pure.
/// </summary>
internal static class StatedDefaults
{
    /// <summary>Returns the target of a rollback. A program that must never run twice does not, whatever its version.</summary>
    public static ServiceSpec KeepStopFirst(ServiceSpec target, ServiceSpec? present) =>
        present is { Update.IsStopFirstStated: true } && target.Update.Order == UpdateOrder.StopFirst
            ? target with
            {
                Update = target.Update with { IsStopFirstStated = true },
            }
            : target;

    public static ServiceSpec Without(ServiceSpec spec) =>
        spec with
        {
            Update = spec.Update with { IsStopFirstStated = false, IsPauseStated = false },
            Rollback = spec.Rollback with { IsStopFirstStated = false, IsPauseStated = false },
            Routes = [.. spec.Routes.Select(static route => route with { IsOptionalTlsStated = false })],
        };
}
