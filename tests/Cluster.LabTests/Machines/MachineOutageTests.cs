using Cluster.LabTests.Labs;
using Cluster.LabTests.Outages;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Machines;

[Collection(MachineLabCollection.Name)]
[Trait("Suite", "machines")]
public sealed class MachineOutageTests(MachineLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task A_site_survives_outages_with_ipvs_and_traffic_encryption() =>
        fixture.RunAsync(output, static (lab, ct) => SiteOutages.RunAsync(lab, isEncrypted: true, ct));
}
