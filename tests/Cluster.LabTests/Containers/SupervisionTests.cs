using System.Diagnostics;
using Cluster.Agent.Runtime;
using Cluster.Containers;
using Cluster.Containers.Containerd;
using Cluster.LabTests.Labs;
using Cluster.Model.Ids;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.LabTests.Containers;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class SupervisionTests(EngineFixture fixture)
{
    private static readonly TimeSpan Limit = Eventually.Patience;

    private static CancellationToken Ct => EngineFixture.Ct;

    private string Socket => fixture.Options.RunDirectory + "/containerd/containerd.sock";

    [Fact]
    public async Task Starts_containerd_again_when_it_dies_and_containers_go_on()
    {
        ContainerPlan plan = EngineFixture.Plan("sh", "-c", "while true; do sleep 0.2; echo tick; done");
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            int pid = await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            Task<ContainerExit> exit = fixture.Runtime.WaitAsync(plan.TaskId, Ct);
            int containerd = PeerProcess.Listening(Socket);
            Process.GetProcessById(containerd).Kill();
            await Eventually.HoldsAsync("another containerd answers", Limit, async ct =>
            {
                try
                {
                    return PeerProcess.Listening(Socket) != containerd
                        && (await fixture.Runtime.ListAsync(ct)).Any(task => task.TaskId == plan.TaskId && task.State == RuntimeTaskState.Running)
                        ? null
                        : "not yet";
                }
                catch (RuntimeException e) when (e.IsTemporary)
                {
                    return e.Message;
                }
            }, Ct);
            Assert.Equal(pid, await fixture.Runtime.StartAsync(plan.TaskId, Ct));
            Assert.False(exit.IsCompleted);
            await fixture.Runtime.StopAsync(plan.TaskId, new StopOptions(null, TimeSpan.Zero), Ct);
            Assert.Equal(137, (await exit).ExitCode);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    [Fact]
    public async Task Replaces_a_frozen_containerd_and_reports_the_container_that_crashed_meanwhile()
    {
        ContainerPlan plan = EngineFixture.Plan("sleep", "1000");
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            using Process container = Process.GetProcessById(await fixture.Runtime.StartAsync(plan.TaskId, Ct));
            Task<ContainerExit> exit = fixture.Runtime.WaitAsync(plan.TaskId, Ct);
            int containerd = PeerProcess.Listening(Socket);
            (await Command.RunAsync("kill", ["-STOP", $"{containerd}"], Ct)).OrThrow();
            container.Kill();
            Assert.Equal(137, (await exit).ExitCode);
            await Eventually.HoldsAsync(
                "the frozen containerd is gone", Limit, _ => Task.FromResult(Directory.Exists($"/proc/{containerd}") ? "it exists" : null), Ct);
            await fixture.Engine.WaitReadyAsync(Ct);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    [Fact]
    public Task A_container_whose_shim_was_killed_has_ended_and_can_be_removed() => LosesShimAsync(static (shim, _) =>
    {
        Process.GetProcessById(shim).Kill();
        return Task.CompletedTask;
    });

    [Fact]
    public Task A_container_whose_shim_hangs_can_be_stopped_and_removed() => LosesShimAsync(async (shim, taskId) =>
    {
        await HangAsync(shim);
        await fixture.Runtime.StopAsync(taskId, new StopOptions(null, TimeSpan.Zero), Ct);
    });

    /// <summary>The signal stops one thread first. On a busy machine the others go on answering until that one has had its turn.</summary>
    private static async Task HangAsync(int shim)
    {
        (await Command.RunAsync("kill", ["-STOP", $"{shim}"], Ct)).OrThrow();
        await Eventually.HoldsAsync("all threads of the shim are stopped", Limit, _ => Task.FromResult(
            Directory.GetDirectories($"/proc/{shim}/task")
                .FirstOrDefault(static thread => !File.ReadAllText(thread + "/status").Contains("State:\tT", StringComparison.Ordinal))), Ct);
    }

    private async Task LosesShimAsync(Func<int, TaskId, Task> loseAsync)
    {
        ContainerPlan plan = EngineFixture.Plan("sleep", "1000");
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            int pid = await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            await loseAsync(Shim(pid), plan.TaskId);
            Assert.NotEqual(0, (await fixture.Runtime.WaitAsync(plan.TaskId, Ct)).ExitCode);
            await fixture.Runtime.RemoveAsync(plan.TaskId, Ct);
            await Eventually.HoldsAsync("the process is gone", Limit, _ => Task.FromResult(Directory.Exists($"/proc/{pid}") ? "it runs" : null), Ct);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    /// <summary>A shim whose start was cut off has the task's socket, and may never answer there.</summary>
    [Fact]
    public async Task Makes_a_container_again_whose_first_shim_is_lost_and_hangs()
    {
        ContainerPlan plan = EngineFixture.Plan("sleep", "1000");
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            int first = await fixture.Runtime.StartAsync(plan.TaskId, Ct), shim = Shim(first);
            await LoseAsync(plan.TaskId);
            await HangAsync(shim);

            await fixture.Runtime.PrepareAsync(plan, Ct);
            Assert.NotEqual(shim, Shim(await fixture.Runtime.StartAsync(plan.TaskId, Ct)));
            await Eventually.HoldsAsync("the first is gone", Limit, _ => Task.FromResult(Directory.Exists($"/proc/{first}") ? "it runs" : null), Ct);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    /// <summary>Makes containerd forget a container whose shim stays.</summary>
    private async Task LoseAsync(TaskId taskId)
    {
        string bundle = new ContainerdPaths(fixture.Options).BundleOf(fixture.Options.Namespace, taskId.ToString());
        int containerd = PeerProcess.Listening(Socket);
        (await Command.RunAsync("umount", ["--lazy", bundle + "/rootfs"], Ct)).OrThrow();
        Directory.Delete(bundle, recursive: true);
        Process.GetProcessById(containerd).Kill();
        await Eventually.HoldsAsync("another containerd answers", Limit, async ct =>
        {
            try
            {
                return PeerProcess.Listening(Socket) != containerd && (await fixture.Runtime.ListAsync(ct)).Count > 0 ? null : "not yet";
            }
            catch (RuntimeException e) when (e.IsTemporary)
            {
                return e.Message;
            }
        }, Ct);
    }

    /// <summary>As containerd forgets one whose making was cut off: its bundle is gone, shim and container are there.</summary>
    [Fact]
    public async Task Ends_a_shim_that_containerd_has_lost()
    {
        ContainerPlan lost = EngineFixture.Plan("sh", "-c", "sleep 1000 & sleep 1000"), kept = EngineFixture.Plan("sleep", "1000");
        try
        {
            int[] pids = new int[2];
            foreach ((int i, ContainerPlan plan) in new[] { lost, kept }.Index())
            {
                await fixture.Runtime.PrepareAsync(plan, Ct);
                pids[i] = await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            }

            await LoseAsync(lost.TaskId);
            Assert.Contains(await fixture.Runtime.ListAsync(Ct), task => task.TaskId == kept.TaskId);
            await fixture.Runtime.RemoveAsync(lost.TaskId, Ct);
            Assert.True(Directory.Exists($"/proc/{pids[0]}"));

            IReadOnlySet<TaskId> suspects = await fixture.Engine.Strays.SweepAsync(new HashSet<TaskId>(), Ct);
            Assert.Equal([lost.TaskId], suspects);
            Assert.True(Directory.Exists($"/proc/{pids[0]}"));
            Assert.Empty(await fixture.Engine.Strays.SweepAsync(suspects, Ct));
            await Eventually.HoldsAsync(
                "the lost container is gone", Limit, _ => Task.FromResult(Directory.Exists($"/proc/{pids[0]}") ? "it runs" : null), Ct);
            Assert.Empty(Directory.GetDirectories(
                "/sys/fs/cgroup", lost.TaskId.ToString(), new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 4 }));
            Assert.True(Directory.Exists($"/proc/{pids[1]}"));
        }
        finally
        {
            await fixture.RemoveAsync(lost.TaskId);
            await fixture.RemoveAsync(kept.TaskId);
        }
    }

    /// <summary>containerd looks at what it finds at its start, and leaves alone what it does not know.</summary>
    [Fact]
    public async Task Removes_what_is_left_of_a_container_that_was_killed_with_containerd()
    {
        TaskId taskId = EngineFixture.Plan("true").TaskId;
        string bundle = new ContainerdPaths(fixture.Options).BundleOf(fixture.Options.Namespace, taskId.ToString());
        Directory.CreateDirectory(Path.Combine(bundle, "rootfs"));
        IReadOnlySet<TaskId> suspects = await fixture.Engine.Strays.SweepAsync(new HashSet<TaskId>(), Ct);
        Assert.Contains(taskId, suspects);
        Assert.True(Directory.Exists(bundle));
        await fixture.Engine.Strays.SweepAsync(suspects, Ct);
        Assert.False(Directory.Exists(bundle));
    }

    [Fact]
    public async Task Uses_a_containerd_that_runs_already_and_leaves_it_alone()
    {
        ContainerEngineOptions options = EngineFixture.NewOptions() with { ExternalSocket = Socket };
        int containerd = PeerProcess.Listening(Socket);
        using ContainerEngine engine = new(options, TimeProvider.System, NullLoggerFactory.Instance);
        using CancellationTokenSource stopping = new();
        Task running = engine.RunAsync(stopping.Token);
        try
        {
            await engine.WaitReadyAsync(Ct);
            await engine.Images.LoadAsync(new MemoryStream(new BusyboxImage().Build()), Ct);
            ContainerPlan plan = EngineFixture.Plan("sleep", "1000");
            await engine.Runtime.PrepareAsync(plan, Ct);
            await engine.Runtime.StartAsync(plan.TaskId, Ct);
            Assert.DoesNotContain(await fixture.Runtime.ListAsync(Ct), task => task.TaskId == plan.TaskId); // another namespace
            await engine.DestroyAsync(Ct);
            Assert.Empty(await engine.Runtime.ListAsync(Ct));
            Assert.Equal(containerd, PeerProcess.Listening(Socket));
            Assert.NotEmpty(await fixture.Engine.Images.ListAsync(Ct));
        }
        finally
        {
            await stopping.CancelAsync();
            try
            {
                await running;
            }
            catch (OperationCanceledException)
            {
                // as asked
            }

            foreach (string directory in (string[])[options.StateDirectory, options.RunDirectory])
            {
                if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
            }
        }
    }

    [Fact]
    public async Task Follows_a_containers_output_until_it_is_removed()
    {
        ContainerPlan plan = EngineFixture.Plan("sh", "-c", "i=0; while [ $i -lt 20000 ]; do echo line $i; i=$((i+1)); done; sleep 1000");
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            Task<List<ContainerLogLine>> follower = fixture.LinesAsync(plan.TaskId, new LogQuery(true, -1, null));
            await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            await Eventually.HoldsAsync("the last line is stored", Limit, async _ =>
                EngineFixture.Text(await fixture.LinesAsync(plan.TaskId, new LogQuery(false, 1, null)), ContainerStream.Stdout) == "line 19999\n"
                    ? null
                    : "not yet", Ct);
            Assert.False(follower.IsCompleted);
            await fixture.Runtime.RemoveAsync(plan.TaskId, Ct);
            Assert.Equal(
                Enumerable.Range(0, 20000).Select(i => $"line {i}"),
                (await follower).Select(line => System.Text.Encoding.UTF8.GetString(line.Data.Span)));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    /// <summary>The parent of a container's first process.</summary>
    private static int Shim(int pid) => int.Parse(
        File.ReadAllText($"/proc/{pid}/status").Split("PPid:")[1].Split('\n')[0], System.Globalization.CultureInfo.InvariantCulture);
}
