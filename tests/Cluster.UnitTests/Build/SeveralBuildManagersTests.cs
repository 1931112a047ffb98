using Cluster.Api.V1;
using Cluster.Manager.Images;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Rpc;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Build;

/// <summary>A context with two managers, each of which may have built a name.</summary>
public sealed class SeveralBuildManagersTests : IAsyncLifetime
{
    private const string Name = "shop/web:1";

    private readonly FakeBuildHost _firstHost = new();
    private readonly FakeBuildHost _secondHost = new();
    private RunningManager _first = null!;
    private RunningManager _second = null!;
    private RemoteClient _client = null!;

    public async Task InitializeAsync()
    {
        _first = await RunningManager.StartWithFailoverAsync(imageServices: _firstHost.Services);
        _second = await _first.AddAsync(imageServices: _secondHost.Services);
        _client = await RemoteClient.CreateAsync(_first, UserRole.Operator, $"{_first.Address}", $"{_second.Address}");
        _firstHost.Images.Add(Name, '1', namedAt: 100);
        _firstHost.Images.Add("shop/db:1", '3', namedAt: 100);
        _secondHost.Images.Add(Name, '2', namedAt: 200);
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _second.DisposeAsync();
        await _first.DisposeAsync();
        await _firstHost.DisposeAsync();
        await _secondHost.DisposeAsync();
    }

    [Fact]
    public async Task A_build_moves_on_when_its_manager_stops_and_later_builds_stay_there()
    {
        // Without a quorum, no manager accepts an identity.
        await using RunningManager third = await _first.AddAsync();
        TaskCompletionSource running = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _firstHost.StepAsync = (_, ct) =>
        {
            running.SetResult();
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ct);
        };
        Task<CliResult> building = _client.BuildAsync();
        await Task.WhenAny(running.Task, building);
        await _first.StopAsync();
        await building;
        Assert.Single(_secondHost.Archives);

        CliResult listed = await _client.OkAsync("image", "ls", "--format", "{{.Reference}}");
        Assert.Equal(Name + "\n", listed.Output);
        Assert.Contains($"{_first.Address}", listed.Error, StringComparison.Ordinal);

        await _first.RestartAsync();
        await _client.BuildAsync();
        Assert.Single(_firstHost.Archives);
        Assert.Equal(2, _secondHost.Archives.Count);
    }

    [Fact]
    public async Task Commands_use_the_image_that_got_the_name_last()
    {
        string newest = ListedImages.DigestOf('2');
        CliResult listed = await _client.OkAsync("image", "ls", "--format", "{{.Reference}} {{.Digest}}");
        Assert.Equal($"shop/db:1 {ListedImages.DigestOf('3')}\n{Name} {newest}\n", listed.Output);
        Assert.Equal(newest, (await _client.OkAsync("image", "save", Name)).Output);
        Assert.Contains(newest, (await _client.OkAsync("image", "push", Name)).Output, StringComparison.Ordinal);
        CliResult both = await _client.RunAsync(["image", "save", Name, "shop/db:1"]);
        Assert.Contains("different managers", both.Error, StringComparison.Ordinal);

        await _client.OkAsync("image", "tag", Name, "shop/web:stable");
        Assert.Equal($"Untagged: {Name}\n", (await _client.OkAsync("image", "rm", Name)).Output);

        Assert.Equal("shop/db:1", Assert.Single(_firstHost.Images.All).Reference);
        Assert.Equal("shop/web:stable", Assert.Single(_secondHost.Images.All).Reference);
        Assert.Contains(
            "No such image",
            (await _client.RunAsync(["image", "rm", Name])).Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_name_resolves_to_the_newest_image_of_the_managers_that_respond()
    {
        Image own = _firstHost.Images.All[0];
        await using RpcChannel channel = _second.Connect(_first.ManagerCertificate);
        NewestImageFinder finder = new(
            _first.Node.Id,
            (_, _) => Task.FromResult<Image?>(own),
            _ => channel,
            TimeProvider.System
        );
        NodeRecord other = _first.Node with
        {
            Id = new NodeId(2),
            Description = _first.Node.Description with { Images = [ImageReference.KeyOf(Name)] },
        };

        Assert.Null(await FindAsync("shop/web:2"));
        Assert.Equal(new ResolvedImage { Reference = $"{Name}@{ListedImages.DigestOf('2')}" }, await FindAsync(Name));

        own.NamedAtTicks = 300;
        Assert.Equal(new ResolvedImage { Reference = $"{Name}@{own.Digest}" }, await FindAsync(Name));

        await _second.StopAsync();
        ResolvedImage? uncertain = await FindAsync(Name);
        Assert.Equal($"{Name}@{own.Digest}", uncertain?.Reference);
        Assert.Contains("cannot be asked whether that is newer", uncertain?.Warning, StringComparison.Ordinal);

        Task<ResolvedImage?> FindAsync(string name) =>
            finder.FindAsync([_first.Node, other], ImageReference.Parse(name).Value, CancellationToken.None);
    }
}
