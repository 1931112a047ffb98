namespace Cluster.Benchmarks.Swarm;

/// <summary>What the measured service must look like at the end of a step.</summary>
/// <param name="Replicas">How many containers run.</param>
/// <param name="Version">What each of them responds with.</param>
/// <param name="Hosts">The hosts that are up.</param>
internal sealed record ServiceState(int Replicas, string Version, IReadOnlyList<string> Hosts);
