using Cluster.Api.V1;
using Cluster.Manager.Images;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Xunit;
using ImagePlatform = Cluster.Model.Specs.ImagePlatform;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager;

public sealed class ImageResolverTests
{
    private static readonly string Old = "@sha256:" + new string('1', 64), New = "@sha256:" + new string('2', 64);

    private readonly ControlScene _scene = new();
    private ClusterError? _refusal;
    private ValueList<ImagePlatform> _platforms = [];

    [Fact]
    public async Task Names_what_the_registry_has_now() =>
        Assert.Equal(new ResolvedImage { Reference = "nginx:latest" + New }, await ResolveAsync("nginx"));

    [Fact]
    public async Task Says_where_an_image_runs_that_has_a_digest()
    {
        _platforms = [new("linux", "arm64")];
        Assert.Equal("arm64", Assert.Single((await ResolveAsync("nginx")).Platforms).Architecture);
        Assert.Equal("arm64", Assert.Single((await ResolveAsync("nginx:1" + Old)).Platforms).Architecture);
        _refusal = ClusterError.NotFound("away");
        Assert.Empty((await ResolveAsync("nginx")).Platforms);
    }

    [Fact]
    public async Task Leaves_alone_what_names_a_digest_or_no_image()
    {
        foreach (string name in (string[])["nginx:1" + Old, "no/IMAGE"])
            Assert.Equal(new ResolvedImage { Reference = name }, await ResolveAsync(name));
    }

    [Fact]
    public async Task Goes_on_with_what_a_service_has_when_that_is_wanted_or_the_registry_does_not_say()
    {
        _scene.AddService("web", 1, spec => spec with { Container = spec.Container with { Image = "nginx:1" + Old } });
        Assert.Equal("nginx:1" + New, (await ResolveAsync("nginx:1")).Reference);
        Assert.Equal(new ResolvedImage { Reference = "nginx:1" + Old }, await ResolveAsync("nginx:1", preferKnown: true));
        _refusal = ClusterError.NotFound("away");
        Assert.Equal(
            new ResolvedImage { Reference = "nginx:1" + Old, Warning = "nginx:1: away; the cluster uses the image that it already has" },
            await ResolveAsync("nginx:1"));
        Assert.Equal(
            new ResolvedImage { Reference = "nginx:2", Warning = "nginx:2: away; each node will try to pull it when needed" },
            await ResolveAsync("nginx:2"));
    }

    [Fact]
    public async Task Warns_in_a_mixed_cluster_when_the_platforms_are_unknown()
    {
        const string Unknown = "its platforms are unknown, so tasks may go to nodes that cannot run it (the cluster has amd64 and arm64)";
        _scene.AddNode("amd");
        Assert.Empty((await ResolveAsync("nginx")).Warning);

        _scene.SetNode(_scene.AddNode("arm"), node => node with { Description = node.Description with { Architecture = "aarch64" } });
        Assert.Equal($"nginx: {Unknown}", (await ResolveAsync("nginx")).Warning);

        _platforms = [new("linux", "arm64")];
        Assert.Empty((await ResolveAsync("nginx")).Warning);

        _refusal = ClusterError.NotFound("away");
        Assert.Equal($"nginx: away; each node will try to pull it when needed; {Unknown}", (await ResolveAsync("nginx")).Warning);
    }

    private Task<ResolvedImage> ResolveAsync(string name, bool preferKnown = false) =>
        new ImageResolver(
            (reference, _) => Task.FromResult(_refusal is null ? reference + New : (Result<string>)_refusal),
            new ImagePlatformFinder((_, _) => Task.FromResult(_platforms)), TimeProvider.System)
            .ResolveAsync(_scene.State, name, preferKnown, CancellationToken.None);
}
