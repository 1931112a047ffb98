using System.Net;
using Cluster.Agent.Networking;
using Cluster.Agent.Standalone;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Cluster.Network.Discovery;
using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

public sealed class LocalNetworkTests
{
    private static readonly ClusterTime Now = new(TimeSpan.FromDays(1).Ticks);

    [Fact]
    public void Subnets_keep_away_from_each_other_and_from_the_machines_ways()
    {
        List<NetworkRecord> networks = [];
        foreach (string name in (string[])["a", "b", "c"])
            networks.Add(Make(new NetworkSpec { Name = name }, networks, "172.20.4.0/24", "0.0.0.0/1").Value);
        Assert.Equal(["172.20.0.0/22", "172.20.8.0/22", "172.20.12.0/22"], networks.Select(static network => network.Subnet.ToString()));
        Assert.Equal("192.168.128.0/22", Make(new NetworkSpec { Name = "d" }, networks, "172.16.0.0/12").Value.Subnet.ToString());
    }

    [Theory]
    [InlineData("172.20.1.0/24", "overlaps 172.20.0.0/22 of network a")]
    [InlineData("10.1.2.0/24", "overlaps 10.1.0.0/16, which this machine has a route to")]
    public void A_subnet_that_something_has_is_refused(string subnet, string reason)
    {
        NetworkRecord[] networks = [Make(new NetworkSpec { Name = "a" }, []).Value];
        Result<NetworkRecord> made = Make(new NetworkSpec { Name = "b", Subnet = Subnet.Parse(subnet) }, networks, "10.1.0.0/16");
        Assert.Contains(reason, made.Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_container_has_an_address_of_its_own_until_there_is_none()
    {
        NetworkRecord[] networks = [Make(new NetworkSpec { Name = "a", Subnet = Subnet.Parse("10.9.0.0/29") }, []).Value];
        List<StandaloneContainer> containers = [];
        for (int i = 1; i <= 5; i++) containers.Add(LocalNetworkRules.Place(Container(i, "a"), networks, containers).Value);
        Assert.Equal(
            ["10.9.0.2", "10.9.0.3", "10.9.0.4", "10.9.0.5", "10.9.0.6"],
            containers.Select(static container => Assert.Single(container.Addresses).Address.ToString()));
        ClusterError refused = LocalNetworkRules.Place(Container(6, "a"), networks, containers).Error!;
        Assert.Contains("has no free address", refused.Message, StringComparison.Ordinal);
        containers.RemoveAt(1);
        Assert.Equal("10.9.0.3", LocalNetworkRules.Place(Container(6, "a"), networks, containers).Value.Addresses[0].Address.ToString());
    }

    [Fact]
    public void An_address_can_be_chosen_where_it_is_free()
    {
        NetworkRecord[] networks = [Make(new NetworkSpec { Name = "a", Subnet = Subnet.Parse("10.9.0.0/29") }, []).Value];
        StandaloneContainer first = LocalNetworkRules.Place(Wanting(1, "10.9.0.5"), networks, []).Value;
        Assert.Equal("10.9.0.5", first.Addresses[0].Address.ToString());
        Assert.Equal("10.9.0.2", LocalNetworkRules.Place(Container(2, "a"), networks, [first]).Value.Addresses[0].Address.ToString());
        (string Address, string Reason)[] refused =
            [("10.9.0.5", "Address already in use"), ("10.9.0.1", "Address already in use"), ("10.9.1.2", "not in network a (10.9.0.0/29)")];
        foreach ((string address, string reason) in refused)
            Assert.Contains(
                reason, LocalNetworkRules.Place(Wanting(2, address), networks, [first]).Error!.Message, StringComparison.Ordinal);

        static StandaloneContainer Wanting(int id, string address)
        {
            StandaloneContainer container = Container(id, "a");
            return container with { Spec = container.Spec with { Addresses = [new WantedAddress("a", NetworkAddress.Parse(address))] } };
        }
    }

    [Fact]
    public void Containers_are_found_by_name_alias_and_short_id_on_their_own_networks()
    {
        List<NetworkRecord> networks = [];
        foreach (string name in (string[])["a", "b"]) networks.Add(Make(new NetworkSpec { Name = name }, networks).Value);
        List<StandaloneContainer> containers = [];
        foreach ((int id, string network) in ((int, string)[])[(1, "a"), (2, "a"), (3, "b")])
            containers.Add(LocalNetworkRules.Place(Container(id, network), networks, containers).Value);
        NetworkTable table = LocalNetworkTable.Of(networks, containers);
        DnsRecords a = DnsRecords.Read(table)[networks[0].Id], b = DnsRecords.Read(table)[networks[1].Id];
        IPAddress first = containers[0].Addresses[0].Address.ToIPAddress(), second = containers[1].Addresses[0].Address.ToIPAddress();
        Assert.Equal([first], a.Find("c1"));
        Assert.Equal([first], a.Find(containers[0].Id.ToString()[..12]));
        Assert.Equal([first, second], a.Find("db"));
        Assert.Null(a.Find("c3"));
        Assert.Single(b.Find("db")!);
        Assert.Equal("c2", a.FindName(second));
        Assert.Empty(a.Services);
    }

    [Fact]
    public void Links_are_names_of_one_container_on_the_networks_of_both()
    {
        List<NetworkRecord> networks = [];
        foreach (string name in (string[])["a", "b"]) networks.Add(Make(new NetworkSpec { Name = name }, networks).Value);
        List<StandaloneContainer> containers = [];
        foreach ((int id, string network) in ((int, string)[])[(1, "a"), (2, "a"), (3, "b")])
            containers.Add(LocalNetworkRules.Place(Container(id, network), networks, containers).Value);
        StandaloneContainer Linked(int id, params LocalLink[] links)
        {
            StandaloneContainer container = Container(id, "a");
            return LocalNetworkRules.Place(container with { Spec = container.Spec with { Links = [.. links] } }, networks, containers).Value;
        }

        StandaloneContainer first = Linked(4, new LocalLink("c1", "data_1"), new LocalLink("c1", "db"), new LocalLink("c1", "c1"));
        Assert.Null(LocalLinks.Check(first, containers));
        containers.Add(first);
        DnsRecords names = DnsRecords.Read(LocalNetworkTable.Of(networks, containers))[networks[0].Id];
        Assert.Equal([containers[0].Addresses[0].Address.ToIPAddress()], names.Find("data_1"));

        Assert.Null(LocalLinks.Check(Linked(5, new LocalLink("c1", "data_1")), containers));
        Assert.Null(LocalLinks.Check(Linked(5, new LocalLink("c1", "both"), new LocalLink("c2", "both")), containers));
        (string, string)[] refused = [("c2", "c1 already has the alias data_1"), ("c9", "no container c9")];
        foreach ((string target, string reason) in refused)
            Assert.Contains(reason, LocalLinks.Check(Linked(5, new LocalLink(target, "data_1")), containers)!.Message, StringComparison.Ordinal);
    }

    private static Result<NetworkRecord> Make(NetworkSpec spec, IReadOnlyList<NetworkRecord> networks, params string[] occupied) =>
        LocalNetworkRules.Make(spec, new NetworkId((UInt128)networks.Count + 1), Now, networks, occupied.Select(Subnet.Parse));

    private static StandaloneContainer Container(int id, string network) => new(
        new TaskId((UInt128)id << 100),
        new StandaloneSpec
        {
            Name = $"c{id}", Container = new ContainerSpec { Image = "lab/web:1" }, Networks = [new NetworkAttachment(network, default, ["db"])],
        },
        "sha256:0", Now, new LocalStatus());
}
