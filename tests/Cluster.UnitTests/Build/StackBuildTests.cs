using System.Formats.Tar;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Build;

/// <summary><c>stack deploy</c> of files with <c>build</c>.</summary>
public sealed class StackBuildTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("stack-").FullName;
    private FakeDaemon _daemon = null!;

    private IEnumerable<string> Deployed => _daemon.Control.Changes.OfType<DeployStackRequest>()
        .Where(request => !request.DryRun).SelectMany(request => request.Spec.Services)
            .Select(spec => spec.Container.Image);

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        Directory.CreateDirectory(Path.Combine(_directory, "web"));
        await File.WriteAllTextAsync(Path.Combine(_directory, "web/Dockerfile"), "FROM lab/web:1");
        await File.WriteAllTextAsync(Path.Combine(_directory, "Outside"), "FROM lab/outside:1");
    }

    public async Task DisposeAsync()
    {
        await _daemon.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Builds_as_the_file_says_and_deploys_the_digest()
    {
        CliResult result = await DeployAsync(
            "image: shop:1, build: {context: web, target: small, args: [A=1, FROM_SHELL, NOBODY], "
                + "labels: {l: v}, tags: [shop:2]}",
            "--build", "--resolve-image", "never");
        BuildStart start = _daemon.Builds.Start!;
        Assert.Equal(("Dockerfile", "small", "v"), (start.Dockerfile, start.Target, start.Labels["l"]));
        Assert.Equal(["shop:1", "shop:2"], start.Names);
        Assert.Equal((2, "1", "yes"), (start.Arguments.Count, start.Arguments["A"], start.Arguments["FROM_SHELL"]));
        Assert.Equal([$"shop:1@{FakeBuilds.Digest}"], Deployed);
        Assert.Contains("Step 1/1", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gives_a_build_its_secrets_hosts_and_further_contexts()
    {
        string shared = Directory.CreateDirectory(Path.Combine(_directory, "shared")).FullName;
        await File.WriteAllTextAsync(Path.Combine(shared, "file"), "shared text");
        _daemon.Builds.Questions.Add(new() { Files = new() { Directory = shared, Paths = { "file" } } });
        CliResult result = await DeployFileAsync("""
            services:
              app:
                build:
                  context: web
                  secrets: [npm, {source: token, target: other}]
                  extra_hosts: {mirror: 192.0.2.9}
                  additional_contexts: [a=shared, b=docker-image://lab/web:1, c=service:base]
              base: {build: web}
            secrets:
              npm: {file: Outside}
              token: {environment: FROM_SHELL}
            """);
        Assert.True(result.ExitCode == 0, result.Error);
        BuildStart start = _daemon.Builds.Start!;
        Assert.Equal(
            ["npm=FROM lab/outside:1", "other=yes"],
            start.Secrets.Select(secret => $"{secret.Key}={secret.Value.ToStringUtf8()}")
                .Order(StringComparer.Ordinal));
        Assert.Equal(["mirror:192.0.2.9"], start.Hosts);
        Assert.Equal(
            [("a", "", shared), ("b", "lab/web:1", ""), ("c", "app-base", "")],
            start.Contexts.Select(static context => (context.Name, context.Image, context.Directory)));
        Assert.Contains("shared text", _daemon.Builds.Context, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refuses_an_external_secret_for_a_build()
    {
        CliResult result = await DeployFileAsync(
            "services: {web: {build: {context: web, secrets: [a]}}}\nsecrets: {a: {external: true}}");
        Assert.Contains("never reveals the external secret a", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Builds_a_missing_image_without_the_flag()
    {
        await DeployAsync("build: web");
        Assert.Equal([$"app-web:latest@{FakeBuilds.Digest}"], Deployed);
    }

    [Fact]
    public async Task Keeps_the_image_of_a_running_service_without_the_flag()
    {
        string running = "app-web:latest@sha256:" + new string('b', 64);
        _daemon.Control.Services.Add(
            new Service { Spec = new() { Name = "app_web", Container = new() { Image = running } } });
        _daemon.Control.Counts.Add(new ServiceCounts());
        Assert.Contains("add --build", (await DeployAsync("build: web")).Error, StringComparison.Ordinal);
        Assert.Equal([running], Deployed);
        Assert.Null(_daemon.Builds.Start);
    }

    [Fact]
    public async Task Minds_errors_in_the_build_of_a_named_image_only_when_it_builds()
    {
        const string Keys = "image: shop:1, build: {context: web, ssh: [default]}";
        Assert.Contains("ssh is not supported", (await DeployAsync(Keys, "--build")).Error, StringComparison.Ordinal);
        Assert.Equal(0, (await DeployAsync(Keys)).ExitCode);
        Assert.Equal(["shop:1"], Deployed);
        Assert.Null(_daemon.Builds.Start);
    }

    [Theory]
    [InlineData("dockerfile_inline: FROM lab/inline", "FROM lab/inline")]
    [InlineData("dockerfile: ../Outside", "FROM lab/outside:1")]
    public async Task Sends_a_Dockerfile_that_is_not_in_the_context(string key, string expected)
    {
        await File.WriteAllTextAsync(Path.Combine(_directory, "web/.dockerignore"), "Dockerfile");
        await DeployAsync($"build: {{context: web, {key}}}");
        Dictionary<string, string> files = [];
        using TarReader archive = new(new MemoryStream(_daemon.Builds.Archive));
        while (archive.GetNextEntry() is { } entry) files[entry.Name] = new StreamReader(entry.DataStream!).ReadToEnd();
        string name = _daemon.Builds.Start!.Dockerfile;
        Assert.Equal([name, name + ".dockerignore", ".dockerignore"], files.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((expected, $"Dockerfile\n{name}*\n"), (files[name], files[name + ".dockerignore"]));
    }

    [Theory]
    [InlineData("build: web", "was not built, so nothing was deployed: it failed")]
    [InlineData("build: {context: web, additional_contexts: [a=nowhere]}", "(build.additional_contexts)")]
    [InlineData("build: {context: web, additional_contexts: [a=service:web]}", "does not need this one first")]
    [InlineData("image: a, pull_policy: build, build: {context: web, additional_contexts: [a=service:b]}", "'b' must")]
    [InlineData("build: {context: web, additional_contexts: {a: 'https://example.org'}}", "must be a directory")]
    [InlineData("build: nowhere", "no such directory")]
    [InlineData("build: .", "Dockerfile (build.dockerfile)")]
    [InlineData("build: 'https://example.org/a.git'", "clone it")]
    public async Task Deploys_nothing_when_a_build_fails(string keys, string expected)
    {
        _daemon.Builds.ExitCode = 7;
        CliResult result = await DeployAsync(keys);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
        Assert.Empty(Deployed);
    }

    [Theory]
    [InlineData("build: web", "")]
    [InlineData("build: web, platform: linux", "")]
    [InlineData("build: web, platform: linux/arm64", "linux/arm64")]
    [InlineData("build: {context: web, platforms: [linux/s390x]}, platform: linux/arm64", "linux/arm64")]
    [InlineData("image: a, build: web}, other: {image: a, build: web, platform: linux/arm64", "linux,linux/arm64")]
    public async Task Builds_for_the_platforms_of_the_file(string keys, string expected)
    {
        await DeployAsync(keys, "--build");
        Assert.Equal(expected, _daemon.Builds.Start!.Platform);
    }

    [Theory]
    [InlineData("linux/amd64, linux/arm64", "amd64", "linux/amd64", "linux/arm64", "")]
    [InlineData("linux/amd64, linux/arm64", "arm64", "linux/amd64,linux/arm64", "", "")]
    [InlineData("linux/arm64", "amd64", "", "linux/arm64", "is also built for the manager's")]
    [InlineData("linux/amd64, windows/amd64", "amd64", "linux/amd64", "", "ignored: 'windows/amd64' is not a platform")]
    public async Task Requires_only_the_listed_platforms_that_a_node_has(
        string listed, string architecture, string required, string optional, string warning)
    {
        Cluster.Api.V1.Node manager = Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true), worker = Records.Node(Records.W1, "w1");
        (manager.Description.Architecture, worker.Description.Architecture) = ("amd64", architecture);
        _daemon.Control.Nodes.AddRange([manager, worker]);

        CliResult result = await DeployAsync($"build: {{context: web, platforms: [{listed}]}}", "--build");

        Assert.Equal((required, optional), (_daemon.Builds.Start!.Platform, string.Join(',', _daemon.Builds.Start.OptionalPlatforms)));
        Assert.Contains(warning, result.Error, StringComparison.Ordinal);
        Assert.Single(Deployed);
    }

    [Theory]
    [InlineData("build: web", "arm64", true)]
    [InlineData("build: web", "amd64", false)]
    [InlineData("build: web, platform: linux/amd64", "arm64", false)]
    [InlineData("build: {context: web, platforms: [linux/amd64]}", "arm64", false)]
    public async Task Warns_if_a_build_without_platforms_leaves_nodes_out(string keys, string architecture, bool warns)
    {
        Cluster.Api.V1.Node worker = Records.Node(Records.W1, "w1");
        worker.Description.Architecture = architecture;
        _daemon.Control.Nodes.AddRange([Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true), worker]);
        string image = $"app-web:latest@{FakeBuilds.Digest}";
        _daemon.Control.Images[image] = new() { Reference = image, Platforms = { new ImagePlatform { Os = "linux", Architecture = "amd64" } } };

        CliResult result = await DeployAsync(keys, "--build");

        const string Warning = "warning: service app_web can run on only 1 of 2 nodes, since its image is for linux/amd64: "
            + "'platforms: [linux/amd64, linux/arm64]' under 'build'";
        Assert.Equal(warns, result.Error.Contains(Warning, StringComparison.Ordinal));
        Assert.Equal([image], Deployed);
    }

    [Fact]
    public async Task Builds_nothing_in_a_dry_run()
    {
        CliResult result = await DeployAsync("build: web", "--build", "--dry-run");
        Assert.StartsWith("would build image app-web\n", result.Output, StringComparison.Ordinal);
        Assert.Null(_daemon.Builds.Start);
    }

    private Task<CliResult> DeployAsync(string keys, params string[] flags) =>
        DeployFileAsync($"services: {{web: {{{keys}}}}}", flags);

    private async Task<CliResult> DeployFileAsync(string text, params string[] flags)
    {
        string file = Path.Combine(_directory, "stack.yml");
        await File.WriteAllTextAsync(file, text);
        return await _daemon.RunAsync(["stack", "deploy", "-d", .. flags, "-c", file, "app"]);
    }
}
