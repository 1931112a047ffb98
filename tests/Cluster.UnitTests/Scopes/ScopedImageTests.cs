using Cluster.Api.V1;
using Cluster.Rpc;
using Grpc.Core;
using Xunit;
using static Cluster.UnitTests.Scopes.ScopedManager;
using static Cluster.UnitTests.Scopes.TwoStacks;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>The images, builds and registry logins of other stacks are out of reach.</summary>
public sealed class ScopedImageTests(ScopedManager cluster) : IClassFixture<ScopedManager>
{
    private static readonly string Digest = "sha256:" + new string('c', 64);

    [Fact]
    public async Task A_foreign_image_cannot_be_read_copied_overwritten_or_removed()
    {
        RpcChannel channel = await cluster.ConnectAsync();
        Images.ImagesClient images = new(channel);
        const string Read = "--grant image:canary-web";
        const string Write = "--grant build:canary-web";

        await AssertDeniedAsync(
            new Builds.BuildsClient(channel).DescribeImageAsync(new() { Reference = "canary-web:1" }),
            Read
        );
        using AsyncServerStreamingCall<SaveImagesResponse> save = images.SaveImages(
            new() { References = { "canary-web:1" } }
        );
        await AssertDeniedAsync(save.ResponseStream.MoveNext(CancellationToken.None), Read);
        await AssertDeniedAsync(
            images.TagImageAsync(new() { Reference = "canary-web:1", Name = "staging-copy:1" }),
            Read
        );
        await AssertDeniedAsync(
            images.TagImageAsync(new() { Reference = Digest, Name = "staging-copy:1" }),
            "by an id or digest"
        );
        await AssertDeniedAsync(
            images.TagImageAsync(new() { Reference = "cccccccccccc", Name = "staging-copy:1" }),
            "by an id or digest"
        );
        await AssertDeniedAsync(
            images.TagImageAsync(new() { Reference = "staging-web:1", Name = "canary-web:1" }),
            Write
        );
        await AssertDeniedAsync(
            images.TagImageAsync(new() { Reference = "staging-web:1", Name = "nginx:latest" }),
            "--grant build:nginx"
        );
        await AssertDeniedAsync(images.RemoveImageAsync(new() { Reference = "canary-web:1" }), Write);
    }

    [Fact]
    public async Task The_digest_of_a_foreign_image_cannot_be_run_under_an_own_name()
    {
        ServiceSpec pinned = ServiceOf(Foreign, "pinned");
        pinned.Container.Image += $"@{Digest}";
        await cluster.Stacks.Root.CreateServiceAsync(new() { RequestId = NextRequest, Spec = pinned });
        ServiceSpec thief = ServiceOf(Own, "thief");
        thief.Container.Image += $"@{Digest}";

        ControlClient ci = await cluster.ControlAsync();

        await AssertDeniedAsync(
            ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = thief }),
            "is not that of this name and tag"
        );
    }

    [Fact]
    public async Task A_build_cannot_name_foreign_images_or_reach_the_host()
    {
        (BuildStart Start, string Words)[] builds =
        [
            (new() { Names = { "canary-web:1" } }, "--grant build:canary-web"),
            (new() { CacheFrom = { "canary-web:1" } }, "--grant image:canary-web"),
            (new() { Network = NetworkMode.Host }, "--grant host"),
            (new() { AllowHostNetwork = true }, "--grant host"),
            (new() { NetworkName = "canary_net" }, "--grant host"),
        ];
        Builds.BuildsClient client = new(await cluster.ConnectAsync());
        foreach ((BuildStart start, string words) in builds)
        {
            using AsyncDuplexStreamingCall<BuildImageRequest, BuildImageResponse> call = client.BuildImage();
            await call.RequestStream.WriteAsync(new() { Start = new(start) { Dockerfile = "FROM scratch" } });
            await AssertDeniedAsync(call.ResponseStream.MoveNext(CancellationToken.None), words);
        }

        Assert.Empty(cluster.Builds.Archives);
    }

    [Fact]
    public async Task The_logins_of_the_cluster_are_neither_shown_nor_changed_nor_used()
    {
        Registry registry = new()
        {
            Name = "registry.example",
            User = "canary",
            Password = "secret",
        };
        await cluster.Stacks.Root.SetRegistryAsync(
            new()
            {
                RequestId = NextRequest,
                Registry = registry,
                Unchecked = true,
            }
        );
        ControlClient ci = await cluster.ControlAsync();
        ServiceSpec spec = ServiceOf(Own, "api");
        spec.Container.Image = "registry.example/team/api:1";

        Assert.Empty((await ci.ListRegistriesAsync(new())).Registries);
        await AssertDeniedAsync(
            ci.SetRegistryAsync(new() { RequestId = NextRequest, Registry = registry }),
            "serve all stacks"
        );
        await AssertDeniedAsync(
            ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }),
            "without the cluster's logins"
        );

        ControlClient granted = await cluster.ControlAsync("registry:registry.example/team");
        await granted.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec });
    }
}
