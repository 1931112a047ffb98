using Cluster.LabTests.Labs;
using Cluster.LabTests.Stacks;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Machines;

/// <summary><see cref="ServiceUnderLoad"/> between kernels, through IPVS.</summary>
[Collection(MachineLabCollection.Name)]
[Trait("Suite", "machines")]
public sealed class MachineServiceTests(MachineLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task Answers_every_request_while_it_is_scaled_updated_and_moved() =>
        UnbrokenServiceTests.RunAsync(fixture, output, 4, Repetitions.Of("LAB_MACHINE_REQUESTS_PER_SECOND", 20), isChecked: true);
}
