using Cluster.Agent.Metrics;
using Cluster.Metrics;

namespace Cluster.Agent.Local;

public sealed partial class LocalContainers
{
    /// <summary>Writes what they use, on a machine without an agent: one tells it with what its tasks use.</summary>
    public async Task WriteMetricsAsync(MetricsText text, CancellationToken ct) => ContainerMetrics.Write(text, await ReadFiguresAsync(ct));

    /// <summary>Their names are the machine's alone, so no more is needed to tell one from the other.</summary>
    internal Task<IReadOnlyList<ContainerFigures>> ReadFiguresAsync(CancellationToken ct)
    {
        IEnumerable<LocalContainer> running =
            All.Select(static keeper => keeper.Container).Where(static container => container.Status.State == LocalState.Running);
        return ContainerFigures.ReadAsync(
            _options.Runtime,
            _options.Networks,
            running.ToDictionary(static one => one.Id, static one => (new[] { ("container", one.Name) }, one.Spec.Network)),
            ct);
    }
}
