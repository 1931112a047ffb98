using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.LabTests.Containers;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class VolumeTests(EngineFixture fixture)
{
    private const string Name = "shared-files";

    [Fact]
    public async Task Keeps_a_volume_as_long_as_a_container_has_it()
    {
        IVolumeStore volumes = fixture.Volumes.Store;
        await volumes.CreateAsync(Name, VolumeSettings.None, EngineFixture.Ct);
        ContainerPlan plan = EngineFixture.Plan(new ContainerSpec
        {
            Image = "lab/busybox:1",
            Args = ["sh", "-c", "echo four > /data/file; exec sleep 1000"],
            Mounts = [new Mount { Type = MountType.Volume, Source = Name, Target = "/data" }],
        });
        try
        {
            await fixture.Runtime.PrepareAsync(plan, EngineFixture.Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, EngineFixture.Ct);
            VolumeInfo volume;
            while (!File.Exists(Path.Combine((volume = await FindAsync()).Path, "file"))) await Task.Delay(20);
            Assert.True(File.Exists(Path.Combine(volume.Path, "seed")), "an empty volume gets what the image has there");
            Assert.True(volume.SizeBytes > 5);
            Assert.Equal([plan.TaskId.ToString()], (await FindAsync()).Containers);
            RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => volumes.RemoveAsync(Name, EngineFixture.Ct));
            Assert.Contains($"{Name} is in use by {plan.TaskId}", error.Message, StringComparison.Ordinal);
            Assert.DoesNotContain(Name, await volumes.PruneAsync((_, _) => true, EngineFixture.Ct));
            TaskUsage usage = Assert.Single(await fixture.Runtime.ReadUsageAsync(EngineFixture.Ct), usage => usage.TaskId == plan.TaskId);
            Assert.True(usage is { Cpu.Ticks: > 0, MemoryBytes: > 0, Processes: 1 }, usage.ToString());
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }

        await volumes.RemoveAsync(Name, EngineFixture.Ct);
        Assert.DoesNotContain(await volumes.ListAsync(withSize: false, EngineFixture.Ct), volume => volume.Name == Name);
        Assert.Empty(Directory.GetDirectories(Path.Combine(fixture.Options.StateDirectory, "volumes"), ".removed-*"));

        async Task<VolumeInfo> FindAsync() =>
            (await volumes.ListAsync(withSize: true, EngineFixture.Ct)).Single(volume => volume.Name == Name);
    }

    [Fact]
    public async Task Is_what_its_options_say_and_goes_by_its_labels()
    {
        IVolumeStore volumes = fixture.Volumes.Store;
        VolumeSettings settings = new(
            Labels.Empty.With("team", "web"), new VolumeStorage { FileSystem = "tmpfs", Device = "tmpfs", Options = "size=64k,nosuid" });
        await volumes.CreateAsync("memory", settings, EngineFixture.Ct);
        await volumes.CreateAsync("memory", settings, EngineFixture.Ct);
        RuntimeException other = await Assert.ThrowsAsync<RuntimeException>(
            () => volumes.CreateAsync("memory", settings with { Labels = Labels.Empty }, EngineFixture.Ct));
        Assert.Contains("already exists with other labels or options", other.Message, StringComparison.Ordinal);
        ContainerPlan plan = EngineFixture.Plan(Shell("mount | grep -o '/memory type tmpfs.*size=64k'; exec sleep 1000") with
        {
            Mounts = [new Mount { Type = MountType.Volume, Source = "memory", Target = "/memory" }],
        });
        try
        {
            await fixture.Runtime.PrepareAsync(plan, EngineFixture.Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, EngineFixture.Ct);
            VolumeInfo volume = (await volumes.ListAsync(withSize: false, EngineFixture.Ct)).Single(volume => volume.Name == "memory");
            Assert.Equal(settings, volume.Settings);
            Assert.Equal([plan.TaskId.ToString()], volume.Containers);
            Assert.DoesNotContain("memory", await volumes.PruneAsync((_, _) => true, EngineFixture.Ct));
            List<ContainerLogLine> lines;
            while ((lines = await fixture.LinesAsync(plan.TaskId, LogQuery.All)).Count == 0) await Task.Delay(20);
            Assert.StartsWith("/memory type tmpfs", EngineFixture.Text(lines, ContainerStream.Stdout), StringComparison.Ordinal);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }

        Assert.Empty(await volumes.PruneAsync((_, labels) => labels.Match("team=db"), EngineFixture.Ct));
        Assert.Equal(["memory"], await volumes.PruneAsync((_, labels) => labels.Match("team=web"), EngineFixture.Ct));
        await volumes.CreateAsync("memory", VolumeSettings.None, EngineFixture.Ct);
        Assert.Equal(VolumeSettings.None, (await volumes.ListAsync(false, EngineFixture.Ct)).Single(volume => volume.Name == "memory").Settings);
        await volumes.RemoveAsync("memory", EngineFixture.Ct);
    }

    [Fact]
    public async Task Gives_a_container_a_part_of_a_volume()
    {
        IVolumeStore volumes = fixture.Volumes.Store;
        await volumes.CreateAsync("parts", VolumeSettings.None, EngineFixture.Ct);
        string path = (await volumes.ListAsync(withSize: false, EngineFixture.Ct)).Single(volume => volume.Name == "parts").Path;
        Directory.CreateDirectory(Path.Combine(path, "a", "b"));
        await File.WriteAllTextAsync(Path.Combine(path, "a", "b", "file"), "inside\n", EngineFixture.Ct);
        File.CreateSymbolicLink(Path.Combine(path, "out"), "/etc");
        Mount part = new() { Type = MountType.Volume, Source = "parts", Target = "/part", Subpath = "a/b" };
        ContainerSpec spec = Shell("ls /part; cat /file; touch /part/new") with
        {
            Mounts = [part, part with { Target = "/file", Subpath = "a/b/file", ReadOnly = true }],
        };
        (ContainerExit exit, string stdout, string stderr) = await fixture.RunAsync(EngineFixture.Plan(spec));
        Assert.Equal((0, "file\ninside\n", ""), (exit.ExitCode, stdout, stderr));
        Assert.True(File.Exists(Path.Combine(path, "a", "b", "new")));
        foreach (string missing in (string[])["none", "out"])
        {
            RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(
                () => fixture.RunAsync(EngineFixture.Plan(Shell("true") with { Mounts = [part with { Subpath = missing }] })));
            Assert.Equal((false, $"there is no {missing} in volume parts of this node: create it first"), (error.IsTemporary, error.Message));
        }

        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(fixture.Options.RunDirectory, "mounts")));
        await volumes.RemoveAsync("parts", EngineFixture.Ct);
    }

    private static ContainerSpec Shell(string script) => new() { Image = "lab/busybox:1", Args = ["sh", "-c", script] };
}
