using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Outages;

[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class OutageTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task A_site_survives_a_blocked_path_a_crash_without_quorum_and_a_power_cut() =>
        fixture.RunAsync(output, static (lab, ct) => SiteOutages.RunAsync(lab, isEncrypted: false, ct));
}
