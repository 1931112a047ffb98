using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>
/// The newest of Docker's clients, and programs that are built on its API, all unchanged. Each test is a script of
/// <c>Clients/</c> that runs on the manager. <c>deploy/test long</c> installs the clients.
/// </summary>
[Collection(Collection)]
[Trait("Suite", "long")]
public sealed class NewestClientTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    public const string Collection = "newest clients";

    private static readonly string Scripts =
        Path.Combine(Path.GetDirectoryName(Lab.Script)!, "..", "tests", "Cluster.LabTests", "Long", "Clients");

    [Theory]
    [InlineData("docker")]
    [InlineData("compose")]
    [InlineData("compose-build")]
    [InlineData("node-libraries")]
    [InlineData("docker-py")]
    [InlineData("ansible")]
    [InlineData("act")]
    [InlineData("traefik")]
    [InlineData("prometheus")]
    [InlineData("image-tools")]
    [InlineData("devcontainers")]
    public Task Serves(string client) => RunAsync(client);

    [Theory]
    [InlineData("swarm-tutorial", "docker")]
    [InlineData("swarm-tutorial", "cluster")]
    [InlineData("workshop", "docker")]
    [InlineData("workshop", "cluster")]
    public Task Follows(string tutorial, string client) => RunAsync(tutorial, client);

    private async Task RunAsync(string script, params string[] arguments)
    {
        Assert.True(
            Directory.Exists(Environment.GetEnvironmentVariable("CLUSTER_TEST_CLIENTS")),
            "the newest clients are missing: install micromamba, and 'deploy/test long' gets them from conda-forge");
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            (await lab.RunAsync(["images"], ct)).OrThrow();
            string[] typed =
                ["env", "LAB_NAME=" + lab.Name, "bash", Path.Combine(Scripts, script + ".sh"), .. arguments];
            (await lab.ExecuteAsync(lab.Managers[0], typed, ct)).OrThrow();
        }, more: Eventually.Patience);
    }
}

/// <summary>A lab of their own, since the tutorial for Swarm creates the cluster anew.</summary>
[CollectionDefinition(NewestClientTests.Collection)]
public sealed class NewestClientCollection : ICollectionFixture<SmallLabFixture>;
