using Cluster.Agent.Runtime;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.LabTests.Containers;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class ImageMountTests(EngineFixture fixture)
{
    private const string Tools = "lab/tools:1";

    [Fact]
    public async Task Gives_a_container_the_files_of_an_image()
    {
        BusyboxImage tools = new()
        {
            Reference = Tools,
            Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["opt/tool/one"] = "first\n", ["opt/tool/two"] = "second\n" },
        };
        await fixture.Engine.Images.LoadAsync(new MemoryStream(tools.Build()), EngineFixture.Ct);
        Mount all = new() { Type = MountType.Image, Source = Tools, Target = "/all" };
        ContainerSpec spec = new()
        {
            Image = "lab/busybox:1",
            Args = ["sh", "-c", "cat /all/opt/tool/one; ls /tool; cat /two; touch /all/x /tool/x 2>/dev/null || echo read-only; ls /all/bin/sh"],
            Mounts = [all, all with { Target = "/tool", Subpath = "opt/tool" }, all with { Target = "/two", Subpath = "opt/tool/two" }],
        };
        (ContainerExit exit, string stdout, string stderr) = await fixture.RunAsync(EngineFixture.Plan(spec));
        Assert.Equal((0, "first\none\ntwo\nsecond\nread-only\n/all/bin/sh\n", ""), (exit.ExitCode, stdout, stderr));

        ContainerPlan prepared = EngineFixture.Plan(spec);
        await fixture.Runtime.PrepareAsync(prepared, EngineFixture.Ct);
        RuntimeException kept = await Assert.ThrowsAsync<RuntimeException>(() => fixture.Engine.Images.RemoveAsync(Tools, false, EngineFixture.Ct));
        Assert.Contains("a container on this node uses", kept.Message, StringComparison.Ordinal);
        await fixture.RemoveAsync(prepared.TaskId);

        // An image of one layer is no overlay.
        ContainerSpec single = spec with { Args = ["ls", "/all/bin/sh"], Mounts = [all with { Source = "lab/busybox:1" }] };
        Assert.Equal("/all/bin/sh\n", (await fixture.RunAsync(EngineFixture.Plan(single))).Stdout);
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(
            () => fixture.RunAsync(EngineFixture.Plan(spec with { Mounts = [all with { Subpath = "none" }] })));
        Assert.Equal((false, $"there is no none in image {Tools}"), (error.IsTemporary, error.Message));
        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(fixture.Options.RunDirectory, "mounts")));
    }
}
