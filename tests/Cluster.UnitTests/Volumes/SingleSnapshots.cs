using Cluster.Agent.Volumes;

namespace Cluster.UnitTests.Volumes;

internal static class SingleSnapshots
{
    /// <summary>Takes a group that has one volume.</summary>
    public static async Task<VolumeSnapshot> TakeAsync(
        this IVolumeSnapshots snapshots,
        string volume,
        string name,
        CancellationToken ct
    ) => (await snapshots.TakeAsync([new(volume, name)], ct))[0];
}
