using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;

namespace Cluster.UnitTests.Exposure;

/// <summary>What commands keep closed, and what they say, against a real manager.</summary>
public sealed class GuardCommandTests : IAsyncLifetime
{
    private const string Create = "service create -d --no-resolve-image --replicas 0";
    private const string Falls =
        "warning: service web: route a.test/admin becomes public through route a.test (it was on all addresses for 10.0.0.2)\n";

    private NodeDaemon _node = null!;

    public async Task InitializeAsync()
    {
        _node = await NodeDaemon.StartAsync();
        await _node.InitAsync();
    }

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task An_update_names_the_guards_that_it_keeps_and_how_to_drop_them()
    {
        await RunAsync(
            $"{Create} --name web --route a.test,allow=10.0.0.2 -p published=81,target=80,allow=10.0.0.3 web:1"
        );

        CliResult kept = await RunAsync("service update -d --route-add a.test,maintenance --publish-add 81:8080 web");

        Assert.Equal(
            "note: port 8080 stays published on all addresses for 10.0.0.3; to replace all its options, also remove it with --publish-rm\n"
                + "note: route a.test keeps allow; to replace all its options, also give --route-rm 'a.test'\n",
            kept.Error
        );

        CliResult opened = await RunAsync(
            "service update -d --route-rm a.test --route-add a.test --publish-rm 81:8080 --publish-add 81:8080 web"
        );

        Assert.Contains(
            "port 81:8080/tcp becomes public (it was on all addresses for 10.0.0.3)",
            opened.Error,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "route a.test becomes public (it was on all addresses for 10.0.0.2)",
            opened.Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Removing_a_service_names_the_paths_that_lose_their_guard()
    {
        await RunAsync($"{Create} --name web --route a.test web:1");
        await RunAsync($"{Create} --name admin --route a.test/admin,allow=10.0.0.2 admin:1");

        Assert.Equal(Falls, (await RunAsync("service rm admin")).Error);
        Assert.Equal("", (await RunAsync("service rm web")).Error);
    }

    [Fact]
    public async Task Removing_a_stack_does_so_too()
    {
        const string File =
            "services: {admin: {image: 'admin:1', deploy: {replicas: 0}, x-cluster-routes: ['a.test/admin,allow=10.0.0.2']}}";
        await RunAsync($"{Create} --name web --route a.test web:1");
        await RunAsync("stack deploy -d --resolve-image never -c - back", File);

        Assert.Equal(Falls, (await RunAsync("stack rm -d back")).Error);
    }

    private async Task<CliResult> RunAsync(string line, string input = "")
    {
        CliResult result = await CliResult.OfAsync(
            static _ => null,
            secret: null,
            ["--socket", _node.Socket, .. line.Split(' ')],
            input
        );
        Assert.True(result.ExitCode == 0, result.Error);
        return result;
    }
}
