namespace Cluster.LabTests.Labs;

/// <summary>A single manager.</summary>
public sealed class OneNodeLabFixture() : LabFixture(managers: 1, workers: 0);
