using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>Three managers and two workers that begin with the programs of the last release.</summary>
public sealed class ReleaseLabFixture() : LabFixture(managers: 3, workers: 2)
{
    protected override string? Programs => ReleasedFactAttribute.Programs;
}

/// <summary>The tests that upgrade from the last release.</summary>
[CollectionDefinition(Name)]
public sealed class ReleaseLabCollection : ICollectionFixture<ReleaseLabFixture>
{
    public const string Name = "release lab";
}
