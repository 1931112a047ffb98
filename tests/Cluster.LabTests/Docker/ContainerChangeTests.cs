using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The real <c>docker</c> with one container that is there for long: its files, its limits and its networks.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ContainerChangeTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Name = "kept", Other = "other", Network = "back", Volume = "kept-data", Copy = "kept:1";

    private static readonly string Docker = Environment.GetEnvironmentVariable("CLUSTER_TEST_DOCKER") ?? "docker";

    [Fact]
    public async Task Copies_limits_pauses_and_connects_a_container() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var directory = Directory.CreateTempSubdirectory("docker-").FullName;
        try
        {
            var source = Directory.CreateDirectory(Path.Combine(directory, "in")).FullName;
            await File.WriteAllTextAsync(Path.Combine(source, "file"), "hello", ct);
            File.CreateSymbolicLink(Path.Combine(source, "link"), "file");
            await OkAsync("create", "--name", Name, "-v", Volume + ":/data", "lab/web:1");

            // Before it has run, also into its volume.
            await OkAsync("cp", source, Name + ":/data/copy");
            await OkAsync("cp", Path.Combine(source, "file"), Name + ":/early");
            await OkAsync("start", Name);
            Assert.Equal("hellohello", await InsideAsync("cat /early /data/copy/link"));

            // While it runs. A link of its own leads to its own files, never to the machine's.
            await InsideAsync($"mkdir -p {directory}/in; ln -s {directory}/in /trap; echo own >{directory}/in/file");
            Assert.Equal("own", await CopyOutAsync("/trap/file"));
            await File.WriteAllTextAsync(Path.Combine(directory, "new"), "changed", ct);
            await OkAsync("cp", Path.Combine(directory, "new"), Name + ":/trap/file");
            Assert.Equal("changed", await InsideAsync("cat /trap/file"));
            Assert.Equal("hello", await File.ReadAllTextAsync(Path.Combine(source, "file"), ct));
            Assert.Contains("A /early", (await OkAsync("diff", Name)).Lines);

            // Docker 20.10 has its own words for a missing file; newer clients print those of the node.
            Assert.Matches(
                "No such container:path|Could not find the file /none",
                (await DockerAsync("cp", Name + ":/none", directory)).Errors);

            await OkAsync("update", "--memory", "64m", "--cpus", "0.5", "--cpu-shares", "512", "--cpuset-cpus", "0", Name);
            Assert.Equal("67108864", await InsideAsync("cat /sys/fs/cgroup/memory.max || cat /sys/fs/cgroup/memory/memory.limit_in_bytes"));
            await OkAsync("pause", Name);
            await OkAsync("commit", Name, Copy); // leaves it as it is
            Assert.Contains("(Paused)", (await OkAsync("ps", "-f", "name=" + Name, "--format", "{{.Status}}")).Output, StringComparison.Ordinal);
            await OkAsync("unpause", Name);

            await OkAsync("network", "create", Network);
            string[] found = ["--network", Network, "--network-alias", "shop", "-P", "--expose", "80"];
            await OkAsync(["run", "-d", "--name", Other, .. found, "-v", "/own", "--tmpfs", "/memory", "lab/web:1"]);
            Assert.StartsWith("0.0.0.0:", (await OkAsync("port", Other, "80")).Output, StringComparison.Ordinal);

            // On its network, and with the volumes of both, also the one without a name.
            const string Beside = "cat /data/copy/link; echo seen >/own/file; until wget -qO /dev/null http://127.0.0.1/; do sleep 0.2; done";
            string[] shared = ["--network", "container:" + Other, "--volumes-from", Name + ":ro", "--volumes-from", Other];
            Assert.Equal("hello", (await OkAsync(["run", "--rm", .. shared, "--entrypoint", "sh", "lab/web:1", "-c", Beside])).Output);
            Assert.Equal("seen", (await OkAsync("exec", Other, "cat", "/own/file")).Output);
            await OkAsync("network", "connect", Network, Name);
            await InsideAsync("until wget -qO- http://shop/; do sleep 0.2; done");
            await OkAsync("network", "disconnect", Network, Name);
            Assert.NotEqual(0, (await DockerAsync("exec", Name, "wget", "-T", "1", "-qO-", "http://shop/")).ExitCode);

            // Memory is anybody's, as at first.
            await OkAsync("restart", "-t", "0", Other);
            await OkAsync("exec", "--user", "1000", Other, "touch", "/memory/file");

            // What it has written is there when it does not run.
            await OkAsync("pause", Name);
            await OkAsync("stop", Name);
            Assert.Equal("hello", await CopyOutAsync("/early"));
        }
        finally
        {
            string[][] all = [["rm", "-f", "-v", Name, Other], ["network", "rm", Network], ["volume", "rm", Volume], ["rmi", Copy]];
            foreach (string[] left in all) await DockerAsync(left);
            Directory.Delete(directory, recursive: true);
        }

        async Task<string> CopyOutAsync(string path)
        {
            var copy = Path.Combine(directory, "out");
            await OkAsync("cp", $"{Name}:{path}", copy);
            return (await File.ReadAllTextAsync(copy, ct)).TrimEnd();
        }

        async Task<string> InsideAsync(string script) => (await OkAsync("exec", Name, "sh", "-c", script)).Output;

        async Task<CommandResult> OkAsync(params string[] arguments) => (await DockerAsync(arguments)).OrThrow();

        async Task<CommandResult> DockerAsync(params string[] arguments) =>
            await lab.ExecuteAsync(lab.Managers[0], [Docker, .. arguments], ct);
    });
}
