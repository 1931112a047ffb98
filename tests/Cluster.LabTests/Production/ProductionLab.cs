using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Production;

/// <summary>Tests that change the defaults of the whole cluster. Each puts the earlier settings back.</summary>
[CollectionDefinition(Name)]
public sealed class ProductionLab : ICollectionFixture<OneNodeLabFixture>
{
    public const string Name = "production lab";
}
