using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>
/// Runs <c>Clients/buildx.sh</c> with the docker and buildx of Debian 13. The script prunes its node when it ends, so
/// it shares no lab.
/// </summary>
[Trait("Suite", "clients")]
public sealed class BuildxTests(OneNodeLabFixture fixture, ITestOutputHelper output) : IClassFixture<OneNodeLabFixture>
{
    private const string ClientsVariable = "CLUSTER_TEST_DEBIAN_CLIENTS";

    private static readonly string Script = Path.Combine(
        Path.GetDirectoryName(Lab.Script)!,
        "../tests/Cluster.LabTests/Docker/Clients/buildx.sh"
    );

    [Fact]
    public async Task Builds_bakes_and_pushes_images_that_run()
    {
        string? clients = Environment.GetEnvironmentVariable(ClientsVariable);
        Assert.True(Directory.Exists(clients), $"{ClientsVariable} names no directory: run this test with deploy/test");
        string[] command = ["env", $"CLUSTER_TEST_CLIENTS={clients}", "bash", Script];
        await fixture.RunAsync(output, async (lab, ct) => (await lab.ExecuteAsync("m1", command, ct)).OrThrow());
    }
}
