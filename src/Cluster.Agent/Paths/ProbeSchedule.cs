namespace Cluster.Agent.Paths;

/// <summary>
/// How often a healthy path is probed. It depends on the size of the cluster and not on a node's own peers, because all
/// nodes probe the one that runs a published task. So it limits what a node receives as well as what it sends.
/// </summary>
/// <param name="SmallTicks">The time between two small probes.</param>
/// <param name="FullTicks">The time between two full-size probes, a multiple of the other.</param>
internal readonly record struct ProbeSchedule(int SmallTicks, int FullTicks)
{
    private const int Second = PathMonitor.TicksPerSecond;
    private const int SmallCluster = 32;
    private const double ProbesPerSecond = 500;
    private const double FullSizeBytesPerSecond = 12_000;

    /// <summary>Whether probes are spread over time. A few go out together, so that their verdicts do too.</summary>
    public bool IsSpread => SmallTicks >= Second;

    public static ProbeSchedule For(int nodes, int mtu)
    {
        int small = nodes <= SmallCluster ? Second / 2 : Second * (int)Math.Ceiling(nodes / ProbesPerSecond);
        double fullSeconds = Math.Max((nodes - 1.0) * mtu / FullSizeBytesPerSecond, 1);
        return new(small, small * (int)Math.Ceiling(fullSeconds * Second / small));
    }
}
