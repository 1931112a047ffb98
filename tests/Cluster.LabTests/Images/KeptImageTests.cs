using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>Services keep their images when a tag moves, a node is lost or a registry fails.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class KeptImageTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "kept";
    private const string Name = "kept:latest";
    private const string Manager = "m1";

    private static readonly string Docker = Environment.GetEnvironmentVariable("CLUSTER_TEST_DOCKER") ?? "docker";

    [Fact]
    public async Task Restarts_and_rolls_back_after_the_tag_was_built_again() =>
        await fixture.RunAsync(output, RebuildAsync);

    [Fact]
    public async Task Runs_a_built_image_after_its_node_was_lost() => await fixture.RunAsync(output, LoseNodeAsync);

    [Fact]
    public async Task Gets_an_image_from_another_node_when_the_registry_fails() =>
        await fixture.RunAsync(output, FailRegistryAsync);

    private static async Task RebuildAsync(Lab lab, CancellationToken ct)
    {
        string first = await BuildAsync(lab, Manager, "first", ct);
        await CreateAsync(lab, Name, "node.hostname==m1", ct);
        await BuildAsync(lab, Manager, "second", ct);
        await OkAsync(lab, ["service", "update", "--force", Service], ct);
        Assert.Equal("first", await ReadTextAsync(lab, ct));

        // This sends the bare tag, as Dokploy and new versions of docker do.
        string[] update = ["service", "update", "--detach", "--no-resolve-image", "--image", Name, Service];
        (await Command.RunAsync(Docker, ["-H", $"unix://{lab.DockerSocketOf(Manager)}", .. update], ct)).OrThrow();
        await Eventually.HoldsAsync(
            "the second build runs",
            Eventually.Patience,
            async token =>
            {
                CommandResult read = await lab.ClusterAsync(["task", "exec", Service + ".1", "cat", "/text"], token);
                return read.Output == "second" ? null : read.Output + read.Errors;
            },
            ct
        );

        // Only the previous revision needs the first build now.
        Assert.Contains("needs", (await lab.ClusterAsync(["image", "rm", "--force", first], ct)).Errors);
        await OkAsync(lab, ["image", "rm", "--force", Name], ct);
        await OkAsync(lab, ["image", "prune", "--all", "--force", "--filter", "label=kept"], ct);
        Assert.True(await HasAsync(lab, Manager, first, ct));
        await OkAsync(lab, ["service", "rollback", Service], ct);
        Assert.Equal("first", await ReadTextAsync(lab, ct));

        await RemoveAsync(lab, first, ct);
    }

    private static async Task LoseNodeAsync(Lab lab, CancellationToken ct)
    {
        string digest = await BuildAsync(lab, "w1", "built on w1", ct);
        await CreateAsync(lab, $"{Name}@{digest}", "node.hostname==w1", ct);
        await WaitForCopyAsync(lab, Manager, digest, ct);
        Assert.False(await HasAsync(lab, "w2", digest, ct));

        await lab.KillAllAsync("w1", ct);
        await WaitForCopyAsync(lab, "w2", digest, ct);
        await MoveAsync(lab, "w1", "w2", ct);
        Assert.Equal("built on w1", await ReadTextAsync(lab, ct));

        await lab.StartAsync("w1", ct);
        await RemoveAsync(lab, digest, ct);
    }

    private static async Task FailRegistryAsync(Lab lab, CancellationToken ct)
    {
        string name;
        string digest;
        using (NamespaceThread host = await NamespaceThread.StartAsync("registry", lab.NamespaceOf(Manager)))
        {
            await using TestRegistry registry = await host.RunAsync(() => Task.FromResult(new TestRegistry()));
            Dictionary<string, string> files = new(StringComparer.Ordinal) { ["text"] = "pulled\n" };
            name = $"{registry.Address}/lab/kept:1";
            digest = registry.Push("lab/kept", "1", new BusyboxImage { Process = BusyboxImage.Idle, Files = files });
            await CreateAsync(lab, name, "node.hostname==m1", ct);
        }

        await MoveAsync(lab, Manager, "w1", ct);
        Assert.Equal("pulled", await ReadTextAsync(lab, ct));

        // No task of w2 needs the image, and it may be private.
        Assert.NotEqual(0, (await lab.ClusterAsync("w2", ["image", "pull", $"{name}@{digest}"], ct)).ExitCode);
        Assert.False(await HasAsync(lab, "w2", digest, ct));

        await RemoveAsync(lab, digest, ct);
    }

    /// <returns>The image's digest.</returns>
    private static async Task<string> BuildAsync(Lab lab, string host, string text, CancellationToken ct)
    {
        string script = $$$"""
            directory=$(mktemp -d) && cd "$directory" || exit
            trap 'rm -r "$directory"' EXIT
            echo '{{{text}}}' >text
            printf 'FROM lab/web:1\nLABEL kept=true\nCOPY text /text\n' >Dockerfile
            cluster image build -t {{{Name}}} . >&2 && cluster image ls -f reference={{{Name}}} --format '{{.Digest}}'
            """;
        return (await lab.ExecuteAsync(host, ["sh", "-c", script], ct)).OrThrow().Output;
    }

    private static Task<string> CreateAsync(Lab lab, string image, string constraint, CancellationToken ct) =>
        OkAsync(lab, ["service", "create", "--name", Service, "--constraint", constraint, image], ct);

    private static Task<string> MoveAsync(Lab lab, string from, string to, CancellationToken ct)
    {
        string[] flags = ["--constraint-rm", $"node.hostname=={from}", "--constraint-add", $"node.hostname=={to}"];
        return OkAsync(lab, ["service", "update", .. flags, Service], ct);
    }

    private static Task<string> ReadTextAsync(Lab lab, CancellationToken ct) =>
        OkAsync(lab, ["task", "exec", Service + ".1", "cat", "/text"], ct);

    private static async Task<bool> HasAsync(Lab lab, string host, string digest, CancellationToken ct) =>
        (await lab.ClusterAsync(host, ["image", "ls", "--format", "{{.Digest}}"], ct)).OrThrow().Lines.Contains(digest);

    private static Task WaitForCopyAsync(Lab lab, string host, string digest, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"{host} has a copy",
            Eventually.Patience,
            async token => await HasAsync(lab, host, digest, token) ? null : "it is missing",
            ct
        );

    /// <summary>Removes the service, after which every node must release the image.</summary>
    private static async Task RemoveAsync(Lab lab, string digest, CancellationToken ct)
    {
        await OkAsync(lab, ["service", "rm", "--wait", Service], ct);
        foreach (string host in lab.Hosts)
        {
            await Eventually.HoldsAsync(
                $"{host} releases the image",
                Eventually.Patience,
                async token =>
                {
                    await lab.ClusterAsync(host, ["image", "rm", Name], token);
                    CommandResult pruned = await lab.ClusterAsync(host, ["image", "prune", "--force"], token);
                    return await HasAsync(lab, host, digest, token) ? $"it is still there: {pruned.Errors}" : null;
                },
                ct
            );
        }
    }

    private static async Task<string> OkAsync(Lab lab, string[] arguments, CancellationToken ct) =>
        (await lab.ClusterAsync(arguments, ct)).OrThrow().Output;
}
