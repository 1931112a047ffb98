using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Clones;

[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class CloneBuildTests(SmallLabFixture fixture, ITestOutputHelper output) : IDisposable
{
    /// <summary>The worker is built on the web service's image, and cron runs that image by its second tag.</summary>
    private const string ComposeFile = """
        x-common: &common
          stop_signal: SIGKILL
          deploy: { placement: { constraints: [node.role==manager] }, update_config: { monitor: 1s } }
        services:
          web: { <<: *common, image: "store/web", build: { context: ., tags: ["store/web:current"] } }
          worker: { <<: *common, image: "store/worker:1", build: { dockerfile_inline: "FROM store/web" }, depends_on: [web] }
          cron: { <<: *common, image: "store/web:current" }
        """;

    private readonly string _project = Directory.CreateTempSubdirectory("clone-build-").FullName;

    public void Dispose() => Directory.Delete(_project, recursive: true);

    [Fact]
    public Task The_builds_of_a_clone_never_become_the_code_of_production() => fixture.RunAsync(output, RehearseAsync);

    private async Task RehearseAsync(Lab lab, CancellationToken ct)
    {
        await File.WriteAllTextAsync($"{_project}/stack.yml", ComposeFile, ct);
        await WithCodeAsync("stable", "stack deploy --build store");
        await WithCodeAsync("first", "stack clone --build store branch");
        await AssertCodeAsync("branch", "first");

        await WithCodeAsync("second", "stack deploy --build branch");
        await WithCodeAsync("unbuilt", "stack deploy branch");
        await AssertCodeAsync("branch", "second");

        await RunAsync("stack rm branch");
        await WithCodeAsync("stable", "stack deploy store");
        await AssertCodeAsync("store", "stable");

        await RunAsync("stack rm store");
        await RunAsync("image rm --force store/web store/web:current store/worker:1 branch-web branch-worker");

        async Task<string> RunAsync(string command) =>
            (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow().Output;

        async Task WithCodeAsync(string code, string command)
        {
            await File.WriteAllTextAsync($"{_project}/Dockerfile", $"FROM lab/web:1\nRUN echo {code} >/code\n", ct);
            await RunAsync($"{command} -c {_project}/stack.yml");
        }

        async Task AssertCodeAsync(string stack, string code)
        {
            foreach (string service in (string[])["web", "worker", "cron"])
            {
                Assert.Equal((service, code), (service, await RunAsync($"exec {stack}_{service}.1 cat /code")));
            }
        }
    }
}
