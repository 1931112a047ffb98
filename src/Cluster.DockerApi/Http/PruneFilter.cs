using Cluster.Model.Specs;
using Cluster.Model.Time;

namespace Cluster.DockerApi.Http;

/// <summary>Selects which unused objects to prune, by labels and by age.</summary>
internal sealed class PruneFilter
{
    private const string Label = "label", NoLabel = "label!", Before = "until";

    private readonly ListFilters _filters;

    public PruneFilter(ApiCall call, TimeProvider clock)
    {
        _filters = call.Filters(Label, NoLabel, Before);
        Until = _filters.TimeOf(Before, clock);
    }

    /// <summary>Only objects created before this time are pruned. None if it is not given.</summary>
    public ClusterTime Until { get; }

    /// <param name="labels">The object's labels.</param>
    /// <param name="createdAtTicks">Its creation time, as in API messages.</param>
    public bool Allows(Labels labels, long createdAtTicks) =>
        _filters.AllowsLabels(Label, labels) && _filters.Of(NoLabel)?.Any(labels.Match) != true
        && (Until.IsNone || createdAtTicks < Until.Ticks);
}
