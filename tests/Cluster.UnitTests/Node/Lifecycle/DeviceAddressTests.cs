using Cluster.Node.Lifecycle;
using Xunit;

namespace Cluster.UnitTests.Node.Lifecycle;

/// <summary>The loopback device is the one that every machine has.</summary>
public sealed class DeviceAddressTests
{
    [Theory]
    [InlineData("lo", "127.0.0.1:2377")]
    [InlineData("lo:99", "127.0.0.1:99")]
    [InlineData("m1.example", "m1.example:2377")]
    public void Takes_a_device_for_its_address_and_other_names_for_hosts(string given, string address)
    {
        Assert.Equal(address, NodeAddresses.Advertise(given, "0.0.0.0:2377").Value);
        Assert.Equal(address, NodeAddresses.Listen(given).Value);
    }

    [Theory]
    [InlineData("lo", "127.0.0.1:4567")]
    [InlineData("m1.example.org", "m1.example.org:4567")]
    [InlineData("fd00::1", "[fd00::1]:4567")]
    [InlineData("192.0.2.1:2377", "192.0.2.1:2377")]
    public void Advertises_the_listen_port_unless_another_is_given(string given, string address) =>
        Assert.Equal(address, NodeAddresses.Advertise(given, "0.0.0.0:4567").Value);

    [Theory]
    [InlineData("", "192.0.2.1:2377", "192.0.2.1:4567")]
    [InlineData("", "[fd00::1]:2377", "[fd00::1]:4567")]
    [InlineData("192.0.2.9", "192.0.2.1:2377", "192.0.2.9:4567")]
    [InlineData("192.0.2.9", "192.0.2.1:443", "192.0.2.9:443")]
    [InlineData("192.0.2.9:5000", "192.0.2.1:443", "192.0.2.9:5000")]
    public void Follows_a_new_listen_port_unless_the_port_is_forwarded(string given, string before, string address) =>
        Assert.Equal(address, NodeAddresses.AdvertiseAgain(given, "0.0.0.0:4567", before, "0.0.0.0:2377").Value);

    [Fact]
    public void Knows_temporary_deprecated_and_duplicate_addresses()
    {
        string[] lines =
        [
            "20010db800000000812516b47c437fcb 02 40 00 01     eth0",
            "20010db8000000000000000000000011 02 40 00 00     eth0",
            "fd000099000000000000000000000011 02 40 00 82     eth0",
            "fd00009900000000000000000000dead 02 40 00 a2     eth0",
            "fd000099000000000000000000000002 10c 40 00 c8 enp0s31f6.100",
        ];
        Assert.Equal(
            ["2001:db8::8125:16b4:7c43:7fcb", "fd00:99::dead", "fd00:99::2"],
            PassingAddresses.Parse(lines).Select(static address => address.ToString()));
    }

    [Fact]
    public void Looks_for_managers_by_their_hosts_names_only() => Assert.Equal("lo:2377", NodeAddresses.WithPort("lo", "manager address").Value);
}
