using Cluster.LabTests.Images;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The real <c>docker</c> with a registry that wants a login.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class PushTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private static readonly string Docker = Environment.GetEnvironmentVariable("CLUSTER_TEST_DOCKER") ?? "docker";

    [Fact]
    public async Task Pushes_an_image_and_pulls_it_again() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        await using var registry = await PrivateRegistry.StartAsync(lab, wantsTokens: false, ct);
        var home = Directory.CreateTempSubdirectory("docker-").FullName;
        var copy = PrivateRegistry.Address + "/lab/pushed:1";
        try
        {
            // Docker takes certificates from a directory of its machine, Cluster from whoever tells it.
            (await registry.LoginAsync(lab, PrivateRegistry.Address, PrivateRegistry.Password, ct)).OrThrow();
            await OkAsync("login", "--username", PrivateRegistry.User, "--password", PrivateRegistry.Password, PrivateRegistry.Address);
            await OkAsync("tag", "lab/nginx:1", copy);
            await OkAsync("push", copy);
            await OkAsync("rmi", copy);
            Assert.Contains($"Status: Downloaded newer image for {copy}", (await OkAsync("pull", copy)).Lines);
            Assert.Equal(copy, (await OkAsync("images", "--format", "{{.Repository}}:{{.Tag}}", copy)).Output);

            // What the cluster knows now is whom to trust; the login is the client's alone.
            (await lab.ClusterAsync(["registry", "logout", PrivateRegistry.Address], ct)).OrThrow();
            (await lab.ClusterAsync(["registry", "login", "--no-check", "--ca-cert", registry.Certificate, PrivateRegistry.Address], ct)).OrThrow();
            Assert.Contains($"Status: Image is up to date for {copy}", (await OkAsync("pull", copy)).Lines);
            await OkAsync("logout", PrivateRegistry.Address);
            Assert.NotEqual(0, (await DockerAsync("pull", copy)).ExitCode);
        }
        finally
        {
            await DockerAsync("rmi", "--force", copy);
            await lab.ClusterAsync(["registry", "logout", PrivateRegistry.Address], ct);
            Directory.Delete(home, recursive: true);
        }

        async Task<CommandResult> OkAsync(params string[] arguments) => (await DockerAsync(arguments)).OrThrow();

        async Task<CommandResult> DockerAsync(params string[] arguments) =>
            await lab.ExecuteAsync("m1", ["env", "DOCKER_CONFIG=" + home, Docker, .. arguments], ct);
    });
}
