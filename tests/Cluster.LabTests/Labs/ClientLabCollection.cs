using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>Tests of browsers and Docker's clients, which share a lab of one manager and two workers.</summary>
[CollectionDefinition(Name)]
public sealed class ClientLabCollection : ICollectionFixture<SmallLabFixture>
{
    public const string Name = "client lab";
}
