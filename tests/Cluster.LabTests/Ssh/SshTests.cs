using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Ssh;

/// <summary>Setup, contexts and reboots through a real ssh, sudo and apt, on the hosts of <c>hosts.sh</c>.</summary>
[Collection(Collection)]
[Trait("Suite", "setup")]
public sealed class SshTests(ITestOutputHelper output)
{
    public const string Collection = "ssh hosts";

    [Fact]
    public Task Sets_up_hosts_and_reboots_them() => HostScript.RunAsync(output, "Ssh/setup.sh");

    [Fact]
    public Task Serves_a_site_with_tailscales_and_oracles_rules_and_a_locked_apt() =>
        HostScript.RunAsync(output, "Ssh/clouds.sh");
}
