using Cluster.Model.Volumes;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class VolumeCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Volumes.All["data"] = ["task1"];
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Makes_shows_and_removes_volumes()
    {
        Assert.Equal("more\n", await _daemon.OkAsync("volume", "create", "--driver", "local", "more"));
        const string format = "{{.Name}} {{.Containers}} {{.Mountpoint}}";
        Assert.Equal("data 1 /v/data\nmore 0 /v/more\n", await _daemon.OkAsync("volume", "ls", "--format", format));
        Assert.Equal("data\nmore\n", await _daemon.OkAsync("volume", "ls", "-q"));
        Assert.Equal("more\n", await _daemon.OkAsync("volume", "ls", "-q", "--filter", "dangling=true", "-f", "driver=local"));
        Assert.Equal("data\n", await _daemon.OkAsync("volume", "ls", "-q", "--filter", "name=at"));
        Assert.Equal("data\n", await _daemon.OkAsync("volume", "ls", "-q", "--filter", "name=^d.*a$"));
        Assert.Equal("/v/data 5\n", await _daemon.OkAsync("volume", "inspect", "data", "-f", "{{.Mountpoint}} {{.SizeBytes}}"));
        await _daemon.OkAsync("volume", "create", "--label", AnonymousVolume.Label, "unnamed");
        Assert.Equal("Deleted Volumes:\nunnamed\n", await _daemon.OkAsync("volume", "prune", "--force"));
        Assert.Equal("Deleted Volumes:\nmore\n", await _daemon.OkAsync("volume", "prune", "--all", "--force"));
        await _daemon.OkAsync("volume", "rm", "data");
        Assert.Equal("data\n", await _daemon.OkAsync("volume", "rm", "--force", "data"));
        Assert.Empty(_daemon.Volumes.All);
    }

    [Fact]
    public async Task Chooses_volumes_by_their_labels_and_shows_what_they_are()
    {
        await _daemon.OkAsync(
            "volume", "create", "--label", "team=web", "--label", "old", "--opt", "type=nfs", "-o", "o=addr=10.0.0.9,rw", "--opt",
            "device=:/export", "share");
        await _daemon.OkAsync("volume", "create", "--label", "team=db", "other");
        Assert.Equal(
            "web nfs addr=10.0.0.9,rw :/export\n",
            await _daemon.OkAsync("volume", "inspect", "share", "-f", "{{.Labels.team}} {{.Options.type}} {{.Options.o}} {{.Options.device}}"));
        Assert.Equal("old=,team=web\n", await _daemon.OkAsync("volume", "ls", "--filter", "label=team=web", "--format", "{{.Labels}}"));
        Assert.Equal("other\nshare\n", await _daemon.OkAsync("volume", "ls", "-q", "--filter", "label=team"));
        Assert.Equal(
            "Deleted Volumes:\nother\n", await _daemon.OkAsync("volume", "prune", "-a", "-f", "--filter", "label=team", "--filter", "label!=old"));
        Assert.Equal(["data", "share"], _daemon.Volumes.All.Keys);
    }

    [Theory]
    [InlineData("volume option 'nfs' has no value", "create", "--opt", "nfs", "x")]
    [InlineData("volume option device is missing", "create", "--opt", "type=nfs", "x")]
    [InlineData("No such volume on this node: nope", "rm", "nope")]
    [InlineData("No such volume on this node: nope", "inspect", "nope")]
    [InlineData("no node runs a controller of the CSI driver nfs", "create", "--driver", "nfs", "x")]
    [InlineData("--filter dangling=perhaps: you can use true", "ls", "--filter", "dangling=perhaps")]
    public async Task Says_why_not(string reason, params string[] arguments) =>
        Assert.Contains(reason, await _daemon.FailAsync(["volume", .. arguments]), StringComparison.Ordinal);
}
