using Cluster.Agent.Metrics;
using Cluster.Metrics;

namespace Cluster.Agent.Standalone;

public sealed partial class StandaloneContainers
{
    /// <summary>
    /// Writes the containers' usage metrics on a machine without an agent. An agent reports them together with those of
    /// its tasks.
    /// </summary>
    public async Task WriteMetricsAsync(MetricsText text, CancellationToken ct) => ContainerMetrics.Write(text, await ReadFiguresAsync(ct));

    /// <summary>Container names are unique on the machine, so the name is the only label needed.</summary>
    internal Task<IReadOnlyList<ContainerFigures>> ReadFiguresAsync(CancellationToken ct)
    {
        IEnumerable<StandaloneContainer> running =
            All.Select(static controller => controller.Container).Where(static container => container.Status.State == LocalState.Running);
        return ContainerFigures.ReadAsync(
            _options.Runtime,
            _options.Networks,
            running.ToDictionary(static one => one.Id, static one => (new[] { ("container", one.Name) }, one.Spec.Network)),
            ct);
    }
}
