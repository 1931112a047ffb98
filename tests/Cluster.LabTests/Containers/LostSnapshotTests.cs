using Cluster.Agent.Runtime;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>containerd knows a container's snapshot, but the snapshot's directories have not reached the disk.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class LostSnapshotTests(EngineFixture fixture)
{
    private static CancellationToken Ct => EngineFixture.Ct;

    [Theory]
    [InlineData(".", "")]
    [InlineData("fs", "")]
    [InlineData("work", "kept\n")]
    public async Task A_container_starts_with_what_is_left_of_its_snapshot(string lost, string content)
    {
        string marker = Path.GetRandomFileName();
        ContainerPlan plan = EngineFixture.Plan(
            "sh",
            "-c",
            $"[ ! -e /{marker} ] || cat /{marker}; echo kept >/{marker} && ls -ldn / | head -c 10"
        );
        try
        {
            await RunAndKeepAsync(plan);
            Directory.Delete(Path.GetFullPath(lost, FindSnapshotWith(marker)), recursive: true);
            await fixture.Runtime.RemoveLogsAsync(plan.TaskId, Ct);

            (ContainerExit exit, string stdout, string stderr) = await fixture.RunAsync(plan);

            Assert.Equal((0, content + "drwxr-xr-x\n", ""), (exit.ExitCode, stdout, stderr));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    private async Task RunAndKeepAsync(ContainerPlan plan)
    {
        await fixture.Runtime.PrepareAsync(plan, Ct);
        await fixture.Runtime.StartAsync(plan.TaskId, Ct);
        await fixture.Runtime.WaitAsync(plan.TaskId, Ct);
        await fixture.Runtime.FinishAsync(plan.TaskId, Ct);
    }

    private string FindSnapshotWith(string file)
    {
        string snapshots = Path.Combine(
            fixture.Options.StateDirectory,
            "containerd/io.containerd.snapshotter.v1.overlayfs/snapshots"
        );
        return Assert.Single(Directory.GetDirectories(snapshots), one => File.Exists(Path.Combine(one, "fs", file)));
    }
}
