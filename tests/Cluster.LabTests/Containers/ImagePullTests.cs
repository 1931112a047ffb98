using Cluster.Agent.Runtime;
using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>Images from a registry, in a real containerd.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class ImagePullTests(EngineFixture fixture)
{
    private static CancellationToken Ct => EngineFixture.Ct;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Gets_what_a_task_lacks(bool isMultiPlatform)
    {
        await using TestRegistry registry = new();
        string digest = registry.Push("lab/pulled", "1", Image("pulled", isMultiPlatform));
        string name = $"{registry.Address}/lab/pulled:1";
        foreach (string reference in (string[])[name, $"{name}@{digest}"])
        {
            (_, string stdout, _) = await fixture.RunAsync(EngineFixture.Plan(new ContainerSpec { Image = reference, Args = ["cat", "/text"] }));
            Assert.Equal("pulled", stdout.Trim());
            ImageInfo image = Assert.Single(await fixture.Engine.Images.ListAsync(Ct), image => image.Reference == name);
            Assert.Equal((digest, ImageOrigin.Registry), (image.Digest, image.Origin));
        }

        Assert.Contains(name, await fixture.Engine.Images.RemoveAsync(name, force: false, Ct));
    }

    [Fact]
    public async Task Downloads_no_manifest_of_an_unchanged_image()
    {
        await using TestRegistry registry = new();
        string digest = registry.Push("lab/same", "1", Image("same", isMultiPlatform: true));
        string name = $"{registry.Address}/lab/same:1";
        await fixture.Engine.Images.PullAsync(name, _ => { }, Ct);
        int downloads = registry.ManifestDownloads;
        Assert.Equal(digest, (await fixture.Engine.Images.PullAsync(name, _ => { }, Ct)).Digest);
        Assert.Equal(downloads, registry.ManifestDownloads);
        await fixture.Engine.Images.RemoveAsync(name, force: false, Ct);
    }

    [Fact]
    public async Task Unpacks_zstd_under_dockers_media_type_and_names_an_unknown_one()
    {
        // An empty archive, and a zstd frame of it: the magic number, its size, and one block that repeats a zero.
        string diffId = BlobDigest.Of(new byte[1024]);
        byte[] frame = Convert.FromHexString("28b52ffd" + "600003" + "03200000");
        await using TestRegistry registry = new();
        registry.Push("lab/zstd", "odd", "application/vnd.example.layer", frame, diffId);
        registry.Push("lab/zstd", "1", "application/vnd.docker.image.rootfs.diff.tar.zstd", frame, diffId);
        RuntimeException error =
            await Assert.ThrowsAsync<RuntimeException>(() => fixture.Engine.Images.PullAsync($"{registry.Address}/lab/zstd:odd", _ => { }, Ct));
        Assert.Contains("has the media type 'application/vnd.example.layer'", error.Message, StringComparison.Ordinal);
        ImageInfo image = await fixture.Engine.Images.PullAsync($"{registry.Address}/lab/zstd:1", _ => { }, Ct);
        Assert.Contains(image.Reference, await fixture.Engine.Images.RemoveAsync(image.Reference, force: false, Ct));
    }

    [Fact]
    public async Task Goes_on_where_a_download_broke_off()
    {
        await using TestRegistry registry = new();
        registry.Push("lab/cut", "1", Image("cut"));
        registry.BreakOff(times: 2);
        List<PullProgress> progress = [];
        ImageInfo image = await fixture.Engine.Images.PullAsync($"{registry.Address}/lab/cut:1", step =>
        {
            lock (progress) progress.Add(step);
        }, Ct);
        Assert.Equal(2, registry.Ranges.Count);
        Assert.All(registry.Ranges, range => Assert.NotEqual("bytes=0-", range));
        Assert.Equal(progress.Max(step => step.TotalBytes), progress[^1].DoneBytes);
        await fixture.Engine.Images.RemoveAsync(image.Reference, force: false, Ct);
    }

    [Theory]
    [InlineData("prune")]
    [InlineData("full-disk")]
    [InlineData("next-pull")]
    public async Task Keeps_the_parts_of_an_interrupted_pull_until(string end)
    {
        await using TestRegistry registry = new();
        registry.Push("lab/left", "1", Image(end));
        registry.BreakOff(times: 1);
        string name = $"{registry.Address}/lab/left:1";
        using CancellationTokenSource interruption = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        TaskCompletionSource interrupted = new();
        registry.AfterBreak = async () =>
        {
            await PruneAsync(); // spares a running pull
            await interruption.CancelAsync();
            await interrupted.Task;
        };
        Exception? error = await Record.ExceptionAsync(() => fixture.Engine.Images.PullAsync(name, _ => { }, interruption.Token));
        interrupted.SetResult();
        Assert.IsAssignableFrom<OperationCanceledException>(error);
        await SweepAsync(isFull: false);
        Assert.Equal("lease, download", await PartsOfPullsAsync());

        if (end == "next-pull")
        {
            await fixture.Engine.Images.PullAsync(name, _ => { }, Ct);
            Assert.Null(await PartsOfPullsAsync());
            await fixture.Engine.Images.RemoveAsync(name, force: false, Ct);
        }

        await Eventually.HoldsAsync("the parts are gone", Eventually.Patience, async _ =>
        {
            await (end == "prune" ? PruneAsync() : SweepAsync(isFull: true));
            return await PartsOfPullsAsync();
        }, Ct);

        Task PruneAsync() => fixture.Engine.Images.PruneAsync(all: false, ImageFilter.Any, Ct);
        Task SweepAsync(bool isFull) => fixture.Engine.Sweeper.SweepAsync(TimeProvider.System.GetUtcNow(), () => isFull, Ct);
    }

    /// <summary>Registries refuse to send nothing.</summary>
    [Fact]
    public async Task Asks_for_no_more_when_all_had_come_before_something_failed()
    {
        using ContainerdClient client = Connect();
        BlobStore blobs = new(client);
        byte[] content = new byte[512 * 1024]; // one part of a write
        string digest = BlobDigest.Of(content);
        MemoryStream broken = new();
        await broken.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => WriteAsync(_ => new PrefixedStream(content, broken)));
        await WriteAsync(offset => throw new InvalidOperationException($"{offset} are enough"));
        Assert.Equal(content.Length, await blobs.SizeAsync(digest, Ct));

        Task WriteAsync(Func<long, Stream> open) =>
            blobs.WriteAsync("broken-write", digest, content.Length, offset => Task.FromResult(open(offset)), [], Ct);
    }

    [Fact]
    public async Task Gets_what_is_new_and_prunes_what_nobody_uses()
    {
        await using TestRegistry registry = new();
        string name = $"{registry.Address}/lab/moving:1";
        registry.Push("lab/moving", "1", Image("one"));
        ContainerPlan plan = EngineFixture.Plan(new ContainerSpec { Image = name, Args = ["sleep", "1000"] });
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            Assert.DoesNotContain(name, await fixture.Engine.Images.PruneAsync(all: false, ImageFilter.Any, Ct));
            RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => fixture.Engine.Images.RemoveAsync(name, force: false, Ct));
            Assert.Contains("a container on this node uses", error.Message, StringComparison.Ordinal);
            string next = registry.Push("lab/moving", "1", Image("two"));
            Assert.Equal(next, (await fixture.Engine.Images.PullAsync(name, _ => { }, Ct)).Digest);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }

        Assert.Contains(name, await fixture.Engine.Images.PruneAsync(all: false, ImageFilter.Any, Ct));
        Assert.Contains(await fixture.Engine.Images.ListAsync(Ct), image => image.Reference == "lab/busybox:1");
    }

    /// <summary>One of three has a container. Each time the disk is too full for one image.</summary>
    [Fact]
    public async Task Makes_room_with_what_was_used_last_the_longest_ago()
    {
        await using TestRegistry registry = new();
        await fixture.Engine.Images.PruneAsync(all: false, ImageFilter.Any, Ct);
        string[] names = [.. ((string[])["used", "older", "newer"]).Select(name => $"{registry.Address}/lab/{name}:1")];
        foreach (string name in names)
        {
            registry.Push(name[(registry.Address.Length + 1)..^2], "1", Image(name));
            await fixture.Engine.Images.PullAsync(name, _ => { }, Ct);
        }

        ContainerPlan plan = EngineFixture.Plan(new ContainerSpec { Image = names[0], Args = ["true"] });
        DateTimeOffset now = TimeProvider.System.GetUtcNow(), soon = now.AddHours(1), late = now.AddDays(31);
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            Assert.Equal(names, await SweepAsync(now, full: 3));
            Assert.Equal([names[0], names[2]], await SweepAsync(soon, full: 1));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }

        Assert.Equal([names[0]], await SweepAsync(soon, full: 1));
        Assert.Empty(await SweepAsync(late, full: 0));
        Assert.Contains(await fixture.Engine.Images.ListAsync(Ct), image => image.Reference == "lab/busybox:1");

        async Task<string[]> SweepAsync(DateTimeOffset at, int full)
        {
            int looks = full + 1; // the first one decides about interrupted pulls
            await fixture.Engine.Sweeper.SweepAsync(at, () => looks-- > 0, Ct);
            IReadOnlyList<ImageInfo> left = await fixture.Engine.Images.ListAsync(Ct);
            return [.. names.Where(name => left.Any(image => image.Reference == name))];
        }
    }

    [Fact]
    public async Task Takes_nothing_else_than_the_digest_says()
    {
        await using TestRegistry registry = new();
        registry.Push("lab/false", "1", new BusyboxImage { Fault = "corrupt" });
        string name = $"{registry.Address}/lab/false:1";
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => fixture.Engine.Images.PullAsync(name, _ => { }, Ct));
        Assert.Contains("sent content that does not match sha256:", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(await fixture.Engine.Images.ListAsync(Ct), image => image.Reference == name);
    }

    private ContainerdClient Connect() => new(Path.Combine(fixture.Options.RunDirectory, "containerd", "containerd.sock"), fixture.Options.Namespace);

    /// <summary>Returns the kinds of things that containerd has of pulls, or null.</summary>
    private async Task<string?> PartsOfPullsAsync()
    {
        using ContainerdClient client = Connect();
        List<string> found = [];
        if ((await client.Leases.ListAsync(new(), cancellationToken: Ct)).Leases.Any(lease => IsOfPull(lease.Id))) found.Add("lease");
        if ((await client.Content.ListStatusesAsync(new(), cancellationToken: Ct)).Statuses.Any(write => IsOfPull(write.Ref))) found.Add("download");
        return found.Count == 0 ? null : string.Join(", ", found);

        static bool IsOfPull(string name) => name.StartsWith(ImagePuller.LeasePrefix, StringComparison.Ordinal);
    }

    private static BusyboxImage Image(string text, bool isMultiPlatform = false) => new()
    {
        IsMultiPlatform = isMultiPlatform, Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["text"] = text },
    };
}
