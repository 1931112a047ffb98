using Cluster.Cli.Firewalls;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>What the commands change is tested with the real firewalls, in <c>HostFirewallTests</c>.</summary>
public sealed class FirewallCommandTests
{
    [Theory]
    [InlineData("10.0.0.5", "10.0.0.5")]
    [InlineData("10.0.0.5/32", "10.0.0.5")]
    [InlineData("10.0.0.0/24", "10.0.0.0/24")]
    [InlineData("2001:DB8:0::/64", "2001:db8::/64")]
    public void Writes_a_source_as_the_firewalls_list_it(string given, string expected) =>
        Assert.Equal(expected, FirewallOpening.ParseSource(given));

    [Theory]
    [InlineData("--from", "10.1", "is not an address or subnet")]
    [InlineData("--from", "0.0.0.0/0", "is not an address or subnet")]
    [InlineData("--from", "node2", "is not an address or subnet")]
    [InlineData("--manager-port", "0", "is not a port from 1 to 65535")]
    [InlineData("--data-path-port", "65535", "is not a port from 1 to")]
    public async Task Refuses_a_bad_value(string flag, string value, string error)
    {
        CliResult result = await CliResult.OfAsync("firewall", "allow", "--dry-run", flag, value);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"{flag}: '{value}' {error}", result.Error, StringComparison.Ordinal);
    }
}
