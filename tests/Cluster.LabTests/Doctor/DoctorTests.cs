using System.Diagnostics;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Doctor;

/// <summary>
/// Hosts are really broken, one fault after the other, and <c>cluster doctor</c> must name each fault and no other.
/// The steps share one lab, which no other test could use afterwards.
/// </summary>
[Collection(Name)]
[Trait("Suite", "cluster")]
public sealed class DoctorTests(ITestOutputHelper output)
{
    public const string Name = "doctor lab";

    private const string Image = "lab/web:1";

    private static readonly string[] All = ["--all"];

    [Fact]
    public async Task Names_each_fault_and_keeps_tasks_off_nodes_that_cannot_start_them()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(25), TimeProvider.System);
        CancellationToken ct = limit.Token;
        Lab lab = DisposableLab.Create("doc", managers: 1, workers: 2);
        BreakableLab hosts = new(lab, ct);
        await lab.UseAsync(
            output,
            async () =>
            {
                Func<Lab, BreakableLab, CancellationToken, Task>[] steps =
                [
                    HealthyAsync,
                    MissingProgramsAsync,
                    DiskFaultsAsync,
                    NetworkFaultsAsync,
                    ClockAndDaemonAsync,
                    ObstaclesAsync,
                    NoMemoryCgroupAsync,
                ];
                foreach (Func<Lab, BreakableLab, CancellationToken, Task> step in steps)
                {
                    long start = TimeProvider.System.GetTimestamp();
                    await step(lab, hosts, ct);
                    output.WriteLine(
                        $"{step.Method.Name}: {TimeProvider.System.GetElapsedTime(start).TotalSeconds:0} s"
                    );
                }
            },
            ct
        );
    }

    /// <summary>No overlay exists yet, so nobody has the probed port.</summary>
    private static async Task HealthyAsync(Lab lab, BreakableLab hosts, CancellationToken ct)
    {
        await hosts.ExpectHealthAsync();
        await hosts.ExpectAsync("w1", [], [], "");
        await hosts.RunAsync("m1", "cluster cert issue doctor --role operator --output $lab_state/doctor.pem");
        await hosts.ExpectAsync(
            "lan",
            ["--identity", $"{lab.StateDirectory}/doctor.pem", "--host", Lab.AddressOf("m1")],
            [],
            ""
        );
        CommandResult unknown = await lab.ClusterAsync(["doctor", "w9"], ct);
        Assert.Equal((1, ""), (unknown.ExitCode, unknown.Output));
    }

    private static async Task MissingProgramsAsync(Lab lab, BreakableLab hosts, CancellationToken ct)
    {
        await hosts.RestartAsync("w1", "hide_runc");
        await hosts.ExpectAsync("w1", [], ["w1 failure runc"], "runc is not installed");
        await hosts.RestartAsync("w1", "start_daemon_normally");

        await hosts.RunAsync("w1", "before runc 'echo libseccomp.so.2: cannot open shared object file >&2; exit 127'");
        await hosts.ExpectAsync("m1", All, ["w1 failure runc"], "libseccomp.so.2");
        await hosts.RunAsync("w1", "restore runc; own_table");
        await hosts.ExpectAsync("w1", [], ["w1 failure nftables"], "owns the table");
        await hosts.RunAsync("w1", "release_table");
    }

    private static async Task NetworkFaultsAsync(Lab lab, BreakableLab hosts, CancellationToken ct)
    {
        // From here on, the kernel's VXLAN socket has the probed port, and each node has a task.
        await ClusterAsync(
            lab,
            $"service create --name kept --mode global --publish 8080:80 --stop-signal KILL {Image}",
            ct
        );
        await hosts.ExpectHealthAsync();

        await hosts.RunAsync("w1", "drop input udp dport 4789");
        await hosts.ExpectAsync("m1", All, ["w1 failure port"], "m1, w2 cannot reach this node on 4789/udp");

        // The port is open, but overlay packets are dropped: they have a VNI, unlike the port's probes.
        await hosts.RunAsync("w1", "remove_firewall; drop input udp dport 4789 @th,96,24 != 0");
        await hosts.ExpectAsync("m1", All, ["w1 failure overlay"], "on m1, w2 cannot exchange packets");
        await hosts.RunAsync("w1", "remove_firewall; drop input udp dport 4789 @th,96,24 != 0 ip length gt 1400");
        await hosts.ExpectAsync("m1", All, ["w1 failure mtu"], "packets of 1350 bytes arrive, but those of 1450");

        // The node's session stays, as it does when a firewall is switched on.
        await hosts.RunAsync("w1", "remove_firewall; drop output tcp dport 2377 tcp flags == syn");
        await Task.WhenAll(
            hosts.ExpectAsync("m1", All, ["w1 failure port"], "this node cannot reach m1 on 2377/tcp"),
            hosts.ExpectAsync("w1", [], ["w1 failure port"], $"{Lab.AddressOf("m1")}:2377")
        );

        await hosts.RunAsync("w1", "remove_firewall; drop_forwarded");
        await hosts.ExpectAsync("m1", ["w1"], ["w1 failure firewall"], "fault");
        await hosts.RunAsync("w1", "remove_firewall");

        // The daemon switches forwarding on again after a second.
        Task reported = hosts.ExpectAsync("w1", [], ["w1 failure forwarding"], "net.ipv4.ip_forward=1");
        while (!reported.IsCompleted)
        {
            await hosts.RunAsync("w1", "echo 0 >/proc/sys/net/ipv4/ip_forward; sleep 0.2");
        }

        await reported;
        await hosts.RunAsync("w1", "echo 1 >/proc/sys/net/ipv4/ip_forward");

        // The switch loses large packets silently. It leaves TCP alone, or the node's session would hang too.
        await hosts.RunAsync("lan", "drop_large_udp w2 1400");
        await hosts.ExpectAsync("m1", All, ["w2 failure mtu"], "between this node and m1, w1 has an MTU of 1400");
        await hosts.RunAsync("lan", "nft delete table bridge fault");

        await hosts.RunAsync("w2", "drop input udp dport 4791");
        await hosts.ExpectHealthAsync();
        await ClusterAsync(lab, "network create --opt encrypted secret", ct);
        await hosts.ExpectAsync("m1", All, ["w2 failure port"], "on 4791/udp");
        await ClusterAsync(lab, "network rm secret", ct);
        await hosts.RunAsync("w2", "remove_firewall");
    }

    private static async Task DiskFaultsAsync(Lab lab, BreakableLab hosts, CancellationToken ct)
    {
        await hosts.RestartAsync("w2", "use_small_disk", all: true);
        await hosts.ExpectHealthAsync();
        await hosts.RunAsync("w2", "fill_disk");
        await hosts.ExpectAsync("w2", [], ["w2 failure disk"], "is full");
        await hosts.RunAsync("w2", "free_disk; use_up_inodes");
        await hosts.ExpectAsync("w2", [], ["w2 failure disk"], "is out of inodes");
        await hosts.RunAsync("w2", "free_disk; make_read_only");
        await hosts.ExpectAsync("m1", All, ["w2 failure disk"], "is read-only");
        await hosts.RunAsync("w2", "make_writable");
    }

    private static async Task ClockAndDaemonAsync(Lab lab, BreakableLab hosts, CancellationToken ct)
    {
        await hosts.RestartAsync("w1", "shift_clock +1h");
        await hosts.ExpectAsync("m1", All, ["w1 failure clock"], "ahead of the leader's");

        await hosts.RestartAsync("w1", "shift_clock -2d");
        await hosts.ExpectAsync("w1", [], ["w1 failure certificate"], "is not valid before");

        await lab.KillDaemonAsync("w1", ct);
        await hosts.ExpectAsync("w1", [], ["w1 failure daemon"], "systemctl start clusterd");
        await hosts.RunAsync("w1", "start_daemon_normally");
        await lab.StartAsync("w1", ct);
        await hosts.ExpectHealthAsync();
    }

    /// <summary>On w1 containerd does not run, and on w2 runc fails. The manager only has a task that cannot start.</summary>
    private static async Task ObstaclesAsync(Lab lab, BreakableLab hosts, CancellationToken ct)
    {
        string[] obstacles = ["node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.TaskObstacle}}"];
        await hosts.WaitForAsync("no node is marked", obstacles, static nodes =>
            nodes.Lines.SequenceEqual(["m1 Ready", "w1 Ready", "w2 Ready"])
        );
        await hosts.WaitForAsync("each node has its task", ["service", "ls"], static list =>
            list.Output.Contains("3/3", StringComparison.Ordinal)
        );
        string kept = await ClusterAsync(lab, "service ps kept --quiet --filter desired-state=running", ct);
        await hosts.RunAsync("w2", "before runc '[[ \" $* \" != *\" create \"* ]] || exit 1'");
        await hosts.RunAsync("w1", "before containerd 'exit 1'");
        using (
            Process containerd = Process.GetProcessById(
                lab.Processes("w1").Single(static one => one.Program == "containerd").ProcessId
            )
        )
        {
            containerd.Kill();
        }

        await ClusterAsync(
            lab,
            $"service create --detach --name bad --constraint node.role==manager --entrypoint /no/such/program {Image}",
            ct
        );
        await ClusterAsync(lab, $"service create --detach --name web --replicas 3 --stop-signal KILL {Image}", ct);
        await hosts.ExpectAsync(
            "m1",
            All,
            ["w1 failure containerd", "w2 failure containerd"],
            "cannot create containers"
        );
        await hosts.WaitForAsync("the workers are marked", obstacles, static nodes =>
            nodes.Lines is ["m1 Ready", var first, var second]
            && first.StartsWith("w1 Ready containerd does not respond", StringComparison.Ordinal)
            && second.StartsWith("w2 Ready containerd cannot create containers", StringComparison.Ordinal)
        );
        await hosts.WaitForAsync(
            "all tasks run on the manager",
            ["service", "ps", "web", "--filter", "desired-state=running", "--format", "{{.Node}} {{.CurrentState}}"],
            static tasks =>
                tasks.Lines.Count(static line => line.StartsWith("m1 Running", StringComparison.Ordinal)) == 3
        );

        Assert.Contains(
            "w1 cannot start tasks",
            (await lab.ClusterAsync(["node", "ls"], ct)).Errors,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "cannot start tasks: containerd",
            await ClusterAsync(lab, "node inspect w1", ct),
            StringComparison.Ordinal
        );
        await ClusterAsync(
            lab,
            $"service create --detach --name waiting --constraint node.role==worker --replicas 2 --stop-signal KILL {Image}",
            ct
        );
        Assert.Contains(
            "containerd does not respond",
            await ClusterAsync(lab, "explain --nodes waiting", ct),
            StringComparison.Ordinal
        );

        await hosts.RunAsync("w1", "restore containerd");
        await hosts.RunAsync("w2", "restore runc");
        await hosts.WaitForAsync("the workers recover", obstacles, static nodes =>
            nodes.Lines.SequenceEqual(["m1 Ready", "w1 Ready", "w2 Ready"])
        );
        await hosts.WaitForAsync("the waiting tasks run", ["service", "ls"], static list =>
            list.Output.Contains("2/2", StringComparison.Ordinal)
        );
        Assert.Equal(kept, await ClusterAsync(lab, "service ps kept --quiet --filter desired-state=running", ct));
        Assert.DoesNotContain(
            "cannot start tasks",
            (await lab.RunAsync(["logs", "m1", "-n9999"], ct)).Output,
            StringComparison.Ordinal
        );
        await ClusterAsync(lab, "service rm bad web waiting kept", ct);
    }

    private static async Task NoMemoryCgroupAsync(Lab lab, BreakableLab hosts, CancellationToken ct)
    {
        const string fix = "cgroup_enable=memory";
        (await lab.ClusterAsync("w1", ["node", "leave"], ct)).OrThrow();
        await hosts.RestartAsync("w1", "start_daemon_after hide_memory_cgroup", all: true);
        await hosts.ExpectAsync("w1", [], ["w1 warning cgroups"], fix);
        await hosts.ExpectAsync("m1", All, ["w1 warning node"], "not checked");
        await ClusterAsync(lab, "node rm w1", ct);

        string token = await ClusterAsync(lab, "node join-token --quiet worker", ct);
        CommandResult joined = (
            await lab.ClusterAsync("w1", ["node", "join", "--token", token, Lab.AddressOf("m1")], ct)
        ).OrThrow();
        Assert.Contains(fix, joined.Errors, StringComparison.Ordinal);
        Assert.Contains(fix, (await lab.RunAsync(["logs", "w1"], ct)).Output, StringComparison.Ordinal);

        await ClusterAsync(
            lab,
            $"service create --name reserving --constraint node.hostname==w1 --reserve-memory 32m {Image}",
            ct
        );
        string usage = await ClusterAsync(lab, "service stats --no-stream --format {{.MemUsage}} reserving", ct);
        Assert.Matches("^[1-9][0-9.]*[kM]B / -$", usage);

        await ClusterAsync(
            lab,
            $"service create --detach --name limited --constraint node.hostname==w1 --limit-memory 64m {Image}",
            ct
        );
        Assert.Contains(fix, await ClusterAsync(lab, "explain --nodes limited", ct), StringComparison.Ordinal);
        CommandResult run = await lab.ClusterAsync("w1", ["run", "--rm", "--memory", "64m", Image], ct);
        Assert.Contains(fix, run.Errors, StringComparison.Ordinal);
        Assert.NotEqual(0, run.ExitCode);
    }

    private static async Task<string> ClusterAsync(Lab lab, string command, CancellationToken ct) =>
        (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow().Output;
}
