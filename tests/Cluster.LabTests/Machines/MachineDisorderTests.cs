using Cluster.LabTests.Disorder;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Machines;

/// <summary>The same between kernels.</summary>
[Collection(MachineLabCollection.Name)]
[Trait("Suite", "machines")]
public sealed class MachineDisorderTests(MachineLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task Every_replica_reaches_every_other_after_troubles_in_any_order() =>
        DisorderTests.RunAsync(fixture, output, Repetitions.Of("LAB_MACHINE_ORDERS", 1));
}
