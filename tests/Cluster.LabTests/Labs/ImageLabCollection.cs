using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>Tests of builds, registries and Prometheus, which share a lab of one manager and two workers.</summary>
[CollectionDefinition(Name)]
public sealed class ImageLabCollection : ICollectionFixture<SmallLabFixture>
{
    public const string Name = "image lab";
}
