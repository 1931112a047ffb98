using Cluster.Metrics;
using Cluster.Model.Paths;

namespace Cluster.Daemon.Metrics;

/// <summary>What this node's probes have found. Only broken paths have a series of their own.</summary>
internal static class PathMetrics
{
    public static void Write(MetricsText text, NodePaths paths, long ejections)
    {
        text.Counter("cluster_path_ejections_total", "How often this node has begun to avoid another.", ejections);
        text.Gauge(
            "cluster_paths",
            "Data paths to other nodes that this node probes.",
            Enum.GetValues<PathState>()
                .Select(state => new Sample(paths.Peers.Count(path => path.State == state), ("state", NameOf(state))))
        );
        text.Gauge(
            "cluster_path_broken",
            "1 for each node that this node avoids, up to 24.",
            PathReport
                .Of(paths)
                .Paths.Where(static path => path.IsBroken)
                .Select(static path => new Sample(1, ("peer_id", path.Peer.ToString()), ("state", NameOf(path.State))))
        );
        text.Gauge(
            "cluster_path_cut_off_services",
            "Services that have ready tasks, all of them behind broken paths.",
            paths.CutOffServices.Count
        );
    }

    private static string NameOf(PathState state) =>
        state switch
        {
            PathState.Healthy => "healthy",
            PathState.Lossy => "lossy",
            PathState.DropsLargePackets => "mtu",
            PathState.Unreachable => "unreachable",
            _ => "unknown",
        };
}
