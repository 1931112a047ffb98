using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>The commands of the manual, which have a lab of one manager and two workers.</summary>
[CollectionDefinition(Name)]
public sealed class ManualLabCollection : ICollectionFixture<SmallLabFixture>
{
    public const string Name = "manual lab";
}
