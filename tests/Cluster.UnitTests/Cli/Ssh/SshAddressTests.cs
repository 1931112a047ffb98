using Cluster.Client.CommandLine;
using Cluster.Client.Ssh;
using Cluster.Setup;
using Xunit;

namespace Cluster.UnitTests.Cli.Ssh;

public sealed class SshAddressTests
{
    [Theory]
    [InlineData("ssh://web_1", null, "web_1", null)]
    [InlineData("ssh://ann@192.0.2.1:2222/", "ann", "192.0.2.1", 2222)]
    [InlineData("ssh://ann@corp.example@m1", "ann@corp.example", "m1", null)]
    [InlineData("ssh://[2001:db8::1]:22", null, "2001:db8::1", 22)]
    [InlineData("ssh://root@2001:db8::1", "root", "2001:db8::1", null)]
    public void Reads_user_host_and_port(string text, string? user, string host, int? port)
    {
        SshAddress address = SshAddress.Parse(text);

        Assert.Equal(new SshAddress(user, host, port), address);
        Assert.Equal(address, SshAddress.Parse(address.ToString()));
    }

    [Theory]
    [InlineData("m1", "does not begin with ssh://")]
    [InlineData("ssh://", "a host has")]
    [InlineData("ssh://-v", "a host has")]
    [InlineData("ssh://m1 m2", "a host has")]
    [InlineData("ssh://m1/path", "a host has")]
    [InlineData("ssh://[m1]", "a host has")]
    [InlineData("ssh://-l@m1", "a user has")]
    [InlineData("ssh://@m1", "a user has")]
    [InlineData("ssh://m1:", "a port is")]
    [InlineData("ssh://m1:65536", "a port is")]
    public void Refuses_other_text(string text, string reason) =>
        Assert.Contains(
            reason,
            Assert.Throws<CliException>(() => SshAddress.Parse(text)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Does_not_repeat_a_password() =>
        Assert.DoesNotContain(
            "hunter2",
            Assert.Throws<CliException>(() => SshAddress.Parse("ssh://ann:hunter2@m1")).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void A_value_for_one_host_replaces_the_value_for_all()
    {
        SshAddress[] hosts = SshAddress.ParseAll(["ssh://ann@a", "ssh://b:2201", "ssh://b:2202"]);

        Dictionary<SshAddress, string> values = PerHostValue.Parse(
            "--flag",
            "a=192.0.2.1:2477,eth1,b:2202=eth2",
            hosts
        );

        Assert.Equal(["192.0.2.1:2477", "eth1", "eth2"], hosts.Select(host => values[host]));
    }

    [Theory]
    [InlineData("c=1", "'c' is none of the hosts")]
    [InlineData("b=1", "'b' fits several hosts")]
    [InlineData("a=1,a=2", "a has two values")]
    [InlineData("eth1,eth2", "two values for all hosts")]
    public void Refuses_values_that_name_no_single_host(string text, string reason)
    {
        SshAddress[] hosts = SshAddress.ParseAll(["ssh://a", "ssh://b:2201", "ssh://b:2202"]);

        CliException error = Assert.Throws<CliException>(() => PerHostValue.Parse("--flag", text, hosts));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }
}
