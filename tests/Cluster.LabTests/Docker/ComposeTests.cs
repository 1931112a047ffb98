using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>Debian's <c>docker-compose</c> and Python's <c>docker</c> against a node: containers that find each other by name.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ComposeTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string File = """
        version: "3"
        services:
          web:
            image: lab/web:1
            ports: ["127.0.0.1:8099:80"]
            depends_on: [db]
            networks: [front, back]
          db:
            image: lab/web:1
            volumes: ["data:/data", "/unnamed"]
            environment: {ROUND: "${ROUND:-1}"}
            networks:
              back: {aliases: [store]}
        networks: {front: {}, back: {}}
        volumes: {data: {}}
        """;

    private const string Script = """
        import contextlib, docker
        client = docker.from_env()
        web, = client.containers.list(filters={"label": ["com.docker.compose.project=composed", "com.docker.compose.service=web"]})
        code, said = web.exec_run(["timeout", "60", "sh", "-c", "until wget -qO- http://store/; do sleep 0.1; done"])
        assert code == 0 and said, (code, said)
        assert client.containers.run("lab/web:1", entrypoint=["echo", "hello"], remove=True) == b"hello\n"
        assert client.swarm.attrs["ID"] and len(client.nodes.list()) == 3

        with contextlib.ExitStack() as made:
            def keep(thing):
                made.callback(thing.remove)
                return thing
            secret = keep(client.secrets.create(name="scripted", data=b"hello"))
            config = keep(client.configs.create(name="scripted", data=b"hello"))
            network = keep(client.networks.create("scripted", driver="overlay"))
            volume = keep(client.volumes.create("scripted"))
            service = keep(client.services.create(
                "lab/web:1", networks=[network.id], secrets=[docker.types.SecretReference(secret.id, "scripted")],
                configs=[docker.types.ConfigReference(config.id, "scripted", "/site")], mode=docker.types.ServiceMode("replicated", 0)))
            assert service.name.startswith("web-"), service.name
            service.scale(1)
            service.reload()
            assert service.attrs["Spec"]["Mode"]["Replicated"]["Replicas"] == 1
            while not service.tasks(): pass
            assert volume in client.volumes.list() and network in client.networks.list(names=["scripted"])
        assert not client.services.list() and not client.secrets.list() and not client.configs.list()
        """;

    [Fact]
    public async Task Runs_an_application_and_takes_it_away() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string directory = Directory.CreateTempSubdirectory("composed-").FullName, file = Path.Combine(directory, "docker-compose.yml");
        try
        {
            await System.IO.File.WriteAllTextAsync(file, File, ct);
            try
            {
                await ComposeAsync("up", "-d");
                string[] patiently = ["--retry", "60", "--retry-connrefused", "--retry-delay", "1"];
                (await lab.ExecuteAsync(lab.Managers[0], ["curl", "--silent", "--fail", .. patiently, "http://127.0.0.1:8099/"], ct)).OrThrow();
                (await lab.ExecuteAsync(lab.Managers[0], ["/usr/bin/python3", "-c", Script], ct)).OrThrow();
                Assert.Contains("listens on port 80", (await ComposeAsync("logs", "web")).Output, StringComparison.Ordinal);

                // Another container takes over the volumes, also the one that nobody has named.
                await ComposeAsync("exec", "-T", "db", "sh", "-c", "echo precious >/unnamed/file");
                await ComposeInRoundAsync(2, "up", "-d");
                Assert.Equal("2 precious", (await ComposeInRoundAsync(2, "exec", "-T", "db", "sh", "-c", "echo $ROUND $(cat /unnamed/file)")).Output);
            }
            finally
            {
                await ComposeAsync("down", "--volumes");
                await lab.ClusterAsync(["volume", "prune", "--force"], ct);
            }

            Assert.DoesNotContain("composed", (await lab.ClusterAsync(["network", "ls"], ct)).OrThrow().Output, StringComparison.Ordinal);
            Assert.DoesNotContain("composed", (await lab.ClusterAsync(["volume", "ls"], ct)).OrThrow().Output, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }

        Task<CommandResult> ComposeAsync(params string[] arguments) => ComposeInRoundAsync(1, arguments);

        async Task<CommandResult> ComposeInRoundAsync(int round, params string[] arguments) => (await lab.ExecuteAsync(
            lab.Managers[0],
            [.. WithDockerInPath(), "env", $"ROUND={round}", "docker-compose", "--project-name", "composed", "--file", file, .. arguments],
            ct)).OrThrow();
    });

    /// <summary><c>docker-compose exec</c> runs <c>docker</c>, which <c>deploy/test</c> unpacks but does not install.</summary>
    private static string[] WithDockerInPath() =>
        Path.GetDirectoryName(DockerClientTests.Docker) is { Length: > 0 } directory ? ["sh", "-c", "PATH=$0:$PATH exec \"$@\"", directory] : [];
}
