using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>Networks of this machine, beside those of the cluster.</summary>
public sealed class LocalNetworkCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Networks.Add(Records.Network("back"));
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Makes_lists_shows_and_removes_them()
    {
        string id = (await _daemon.OkAsync("network", "create", "-d", "bridge", "--label", "a=b", "shop")).Trim();
        Assert.Equal(25, id.Length);
        Assert.Empty(_daemon.Control.Changes);
        Assert.Equal(
            "back overlay swarm\nshop bridge local\n", await _daemon.OkAsync("network", "ls", "--format", "{{.Name}} {{.Driver}} {{.Scope}}"));
        Assert.Equal("shop\n", await _daemon.OkAsync("network", "ls", "--filter", "scope=local", "--format", "{{.Name}}"));
        Assert.Equal("shop\n", await _daemon.OkAsync("network", "ls", "--filter", "name=^sh.p$", "--format", "{{.Name}}"));

        string web = (await _daemon.OkAsync(
            "run", "-d", "--name", "web", "--network", "name=shop,alias=www", "--network-alias", "front", "lab/web:1")).Trim();
        Assert.Equal(
            $"{{\"{web}\":{{\"Name\":\"web\",\"EndpointID\":\"{web}\",\"IPv4Address\":\"172.20.4.2/22\",\"IPv6Address\":\"\","
                + "\"MacAddress\":\"02:42:ac:14:04:02\"}}\n",
            await _daemon.OkAsync("network", "inspect", "-f", "{{json .Containers}}", "shop"));
        Assert.Equal(
            "shop [\"www\",\"front\"] 172.20.4.2\n",
            await _daemon.OkAsync(
                "inspect", "-f",
                "{{.HostConfig.NetworkMode}} {{json .NetworkSettings.Networks.shop.Aliases}} {{.NetworkSettings.Networks.shop.IPAddress}}", "web"));
        Assert.Contains("shop has active endpoints: remove web first", await _daemon.FailAsync("network", "rm", "shop"), StringComparison.Ordinal);
        await _daemon.OkAsync("rm", "-f", "web");
        Assert.Equal("shop\n", await _daemon.OkAsync("network", "rm", "shop"));
        Assert.Equal("back\n", await _daemon.OkAsync("network", "ls", "--format", "{{.Name}}"));
    }

    [Fact]
    public async Task A_worker_lists_its_own_and_says_what_is_missing()
    {
        await _daemon.OkAsync("network", "create", "-d", "bridge", "shop");
        _daemon.Control.WhyNoNetworks = "this node is not a manager";
        CliResult listed = await _daemon.RunAsync("network", "ls", "--format", "{{.Name}}");
        Assert.Equal((0, "shop\n"), (listed.ExitCode, listed.Output));
        Assert.Equal("warning: only networks of this machine are considered: this node is not a manager\n", listed.Error);
    }

    [Fact]
    public async Task Prunes_what_no_container_is_on()
    {
        _daemon.Control.Networks.Clear();
        await _daemon.OkAsync("network", "create", "-d", "bridge", "used");
        await _daemon.OkAsync("network", "create", "-d", "bridge", "unused");
        await _daemon.OkAsync("run", "-d", "--name", "web", "--network", "used", "lab/web:1");
        await _daemon.OkAsync("stop", "web");
        Assert.Equal("Deleted Networks:\nunused\n", await _daemon.OkAsync("network", "prune", "-f", "--filter", "label!=none"));
    }
}
