using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class NetworkCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Networks.Add(Records.Network("back"));
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Creates_a_network()
    {
        Assert.Equal(
            $"{Records.NetworkId}\n",
            await _daemon.OkAsync("network", "create", "-d", "overlay", "--subnet", "10.5.0.0/16", "--label", "a=b", "front"));
        CreateNetworkRequest request = Assert.IsType<CreateNetworkRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal(25, request.RequestId.Length);
        Assert.Equal(new NetworkSpec { Name = "front", Subnet = "10.5.0.0/16", Labels = { ["a"] = "b" } }, request.Spec);
    }

    [Fact]
    public async Task Creates_a_network_with_ipv6()
    {
        await _daemon.OkAsync("network", "create", "--ipv6", "--subnet", "fd00:1::/64", "--subnet", "10.5.0.0/16", "front");
        Assert.Equal(
            new NetworkSpec { Name = "front", Subnet = "10.5.0.0/16", Ipv6 = true, Ipv6Subnet = "fd00:1::/64" },
            Assert.IsType<CreateNetworkRequest>(Assert.Single(_daemon.Control.Changes)).Spec);
        _daemon.Control.Networks[0].Ipv6Subnet = "fd00:1::/64";
        Assert.Equal(
            "true [{\"Subnet\":\"10.0.1.0/24\"},{\"Subnet\":\"fd00:1::/64\"}]\n",
            await _daemon.OkAsync("network", "inspect", "-f", "{{.EnableIPv6}} {{json .IPAM.Config}}", "back"));
    }

    [Fact]
    public async Task Creates_a_network_with_everything_that_can_be_said_of_it()
    {
        await _daemon.OkAsync(
            "network", "create", "--subnet", "10.5.0.0/16", "--gateway", "10.5.0.254", "--ip-range", "10.5.1.0/24",
            "--aux-address", "router=10.5.0.2", "--aux-address", "nas=10.5.0.3", "--internal", "-o", "mtu=1400", "front");
        NetworkSpec spec = Assert.IsType<CreateNetworkRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
        Assert.Equal(
            new NetworkSpec
            {
                Name = "front",
                Subnet = "10.5.0.0/16",
                Gateway = "10.5.0.254",
                IpRange = "10.5.1.0/24",
                AuxiliaryAddresses =
                {
                    new AuxiliaryAddress { Name = "router", Address = "10.5.0.2" }, new AuxiliaryAddress { Name = "nas", Address = "10.5.0.3" },
                },
                Internal = true,
                Mtu = 1400,
            },
            spec);
        _daemon.Control.Networks.Add(new Cluster.Api.V1.Network(Records.Network("front")) { Spec = spec });
        Assert.Equal(
            "[{\"Subnet\":\"10.0.1.0/24\",\"IPRange\":\"10.5.1.0/24\",\"Gateway\":\"10.5.0.254\","
                + "\"AuxiliaryAddresses\":{\"router\":\"10.5.0.2\",\"nas\":\"10.5.0.3\"}}] true 1400\n",
            await _daemon.OkAsync(
                "network", "inspect", "-f",
                "{{json .IPAM.Config}} {{.Internal}} {{index .Options \"com.docker.network.driver.mtu\"}}", "front"));
    }

    [Theory]
    [InlineData("unknown --driver 'macvlan': overlay creates a cluster network, bridge a local one", "-d", "macvlan", "front")]
    [InlineData("network front: encrypted is for overlay networks", "-d", "bridge", "-o", "encrypted", "front")]
    [InlineData("--subnet '10.5.0.1/16' is not a subnet", "--subnet", "10.5.0.1/16", "front")]
    [InlineData("subnet 10.5.0.0/30 is not allowed: from /8 to /29", "--subnet", "10.5.0.0/30", "front")]
    [InlineData("subnet fd00::/64 is given, but IPv6 is not enabled: add --ipv6", "--subnet", "fd00::/64", "front")]
    [InlineData("IPv6 subnet fe80::/64 is not allowed: within fc00::/7 or 2000::/3, from /8 to /96", "--ipv6", "--subnet", "fe80::/64", "front")]
    [InlineData("'10.6.0.0/16' conflicts with 10.5.0.0/16", "--subnet", "10.5.0.0/16", "--subnet", "10.6.0.0/16", "front")]
    [InlineData("network name 'ingress' is not allowed", "ingress")]
    [InlineData("network name 'host' is not allowed", "host")]
    [InlineData("--gateway 'here' is not an IP address", "--gateway", "here", "front")]
    [InlineData("--ip-range '10.5.0.1/16' is not a subnet", "--ip-range", "10.5.0.1/16", "front")]
    [InlineData("--aux-address '10.5.0.1' is not a name and an address", "--aux-address", "10.5.0.1", "front")]
    [InlineData("gateway 10.5.0.1 needs a subnet", "--gateway", "10.5.0.1", "front")]
    [InlineData("unknown option 'vxlan'", "--opt", "vxlan=1", "front")]
    [InlineData("--ingress is not implemented: the cluster creates the ingress network itself", "--ingress", "front")]
    [InlineData("gateway fd00:1::1 is not allowed: only an IPv4 address", "--ipv6", "--subnet", "fd00:1::/64", "--gateway", "fd00:1::1", "front")]
    [InlineData("--config-only is not implemented", "front", "--config-only")]
    public async Task Refuses_what_makes_no_sense_and_what_is_not_built(string reason, params string[] arguments)
    {
        Assert.Contains(reason, await _daemon.FailAsync(["network", "create", .. arguments]), StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Verifies_the_networks_of_this_node()
    {
        Assert.Equal("No differences found: this node's kernel is configured correctly.\n", await _daemon.OkAsync("network", "verify"));
        _daemon.Node.NetworkDifferences.Add("was missing: node: table ip cluster_mesh");
        Assert.Equal("was missing: node: table ip cluster_mesh\n1 difference was repaired.\n", await _daemon.OkAsync("network", "verify"));
        _daemon.Node.NetworkDifferences[0] = "in the way: table ip filter: chain FORWARD";
        CliResult blocked = await _daemon.RunAsync("network", "verify");
        Assert.Equal(1, blocked.ExitCode);
        Assert.EndsWith(
            "FORWARD\nNo other differences found. This node cannot remove these obstacles itself.\n", blocked.Output, StringComparison.Ordinal);
        _daemon.Node.NetworkDifferences[0] = "in the way: all packets take the normal path (only the fast path is affected)";
        Assert.StartsWith("in the way: all packets", await _daemon.OkAsync("network", "verify"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_networks()
    {
        _daemon.Control.Networks.Add(new Cluster.Api.V1.Network(Records.Network("app")) { Id = "00000000000000000000000n2", Subnet = "10.0.2.0/24" });
        Assert.Equal(
            """
            NETWORK ID     NAME      DRIVER    SCOPE
            000000000000   app       overlay   swarm
            000000000000   back      overlay   swarm

            """,
            await _daemon.OkAsync("network", "ls"));
        Assert.Equal(
            $"{Records.NetworkId} back 10.0.1.0/24 tier=back\n",
            await _daemon.OkAsync("network", "ls", "--no-trunc", "-f", "name=bac", "--format", "{{.ID}} {{.Name}} {{.Subnet}} {{.Labels}}"));
        Assert.Equal("", await _daemon.OkAsync("network", "ls", "-q", "-f", "driver=bridge"));
    }

    [Fact]
    public async Task Lists_networks_that_nothing_is_on_and_those_of_a_type()
    {
        Cluster.Api.V1.Network ingress = new(Records.Network("ingress")) { Id = "00000000000000000000000n3", Ingress = true };
        _daemon.Control.Networks.AddRange([new(Records.Network("app")) { Id = "00000000000000000000000n2" }, ingress]);
        Service web = Records.Web();
        web.Spec.Networks.Add(new NetworkAttachment { Name = "back", Id = Records.NetworkId });
        _daemon.Control.Services.Add(web);
        _daemon.Control.Counts.Add(new ServiceCounts());
        await _daemon.OkAsync("network", "create", "-d", "bridge", "shop");
        await _daemon.OkAsync("network", "create", "-d", "bridge", "spare");
        await _daemon.OkAsync("run", "-d", "--name", "till", "--network", "shop", "lab/web:1");
        Assert.Equal("app\nspare\n", await NamesAsync("dangling=true"));
        Assert.Equal("back\ningress\nshop\n", await NamesAsync("dangling=0"));
        Assert.Equal("ingress\n", await NamesAsync("type=builtin"));
        Assert.Equal("app\nback\nshop\nspare\n", await NamesAsync("type=custom"));
        Assert.Contains(
            "--filter type=own: you can use custom, builtin", await _daemon.FailAsync("network", "ls", "-f", "type=own"), StringComparison.Ordinal);

        Task<string> NamesAsync(string filter) => _daemon.OkAsync("network", "ls", "-f", filter, "--format", "{{.Name}}");
    }

    [Fact]
    public async Task Shows_a_network_in_the_shape_of_dockers_api() =>
        Assert.Equal(
            "[{\"Subnet\":\"10.0.1.0/24\"}] 4105\n",
            await _daemon.OkAsync(
                "network", "inspect", "-f", "{{json .IPAM.Config}} {{index .Options \"com.docker.network.driver.overlay.vxlanid_list\"}}", "back"));

    [Fact]
    public async Task Shows_who_is_on_a_network()
    {
        Service web = Records.Web();
        web.Spec.Networks.Add(new NetworkAttachment { Name = "back", Id = Records.NetworkId });
        web.Addresses.Add(new AttachedAddress { NetworkId = Records.NetworkId, Address = "10.0.1.2" });
        _daemon.Control.Services.Add(web);
        _daemon.Control.Counts.Add(new ServiceCounts());
        Cluster.Api.V1.Task running = Records.Task(1, 1, TaskState.Running), ended = Records.Task(2, 1, TaskState.Failed, TaskState.Shutdown);
        foreach (Cluster.Api.V1.Task task in (Cluster.Api.V1.Task[])[running, ended])
            task.Addresses.Add(new AttachedAddress { NetworkId = Records.NetworkId, Address = "10.0.1.3" });
        _daemon.Control.Tasks.AddRange([running, ended]);
        string json = await _daemon.OkAsync("network", "inspect", "-v", "--format", "json", "back");
        Assert.Contains(
            "\"Services\":{\"web\":{\"VIP\":\"10.0.1.2\",\"VIPv6\":\"\",\"Ports\":[],\"Tasks\":[{\"Name\":\"web.1.", json, StringComparison.Ordinal);
        Assert.Equal(1, json.Split("\"EndpointIP\":\"10.0.1.3\"").Length - 1);
    }

    [Fact]
    public async Task Removes_what_nothing_is_on()
    {
        AddNetwork("free", 2);
        AddNetwork("zone", 3);
        _daemon.Control.Networks.Add(new Cluster.Api.V1.Network(Records.Network("ingress")) { Id = "00000000000000000000000n4", Ingress = true });
        Assert.Contains("no confirmation was given", await _daemon.FailAsync("network", "prune"), StringComparison.Ordinal);
        _daemon.Input = "n\n";
        Assert.Contains("Continue? [y/N] cluster: nothing was removed", await _daemon.FailAsync("network", "prune"), StringComparison.Ordinal);
        Assert.Equal("", await _daemon.OkAsync("network", "prune", "--yes", "--filter", "label=colour"));
        Assert.Equal("", await _daemon.OkAsync("network", "prune", "--force", "--filter", "label!=tier=back"));
        Assert.Equal("", await _daemon.OkAsync("network", "prune", "--force", "--filter", "until=2026-01-02T00:00:00Z"));
        Assert.Empty(_daemon.Control.Changes);
        _daemon.Input = "y\n";
        _daemon.Control.FailNext(StatusCode.FailedPrecondition); // the first by name: back
        Assert.Equal("Deleted Networks:\nfree\nzone\n", await _daemon.OkAsync("network", "prune", "--filter", "label=tier=back"));
    }

    [Fact]
    public async Task Removes_networks()
    {
        Assert.Equal("back\n", await _daemon.OkAsync("network", "rm", "back"));
        Assert.Equal(Records.NetworkId, Assert.IsType<RemoveNetworkRequest>(Assert.Single(_daemon.Control.Changes)).NetworkId);
        Assert.Contains("no such network: gone", await _daemon.FailAsync("network", "rm", "gone"), StringComparison.Ordinal);
        Assert.Equal("back\n", await _daemon.OkAsync("network", "rm", "-f", "gone", "back"));
        _daemon.Control.FailNext(StatusCode.FailedPrecondition);
        Assert.Contains("as planned", await _daemon.FailAsync("network", "rm", "-f", "back"), StringComparison.Ordinal);
    }

    private void AddNetwork(string name, int number) =>
        _daemon.Control.Networks.Add(new Cluster.Api.V1.Network(Records.Network(name)) { Id = $"00000000000000000000000n{number}" });
}
