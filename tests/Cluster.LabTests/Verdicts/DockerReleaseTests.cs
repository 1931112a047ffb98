using Cluster.LabTests.Docker;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Verdicts;

/// <summary>Docker's client deploys a stack with one request for each service.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class DockerReleaseTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task A_deployment_is_one_release_that_a_rollback_undoes() => fixture.RunAsync(output, async (lab, ct) =>
        {
            LabStack stack = new(lab, "by-docker", ct);
            LabStack docker = new(lab, stack.Name, ct) { Program = DockerClientTests.Docker };
            await DeployAsync(docker, "v1");
            await stack.HasOutcomesAsync("succeeded");
            await DeployAsync(docker, "v2");
            await stack.HasOutcomesAsync("succeeded succeeded");
            await RunsAsync(stack, "v2");

            await stack.RunAsync($"stack rollback {stack.Name}");
            await RunsAsync(stack, "v1");
            Assert.Equal(["succeeded", "succeeded", "succeeded"], await stack.OutcomesAsync());
            await stack.RemoveAsync();
        });

    private static async Task DeployAsync(LabStack docker, string version)
    {
        string file = $$"""
            version: "3.8"
            services:
              web: { image: "lab/web:1", environment: [VERSION={{version}}] }
              api: { image: "lab/web:1", environment: [VERSION={{version}}] }
            """;
        (await docker.DeployAsync(file, "--resolve-image never")).OrThrow();
    }

    private static async Task RunsAsync(LabStack stack, string version)
    {
        await stack.ExecPrintsAsync("web", "echo $VERSION", version);
        await stack.ExecPrintsAsync("api", "echo $VERSION", version);
    }
}
