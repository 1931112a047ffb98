using System.Globalization;
using Cluster.Agent.Runtime;
using Cluster.Containers.Containerd;
using Cluster.Containers.Logs;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.LabTests.Containers;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class LogLimitTests(EngineFixture fixture)
{
    private const long LimitBytes = 2 << 20, BurstBytes = 10 * LimitBytes;

    /// <summary>
    /// The container writes ten times the limit at full speed, in the shortest lines there are: first while the agent
    /// runs, and again while it is away.
    /// </summary>
    [Fact]
    public async Task Holds_the_limit_however_fast_a_container_writes_with_and_without_an_agent()
    {
        string script = string.Create(CultureInfo.InvariantCulture, $$"""
            await() { until [ -e /$1 ]; do sleep 0.1; done; }
            yes | head -c {{BurstBytes}}; await again; yes | head -c {{BurstBytes}}; await end; echo; echo last
            """);
        ContainerPlan plan = EngineFixture.Plan("sh", "-c", script) with
        {
            LogDriver = new LogDriver("json-file", Labels.Empty.With("max-size", "1m").With("max-file", "2")),
        };
        CancellationToken ct = EngineFixture.Ct;
        try
        {
            await fixture.Runtime.PrepareAsync(plan, ct);
            string root = $"/proc/{await fixture.Runtime.StartAsync(plan.TaskId, ct)}/root";
            await ShrinksToLimitAsync(plan, BurstBytes);
            await fixture.RestartAgentAsync(async () =>
            {
                await File.WriteAllTextAsync(root + "/again", "");
                await ShrinksToLimitAsync(plan, 2 * BurstBytes);
            });

            ct = EngineFixture.Ct;
            await File.WriteAllTextAsync(root + "/end", "", ct);
            await fixture.Runtime.WaitAsync(plan.TaskId, ct);
            await fixture.Runtime.RemoveAsync(plan.TaskId, ct);
            List<ContainerLogLine> lines = await fixture.LinesAsync(plan.TaskId, new LogQuery(false, 4, null));
            Assert.Equal("y\ny\n\nlast\n", EngineFixture.Text(lines, ContainerStream.Stdout));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    /// <summary>
    /// A shim takes nothing more of an output when it could not store some of it once. The second script has moved its
    /// stdout to another descriptor by then, and put stderr in its place.
    /// </summary>
    [Theory]
    [InlineData("head -c 3000000 /dev/zero; echo; echo last; head -c 3000000 /dev/zero >&2")]
    [InlineData("exec 3>&1 1>&2; (head -c 3000000 /dev/zero; echo; echo last) >&3; head -c 3000000 /dev/zero")]
    public async Task Hangs_no_container_for_good_whose_output_had_no_room(string script)
    {
        ContainerPlan plan = EngineFixture.Plan("sh", "-c", script);
        CancellationToken ct = EngineFixture.Ct;
        Directory.CreateDirectory(LogsOf(plan));
        await Command.RunAsync("mount", ["-t", "tmpfs", "-o", "size=256k", "none", LogsOf(plan)], ct);
        try
        {
            await fixture.Runtime.PrepareAsync(plan, ct);
            (int shim, _) = CommandLines.Read().Single(process =>
                process.CommandLine.StartsWith("/usr/bin/containerd-shim", StringComparison.Ordinal)
                && process.CommandLine.Contains(plan.TaskId.ToString(), StringComparison.Ordinal));
            await fixture.Runtime.StartAsync(plan.TaskId, ct);
            Task<ContainerExit> exit = fixture.Runtime.WaitAsync(plan.TaskId, ct);
            while (LogCollectorLock.HasOpen(shim, Path.Combine(LogsOf(plan), "stdout"))) await Task.Delay(20, ct);
            await Command.RunAsync("mount", ["-o", "remount,size=100m", LogsOf(plan)], ct);
            Assert.False(exit.IsCompleted);
            while (await Task.WhenAny(exit, Task.Delay(200, ct)) != exit) await fixture.Engine.Rescue.SweepAsync(ct);
            Assert.Equal(0, (await exit).ExitCode);
            await fixture.Runtime.RemoveAsync(plan.TaskId, ct);
            List<ContainerLogLine> lines = await fixture.LinesAsync(plan.TaskId, LogQuery.All);
            Assert.EndsWith("\nlast\n", EngineFixture.Text(lines, ContainerStream.Stdout), StringComparison.Ordinal);
            Assert.Equal(3_000_000, lines.Where(static line => line.Stream == ContainerStream.Stderr).Sum(static line => line.Data.Length));
        }
        finally
        {
            await fixture.Runtime.RemoveAsync(plan.TaskId, ct);
            await Command.RunAsync("umount", ["--lazy", LogsOf(plan)], ct);
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    private string LogsOf(ContainerPlan plan) => Path.Combine(fixture.Options.StateDirectory, "logs", "tasks", plan.TaskId.ToString());

    /// <summary>The shim's file is as long as all that was written, also after its blocks are freed.</summary>
    private Task ShrinksToLimitAsync(ContainerPlan plan, long writtenBytes) => Eventually.HoldsAsync(
        "the log is within its limit", Eventually.Patience, async ct =>
        {
            long length = new FileInfo(Path.Combine(LogsOf(plan), "stdout")).Length;
            if (length < writtenBytes) return $"the container has written {length} of {writtenBytes} bytes";
            CommandResult usage = await Command.RunAsync("du", ["--summarize", "--block-size=1", LogsOf(plan)], ct);
            long used = long.Parse(usage.Output.Split('\t')[0], CultureInfo.InvariantCulture);
            return used <= LimitBytes + (1 << 20) ? null : $"it takes {used} bytes";
        }, CancellationToken.None);
}
