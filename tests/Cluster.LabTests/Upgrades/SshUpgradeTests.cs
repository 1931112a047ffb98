using Cluster.LabTests.Labs;
using Cluster.LabTests.Ssh;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Upgrades;

/// <summary><c>cluster upgrade</c> through a real ssh, sudo and apt, on the hosts of <c>Ssh/hosts.sh</c>.</summary>
[Trait("Suite", "upgrade")]
public sealed class SshUpgradeTests(ITestOutputHelper output)
{
    [Fact]
    public Task Resumes_an_upgrade_from_the_last_release_and_loses_no_request() =>
        HostScript.RunAsync(output, "Ssh/upgrade.sh", $"CLUSTER_PROGRAMS_RELEASED={ReleaseLabFixture.Released}");
}
