using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>Tests of stacks under load and those of the gate, which share a lab of three managers and two workers.</summary>
[CollectionDefinition(Name)]
public sealed class StackLabCollection : ICollectionFixture<QuorumLabFixture>
{
    public const string Name = "stack lab";
}
