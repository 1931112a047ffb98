using Cluster.LabTests.Network.Hosts;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>With nftables, on this machine's kernel. See <see cref="Machines.IpvsContractTests"/> for IPVS.</summary>
[Trait("Suite", "hosts")]
public sealed class DriverContractTests
{
    public static TheoryData<string> Cases => [.. DriverContract.Cases.Keys];

    [Theory, MemberData(nameof(Cases))]
    public async Task Holds_with_nftables(string name)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await DriverContract.Cases[name](cluster);
    }
}

/// <summary>A class of its own, so that it runs beside the other.</summary>
[Trait("Suite", "hosts")]
public sealed class FastPathContractTests
{
    public static TheoryData<string> FastPathCases => [.. DriverContract.Cases.Keys.Except(DriverContract.OfUsualPath)];

    [Theory, MemberData(nameof(FastPathCases))]
    public async Task Holds_on_the_fast_path(string name)
    {
        await using TestCluster cluster = await TestCluster.StartWithFastPathAsync();
        await DriverContract.Cases[name](cluster);
    }
}
