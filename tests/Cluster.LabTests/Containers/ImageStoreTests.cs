using System.Text.Json.Nodes;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.LabTests.Containers;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class ImageStoreTests(EngineFixture fixture)
{
    private static CancellationToken Ct => EngineFixture.Ct;

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Loads_an_archive_and_runs_it(bool compress, bool isMultiPlatform)
    {
        BusyboxImage image = new()
        {
            Reference = $"docker.io/lab/loaded:{compress}",
            Annotation = "io.containerd.image.name",
            IsMultiPlatform = isMultiPlatform,
            Process = new JsonObject { ["Entrypoint"] = new JsonArray("cat"), ["Cmd"] = new JsonArray("/extra") },
            Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["extra"] = "second layer\n" },
        };
        IReadOnlyList<string> names = await fixture.Engine.Images.LoadAsync(new MemoryStream(image.Build(compress)), Ct);
        string name = $"lab/loaded:{compress}";
        Assert.Equal([name], names);
        ImageInfo info = Assert.Single(await fixture.Engine.Images.ListAsync(Ct), listed => listed.Reference == name);
        Assert.True(info.SizeBytes > 100_000);

        // What is saved is the same image when it comes back.
        using MemoryStream saved = new();
        await fixture.Engine.Images.SaveAsync(["lab/loaded"], saved, Ct);
        Assert.Contains(info.Digest, await fixture.Engine.Images.RemoveAsync(name, force: true, Ct));
        saved.Position = 0;
        Assert.Contains(name, await fixture.Engine.Images.LoadAsync(saved, Ct));
        Assert.Equal(info.Digest, Assert.Single(await fixture.Engine.Images.ListAsync(Ct), listed => listed.Reference == name).Digest);
        (_, string stdout, _) = await fixture.RunAsync(EngineFixture.Plan(new ContainerSpec { Image = name }));
        Assert.Equal("second layer\n", stdout);
        foreach (string reference in (string[])[$"{name}@{info.Digest}", $"lab/loaded@{info.Digest}"])
        {
            (_, stdout, _) = await fixture.RunAsync(EngineFixture.Plan(new ContainerSpec { Image = reference }));
            Assert.Equal("second layer\n", stdout);
        }
    }

    [Fact]
    public async Task Loads_an_archive_of_an_old_docker_and_runs_it_also_when_its_layers_are_there()
    {
        foreach (string text in (string[])["first", "second"])
        {
            BusyboxImage image = new()
            {
                Reference = "lab/old:" + text, Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["text"] = text },
            };
            Assert.Equal([image.Reference], await fixture.Engine.Images.LoadAsync(new MemoryStream(image.BuildForOldDocker()), Ct));
            (_, string stdout, _) = await fixture.RunAsync(
                EngineFixture.Plan(new ContainerSpec { Image = image.Reference, Args = ["cat", "/text"] }));
            Assert.Equal(text, stdout.Trim());
        }
    }

    [Theory]
    [InlineData("layer", "missing")]
    [InlineData("config", "missing")]
    [InlineData("corrupt", "unexpected")]
    public async Task Refuses_a_faulty_archive_and_keeps_nothing_of_it(string fault, string message)
    {
        BusyboxImage image =
            new() { Reference = "lab/faulty:1", Fault = fault, Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["fault"] = fault } };
        HashSet<string> before = Blobs();
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(
            () => fixture.Engine.Images.LoadAsync(new MemoryStream(image.Build()), Ct));
        Assert.False(error.IsTemporary);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(await fixture.Engine.Images.ListAsync(Ct), listed => listed.Reference == "lab/faulty:1");
        Assert.Subset(before, Blobs());
        Assert.Empty(
            Directory.GetFileSystemEntries(Path.Combine(fixture.Options.StateDirectory, "containerd/io.containerd.content.v1.content/ingest")));
    }

    [Fact]
    public async Task Refuses_what_is_no_archive()
    {
        foreach (byte[] bytes in (byte[][])[[], "not a tar archive"u8.ToArray(), new byte[10240], [0x1f, 0x8b, 1, 2, 3]])
        {
            RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => fixture.Engine.Images.LoadAsync(new MemoryStream(bytes), Ct));
            Assert.False(error.IsTemporary);
        }
    }

    [Fact]
    public async Task Keeps_a_replaced_image_as_long_as_a_container_is_made_of_it()
    {
        // By name, not by number: what earlier tests have left goes whenever containerd collects.
        (HashSet<string> blobsBefore, HashSet<string> layersBefore) = (Blobs(), Snapshots());
        await LoadAsync("one");
        (HashSet<string> blobs, HashSet<string> layers) = ([.. Blobs().Except(blobsBefore)], [.. Snapshots().Except(layersBefore)]);
        ContainerPlan plan = EngineFixture.Plan(new ContainerSpec { Image = "lab/replaced:1", Args = ["sleep", "1000"] });
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            await LoadAsync("two");
            await Eventually.HoldsAsync(
                "the replaced image's archive is gone",
                Eventually.Patience,
                _ => Task.FromResult(blobs.IsSubsetOf(Blobs()) ? "all of it is there" : null),
                Ct);
            Assert.Subset(Snapshots(), layers);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }

        await Eventually.HoldsAsync(
            "the replaced image's own layer is gone",
            Eventually.Patience,
            _ => Task.FromResult(layers.IsSubsetOf(Snapshots()) ? "it is there" : null),
            Ct);
    }

    private async Task LoadAsync(string text)
    {
        BusyboxImage image =
            new() { Reference = "lab/replaced:1", Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["build"] = text } };
        await fixture.Engine.Images.LoadAsync(new MemoryStream(image.Build()), Ct);
    }

    private HashSet<string> Snapshots() =>
        Names(Directory.GetDirectories(Path.Combine(fixture.Options.StateDirectory, "containerd/io.containerd.snapshotter.v1.overlayfs/snapshots")));

    private HashSet<string> Blobs() =>
        Names(Directory.GetFiles(Path.Combine(fixture.Options.StateDirectory, "containerd/io.containerd.content.v1.content/blobs/sha256")));

    private static HashSet<string> Names(string[] paths) => [.. paths.Select(path => Path.GetFileName(path))];
}
