using System.Collections.Immutable;
using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.Audit;

/// <summary>
/// Remembers the names of removed nodes, which the history of changes mentions by id. Like that history, it is rebuilt
/// from the log after a restart. It is written on the event loop, and safe to read on any thread.
/// </summary>
internal sealed class FormerNodes
{
    private const int MaxNames = 1_000;

    private volatile ImmutableList<KeyValuePair<string, string>> _names = [];

    /// <summary>Returns the names by node id.</summary>
    public Dictionary<string, string> Names() =>
        _names.DistinctBy(static pair => pair.Key).ToDictionary(StringComparer.Ordinal);

    public void Committed(IReadOnlyList<Change> changes)
    {
        foreach (Change change in changes)
        {
            if (change is { Before: NodeRecord node, IsDeletion: true })
            {
                ImmutableList<KeyValuePair<string, string>> kept =
                    _names.Count < MaxNames ? _names : _names.RemoveAt(0);
                _names = kept.Add(KeyValuePair.Create(node.Id.ToString(), node.Spec.Name));
            }
        }
    }
}
