using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>Tests of browsers, Docker's clients and small stacks, which share a lab of one manager and two workers.</summary>
[CollectionDefinition(Name)]
public sealed class ClientLabCollection : ICollectionFixture<SmallLabFixture>
{
    public const string Name = "client lab";
}
