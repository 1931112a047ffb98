using Cluster.Model;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Xunit;

namespace Cluster.UnitTests.Model.Validation;

public sealed class NetworkSpecValidatorTests
{
    [Theory]
    [InlineData("10.0.1.0/24", "", "", "")]
    [InlineData("10.0.1.0/24", "10.0.1.254", "10.0.1.128/25", "router=10.0.1.130")]
    [InlineData("10.0.1.0/24", "", "10.0.1.0/24", "")]
    [InlineData("10.0.1.0/24", "10.0.1.2", "10.0.1.0/30", "")] // .1 is left
    public void Takes_what_fits_the_subnet(string subnet, string gateway, string range, string auxiliary) =>
        Assert.Null(Check(subnet, gateway, range, auxiliary));

    [Theory]
    [InlineData("", "10.0.1.254", "", "", "gateway 10.0.1.254 needs a subnet")]
    [InlineData("10.0.1.0/24", "10.0.2.1", "", "", "gateway 10.0.2.1 is not within the subnet 10.0.1.0/24")]
    [InlineData("10.0.1.0/24", "10.0.1.255", "", "", "gateway 10.0.1.255 is not allowed: the first and the last address")]
    [InlineData("", "", "10.0.1.0/25", "", "ip range 10.0.1.0/25 needs a subnet")]
    [InlineData("10.0.1.0/24", "", "10.0.0.0/16", "", "ip range 10.0.0.0/16 is not within the subnet")]
    [InlineData("10.0.1.0/24", "", "10.0.1.0/31", "", "ip range 10.0.1.0/31 has no address for a task")]
    [InlineData("10.0.1.0/24", "", "10.0.1.255/32", "", "ip range 10.0.1.255/32 has no address for a task")]
    [InlineData("10.0.1.0/24", "10.0.1.4", "10.0.1.4/31", "a=10.0.1.5", "ip range 10.0.1.4/31 has no address for a task")]
    [InlineData("10.0.1.0/24", "", "", "a=10.0.2.5", "auxiliary address a=10.0.2.5 is not within the subnet")]
    [InlineData("10.0.1.0/24", "", "", "a=10.0.1.5 a=10.0.1.6", "auxiliary address 'a' is given twice")]
    [InlineData("10.0.1.0/24", "", "", "-=10.0.1.5", "auxiliary address '-' is not a name")]
    public void Names_what_does_not_fit(string subnet, string gateway, string range, string auxiliary, string reason) =>
        Assert.StartsWith(reason, Check(subnet, gateway, range, auxiliary)!.Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("mtu=1400", 1400, null)]
    [InlineData("com.docker.network.driver.mtu=9000", 9000, null)]
    [InlineData("mtu=100", 0, "mtu 100 is not allowed: 576 to 65485 bytes")]
    [InlineData("mtu=-1", 0, "mtu '-1' is not a number of bytes")]
    [InlineData("mtu", 0, "mtu '' is not a number of bytes")]
    [InlineData("colour=red", 0, "unknown option 'colour'; you can use com.docker.network.driver.mtu, ")]
    public void Reads_options(string option, int mtu, string? reason)
    {
        Result<NetworkSpec> spec = NetworkOptionSyntax.Apply(new NetworkSpec { Name = "back" }, [option]);
        ClusterError? error = spec.Error ?? NetworkSpecValidator.Validate(spec.Value);
        if (reason is null) Assert.Equal((null, mtu), (error, spec.Value.Mtu));
        else Assert.StartsWith(reason, error!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("encrypted", true)]
    [InlineData("encrypted=true", true)]
    [InlineData("encrypted=false", false)]
    public void Reads_whether_a_network_is_encrypted(string option, bool isEncrypted) =>
        Assert.Equal(isEncrypted, NetworkOptionSyntax.Apply(new NetworkSpec { Name = "back" }, [option]).Value.IsEncrypted);

    private static ClusterError? Check(string subnet, string gateway, string range, string auxiliary) => NetworkSpecValidator.Validate(new NetworkSpec
    {
        Name = "back",
        Subnet = AddressSyntax.Range(subnet).Value,
        Gateway = AddressSyntax.Address(gateway).Value,
        IpRange = AddressSyntax.Range(range).Value,
        AuxiliaryAddresses =
            auxiliary.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(text => AddressSyntax.Auxiliary(text).Value).ToValueList(),
    });
}
