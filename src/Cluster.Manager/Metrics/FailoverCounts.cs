using System.Collections.Concurrent;
using Cluster.Model.Volumes;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>
/// Counts each volume's failovers since this manager started, because a record has only the last one. It is updated
/// on the event loop and read on any thread.
/// </summary>
internal sealed class FailoverCounts
{
    private readonly ConcurrentDictionary<VolumeId, long> _counts = new();

    public long Of(VolumeId volume) => _counts.GetValueOrDefault(volume);

    public void Committed(IReadOnlyList<Change> changes)
    {
        for (int i = 0; i < changes.Count; i++)
        {
            if (changes[i].Before is not VolumeRecord before)
            {
                continue;
            }

            if (changes[i].After is not VolumeRecord after)
            {
                _counts.TryRemove(before.Id, out _);
            }
            else if (after.Event is { Action: VolumeEvent.Failover } && after.Event != before.Event)
            {
                _counts.AddOrUpdate(after.Id, 1, static (_, count) => count + 1);
            }
        }
    }
}
