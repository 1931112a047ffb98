using System.Net.Sockets;
using System.Text;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>What single settings of a service change, as its container sees it.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class ContainerFlagTests(EngineFixture fixture)
{
    /// <summary>Without any, it is a80425fb.</summary>
    [Fact]
    public async Task Gives_and_takes_capabilities() => Assert.Equal(
        "CapEff:\t00000000a80435fa\n",
        await OutputAsync(Spec("grep CapEff /proc/1/status") with { CapabilityAdd = ["NET_ADMIN"], CapabilityDrop = ["CAP_CHOWN"] }));

    [Fact]
    public async Task Sets_what_the_kernel_goes_by()
    {
        ContainerSpec spec = Spec("cat /proc/sys/kernel/msgmax /proc/1/oom_score_adj; ulimit -Sn; ulimit -Hn") with
        {
            Sysctls = Labels.Empty.With("kernel.msgmax", "4321"), OomScoreAdj = 7, Ulimits = [new Ulimit("nofile", 100, 200)],
        };
        Assert.Equal("4321\n7\n100\n200\n", await OutputAsync(spec));
    }

    [Fact]
    public async Task Runs_another_program_with_further_groups()
    {
        ContainerSpec spec = Spec("id -G") with { Command = ["env", "A=own"], User = "web", Groups = ["3000"] };
        Assert.Equal("1000 2000 3000\n", await OutputAsync(spec));
        Assert.Equal("own\n", await OutputAsync(spec with { Args = ["sh", "-c", "echo $A"] }));
    }

    [Fact]
    public async Task Asks_the_services_own_name_servers()
    {
        ContainerPlan plan = EngineFixture.Plan(Spec("grep nameserver /etc/resolv.conf") with { Dns = new DnsSpec { Servers = ["192.0.2.54"] } });
        Assert.Equal("nameserver 192.0.2.54\n", await OutputAsync(plan with { Network = new NetworkSandbox(NetworkMode.None, null, [], []) }));
    }

    [Fact]
    public async Task Keeps_no_log_where_none_is_wanted() =>
        Assert.Equal("", await OutputAsync(EngineFixture.Plan(Spec("echo unheard")) with { LogDriver = new LogDriver("none", Labels.Empty) }));

    [Fact]
    public async Task Sends_its_output_to_a_syslog_server_too()
    {
        string path = Path.Combine(fixture.Options.RunDirectory, "syslog");
        using Socket server = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        server.Bind(new UnixDomainSocketEndPoint(path));
        LogDriver driver = new(LogDriver.Syslog, Labels.Empty.With("syslog-address", "unixgram://" + path).With("tag", "tagged"));
        Assert.Equal("heard\n", await OutputAsync(EngineFixture.Plan(Spec("echo heard")) with { LogDriver = driver }));
        byte[] message = new byte[1024];
        int length = await server.ReceiveAsync(message, EngineFixture.Ct);
        Assert.Matches(@"^<30>.* tagged\[\d+\]: heard$", Encoding.UTF8.GetString(message, 0, length));
    }

    [Fact]
    public async Task Tells_labels_and_variables_beside_each_line()
    {
        ContainerPlan plan = EngineFixture.Plan(Spec("echo one; exec sleep 1000") with
        {
            Labels = Labels.Empty.With("team", "web").With("other", "x"), Env = ["COLOUR=dark red"],
        });
        plan = plan with { LogDriver = new LogDriver("json-file", Labels.Empty.With("labels", "team,none").With("env", "COLOUR,IMAGE")) };
        try
        {
            await fixture.Runtime.PrepareAsync(plan, EngineFixture.Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, EngineFixture.Ct);
            List<ContainerLogLine> lines;
            while ((lines = await fixture.LinesAsync(plan.TaskId, LogQuery.All)).Count == 0) await Task.Delay(20);
            Assert.Equal("COLOUR=dark%20red,IMAGE=busybox,team=web", lines[0].Details);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    [Fact]
    public async Task Has_the_labels_that_programs_beside_read()
    {
        ContainerPlan plan = EngineFixture.Plan(Spec("true") with
        {
            Labels = Labels.Empty.With("monitoring", "yes").With("cluster/service", "another").With("long", new string('x', 5000)),
        });
        try
        {
            await fixture.Runtime.PrepareAsync(plan, EngineFixture.Ct);
            string socket = Path.Combine(fixture.Options.RunDirectory, "containerd", "containerd.sock");
            CommandResult info = await Command.RunAsync(
                "ctr",
                ["--address", socket, "--namespace", fixture.Options.Namespace, "containers", "info", plan.TaskId.ToString()],
                EngineFixture.Ct);
            Assert.Contains("\"monitoring\": \"yes\"", info.Output, StringComparison.Ordinal);
            Assert.Contains($"\"cluster/service\": \"{plan.ServiceId}\"", info.Output, StringComparison.Ordinal);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    [Fact]
    public async Task Mounts_something_for_the_node_where_the_directory_is_shared()
    {
        string shared = Directory.CreateDirectory(Path.Combine(fixture.Options.RunDirectory, "shared", "inner")).Parent!.FullName;
        ContainerSpec spec = Spec("mount -t tmpfs none /shared/inner && touch /shared/inner/file") with
        {
            Privileges = new Privileges { HasAll = true },
            Mounts = [new Mount { Type = MountType.Bind, Source = shared, Target = "/shared", Propagation = "rshared" }],
        };
        await Command.RunAsync("mount", ["--bind", "--make-private", shared, shared], EngineFixture.Ct);
        try
        {
            RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => OutputAsync(spec));
            Assert.Contains($"{shared} is mounted on {shared} but it is not a shared mount", error.Message, StringComparison.Ordinal);
            await Command.RunAsync("mount", ["--make-shared", shared], EngineFixture.Ct);
            Assert.Equal("", await OutputAsync(spec));
            Assert.True(File.Exists(Path.Combine(shared, "inner", "file")));
        }
        finally
        {
            await Command.RunAsync("umount", ["--recursive", shared], EngineFixture.Ct);
        }
    }

    private static ContainerSpec Spec(string script) => new() { Image = "lab/busybox:1", Args = ["sh", "-c", script] };

    private Task<string> OutputAsync(ContainerSpec spec) => OutputAsync(EngineFixture.Plan(spec));

    private async Task<string> OutputAsync(ContainerPlan plan) => (await fixture.RunAsync(plan)).Stdout;
}
