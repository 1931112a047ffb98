using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>The commands of the manual and the example stacks, which share a lab of one manager and two workers, and its large images.</summary>
[CollectionDefinition(Name)]
public sealed class ManualLabCollection : ICollectionFixture<SmallLabFixture>
{
    public const string Name = "manual lab";
}
