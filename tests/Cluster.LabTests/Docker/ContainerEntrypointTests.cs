using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The ways to clear a container's entrypoint. The image's entrypoint prints a word before the command.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ContainerEntrypointTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Name = "entrypoint";
    private const string Image = "entrypoint:1";
    private const string Copy = "entrypoint:2";

    [Fact]
    public Task Only_the_command_runs() => fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        await ClusterAsync("create", "--name", Name, "lab/web:1");
        await CommitAsync(Image, "ENTRYPOINT [\"echo\", \"before\"]", "CMD [\"echo\", \"default\"]");
        Assert.Equal("before echo default", await ClusterAsync("run", "--rm", Image));

        Assert.Equal("own", await ClusterAsync("run", "--name", Name, "--entrypoint=", Image, "echo", "own"));
        await CommitAsync(Copy);
        Assert.Equal("own", await ClusterAsync("run", "--rm", Copy));
        Assert.Equal("other", await ClusterAsync("run", "--rm", Copy, "echo", "other"));
        await ClusterAsync("image", "rm", Copy);

        Assert.Equal("own", await RunByApiAsync("[]", """["echo", "own"]"""));
        await ClusterAsync("rm", Name);
        Assert.Equal("default", await RunByApiAsync("[]", "null"));
        await ClusterAsync("rm", Name);
        Assert.Equal("before echo default", await RunByApiAsync("null", "null"));

        await CommitAsync(Copy, "ENTRYPOINT [\"\"]", "CMD [\"echo\", \"copy\"]");
        Assert.Equal("copy", await ClusterAsync("run", "--rm", Copy));
        await ClusterAsync("image", "rm", Copy, Image);

        async Task<string> ClusterAsync(params string[] words) => (await lab.ClusterAsync(words, ct)).OrThrow().Output;

        async Task CommitAsync(string image, params string[] changes)
        {
            await ClusterAsync(["commit", .. changes.Select(static change => $"--change={change}"), Name, image]);
            await ClusterAsync("rm", Name);
        }

        async Task<string> RunByApiAsync(string entrypoint, string command)
        {
            const string Post =
                """curl -sS --fail-with-body --unix-socket "${DOCKER_HOST#unix://}" --json "$1" "$2" """;
            string body = $$"""{"Image": "{{Image}}", "Entrypoint": {{entrypoint}}, "Cmd": {{command}}}""";
            string[] create = ["sh", "-c", Post, "sh", body, $"http://localhost/containers/create?name={Name}"];
            (await lab.ExecuteAsync(lab.Managers[0], create, ct)).OrThrow();
            return await ClusterAsync("start", "--attach", Name);
        }
    }
}
