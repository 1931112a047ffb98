using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Swarm;

/// <summary>What one round measured of one product, by the title of each measurement and in their order.</summary>
internal sealed record RoundResult(string Version, string ContainerdVersion)
{
    public OrderedDictionary<string, TimeSpan> Times { get; } = [];

    public OrderedDictionary<string, NodeMemory> Memory { get; } = [];
}
