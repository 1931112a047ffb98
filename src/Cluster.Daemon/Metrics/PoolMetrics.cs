using Cluster.Metrics;
using Cluster.Volumes.Pool;

namespace Cluster.Daemon.Metrics;

/// <summary>Metrics of this node's volume pool. A node without a pool has none.</summary>
internal static class PoolMetrics
{
    public static void Write(MetricsText text, PoolSpace? space)
    {
        if (space is not { } pool)
        {
            return;
        }

        text.Gauge("cluster_volume_pool_size_bytes", "Size of this node's volume pool.", pool.SizeBytes);
        text.Gauge("cluster_volume_pool_free_bytes", "Space that volumes and snapshots can still use.", pool.FreeBytes);
    }
}
