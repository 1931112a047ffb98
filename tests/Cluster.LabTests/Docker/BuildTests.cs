using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The real <c>docker build</c>, <c>commit</c>, <c>tag</c> and <c>history</c> on a node.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class BuildTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string App = "built/app", Container = "built";

    private const string File = """
        ARG BASE=lab/web:1
        FROM $BASE AS tools
        ARG GREETING=nobody
        RUN mkdir -p /out/deep && echo "hello $GREETING" > /out/deep/greeting && ln -s deep/greeting /out/link && echo made
        FROM $BASE
        ENV NAME=app
        WORKDIR /srv/$NAME
        COPY --from=tools --chown=5 /out/ ./
        COPY . .
        RUN rm unwanted && cat link content.txt
        LABEL built=yes
        ENTRYPOINT ["cat"]
        CMD ["link"]
        """;

    private const string FileWithMounts = """
        FROM lab/web:1 AS skipped
        RUN false
        FROM --platform=$BUILDPLATFORM lab/web:1
        ARG TARGETOS
        WORKDIR /app/data
        WORKDIR /app
        RUN --mount=type=cache,target=/var/kept/cache --mount=type=secret,id=key --mount=type=secret,id=key,env=KEY \
            --mount=source=key,target=bound --mount=type=tmpfs,target=/scratch <<EOF
        set -e
        test "$(cat /run/secrets/key)" = "$KEY" && cmp bound /run/secrets/key
        touch /scratch/x && echo -n x >>/var/kept/cache/runs
        echo $TARGETOS $(cat /var/kept/cache/runs) ${#KEY} >result
        EOF
        ENTRYPOINT ["sh", "-c", "cat result; ls -d * /var/kept /run/secrets /scratch 2>/dev/null; true"]
        """;

    [Fact]
    public async Task Mounts_leave_nothing_in_the_image() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string directory = Directory.CreateTempSubdirectory("built-").FullName, key = Path.Combine(directory, "key");
        try
        {
            await System.IO.File.WriteAllTextAsync(Path.Combine(directory, "Dockerfile"), FileWithMounts, ct);
            await System.IO.File.WriteAllTextAsync(key, "it's $a", ct);
            string[] build =
                ["image", "build", "--no-cache", "-t", App + ":4", "--secret", $"id=key,src={key}", directory];
            for (int i = 0; i < 2; i++) (await lab.ClusterAsync(build, ct)).OrThrow();
            CommandResult run = await lab.ClusterAsync(["run", "--rm", App + ":4"], ct);
            Assert.Equal(["linux xx 7", "data", "result"], run.OrThrow().Lines);
        }
        finally
        {
            await lab.ClusterAsync(["image", "rm", App + ":4"], ct);
            await lab.ClusterAsync(["image", "prune", "-f"], ct);
            await lab.ExecuteAsync(lab.Managers[0], [DockerClientTests.Docker, "builder", "prune", "-f"], ct);
            Directory.Delete(directory, recursive: true);
        }
    });

    [Fact]
    public async Task Builds_an_application_and_runs_it() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string directory = Directory.CreateTempSubdirectory("built-").FullName;
        try
        {
            foreach ((string name, string text) in (ReadOnlySpan<(string, string)>)[
                ("Dockerfile", File), (".dockerignore", "Dockerfile\nignored"), ("content.txt", "content\n"), ("unwanted", "x"), ("ignored", "x"),
                ("failing", "FROM lab/web:1\nRUN echo once\nRUN exit 7"),
            ]) System.IO.File.WriteAllText(Path.Combine(directory, name), text);
            string[] build = ["build", "-t", App + ":1", "--build-arg", "GREETING=world", directory];
            CommandResult first = await OkAsync(build);
            Assert.Contains("hello world\ncontent\n", first.Output, StringComparison.Ordinal);
            Assert.Equal("hello world", (await OkAsync("run", "--rm", App + ":1")).Output);
            Assert.Equal("content.txt deep failing link", string.Join(' ', (await OkAsync("run", "--rm", "--entrypoint", "ls", App + ":1")).Lines));

            // The same again is the same image, and an id is as good as a name.
            string id = (await OkAsync("image", "inspect", "-f", "{{.Id}}", App + ":1")).Output;
            CommandResult second = await OkAsync(build);
            Assert.Equal(5, second.Lines.Count(static line => line == "---> Using cache"));
            Assert.Equal(id, (await OkAsync([.. build, "-q"])).Output);
            Assert.Equal("5 5", (await OkAsync("run", "--rm", "--entrypoint", "stat", id, "-c", "%u %g", "deep/greeting")).Output);

            CommandResult own = await lab.ClusterAsync(["image", "build", "-q", "-t", App + ":3", "--build-arg", "GREETING=you", directory], ct);
            Assert.StartsWith("sha256:", own.OrThrow().Output, StringComparison.Ordinal);
            Assert.Equal("hello you", (await OkAsync("run", "--rm", App + ":3")).Output);

            CommandResult failed = await DockerAsync("build", "-f", Path.Combine(directory, "failing"), directory);
            Assert.Equal(7, failed.ExitCode);
            Assert.Contains("The command '/bin/sh -c exit 7' returned a non-zero code: 7", failed.Errors, StringComparison.Ordinal);
            Assert.Empty((await OkAsync("ps", "-aq", "--filter", "ancestor=build")).Output);

            await OkAsync("run", "--name", Container, "--entrypoint", "touch", App + ":1", "/written");
            await OkAsync("commit", "-m", "by hand", "--change", "CMD [\"/written\"]", "--change", "ENTRYPOINT [\"ls\"]", Container, App + ":2");
            await OkAsync("tag", App + ":2", App + ":3");
            Assert.Equal("/written", (await OkAsync("run", "--rm", App + ":3", "/written")).Output);

            // An archive goes from one to the other, and is the same image there.
            string made = (await OkAsync("images", "-q", "--no-trunc", App + ":2")).Output;
            string piped = $"set -o pipefail; {DockerClientTests.Docker} save {App}:2 {App}:3 | {DockerClientTests.Docker} load";
            string[] loaded = ["Loaded image: " + App + ":2", "Loaded image: " + App + ":3"];
            Assert.Equal(loaded, (await lab.ExecuteAsync(lab.Managers[0], ["bash", "-c", piped], ct)).OrThrow().Lines);
            Assert.Equal(made, (await OkAsync("images", "-q", "--no-trunc", "--filter", "label=built=yes", "--filter", $"reference={App}:3")).Output);
            Assert.Equal("by hand", (await OkAsync("history", "--format", "{{.Comment}}", App + ":3")).Lines[0]);
        }
        finally
        {
            await DockerAsync("rm", "-f", Container);
            foreach (string tag in (string[])["1", "2", "3"]) await lab.ClusterAsync(["image", "rm", $"{App}:{tag}"], ct);
            await lab.ClusterAsync(["image", "prune", "-f"], ct); // forgets what was built
            Directory.Delete(directory, recursive: true);
        }

        async Task<CommandResult> OkAsync(params string[] arguments) => (await DockerAsync(arguments)).OrThrow();

        Task<CommandResult> DockerAsync(params string[] arguments) =>
            lab.ExecuteAsync(lab.Managers[0], ["env", "DOCKER_BUILDKIT=0", DockerClientTests.Docker, .. arguments], ct);
    });
}
