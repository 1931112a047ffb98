using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Swarm;

/// <summary>The settings of a run, the same for both products.</summary>
/// <param name="Rounds">How often each product is measured.</param>
/// <param name="Replicas">How many replicas are created and updated.</param>
/// <param name="ScaledReplicas">How many there are from the scaling on.</param>
/// <param name="UseRoutingMesh">Whether the service has a virtual address and a published port.</param>
internal sealed record SwarmOptions(int Rounds, int Replicas, int ScaledReplicas, bool UseRoutingMesh)
{
    /// <summary>Swarm needs IPVS for virtual addresses and for its routing mesh.</summary>
    public static bool KernelHasIpvs => File.Exists("/proc/net/ip_vs");

    public static SwarmOptions FromEnvironment()
    {
        SwarmOptions options = new(
            Rounds: LabBenchmark.Number("LAB_ROUNDS", 3),
            Replicas: LabBenchmark.Number("LAB_REPLICAS", 10),
            ScaledReplicas: LabBenchmark.Number("LAB_SCALED", 50),
            UseRoutingMesh: LabBenchmark.Number("SWARM_ROUTING_MESH", KernelHasIpvs ? 1 : 0) != 0
        );
        if (options.Rounds < 1 || options.Replicas < 1)
        {
            throw new InvalidOperationException("LAB_ROUNDS and LAB_REPLICAS must be at least 1");
        }

        if (options.ScaledReplicas <= options.Replicas)
        {
            throw new InvalidOperationException("LAB_SCALED must be greater than LAB_REPLICAS");
        }

        return options;
    }
}
