using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>Three managers and two workers that begin with the programs of the last release.</summary>
public sealed class ReleaseLabFixture() : LabFixture(managers: 3, workers: 2)
{
    /// <summary>The directory with the binaries of the last release.</summary>
    public static string Released => Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS_RELEASED") is { Length: > 0 } directory
        ? directory
        : throw new InvalidOperationException("CLUSTER_PROGRAMS_RELEASED is not set: run 'sudo deploy/test upgrade'");

    protected override string Programs => Released;
}

/// <summary>The tests that upgrade from the last release.</summary>
[CollectionDefinition(Name)]
public sealed class ReleaseLabCollection : ICollectionFixture<ReleaseLabFixture>
{
    public const string Name = "release lab";
}
