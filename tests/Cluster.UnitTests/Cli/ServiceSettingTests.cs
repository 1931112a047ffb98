using System.Text;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>Flags of <c>service create</c> and <c>service update</c> that set one thing each.</summary>
public sealed class ServiceSettingTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync() => _daemon = await FakeDaemon.StartAsync();

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Creates_with_each_setting()
    {
        string variables = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "variables");
        await File.WriteAllTextAsync(variables, "# of the test\nA=1\n");
        await _daemon.OkAsync(
            "service", "create", "-d", "--env-file", variables, "--container-label", "a=b", "--init", "--read-only", "--workdir", "/w",
            "--stop-signal", "SIGUSR1", "--dns-option", "ndots:2", "--dns-search", "lab.test", "--sysctl", "kernel.msgmax=9", "--oom-score-adj", "7",
            "--limit-cpu", "0.5", "--limit-pids", "9", "--reserve-memory", "32m", "--generic-resource", "gpu=2", "--log-driver", "none",
            "--replicas-max-per-node", "3", "--restart-max-attempts", "4", "--restart-window", "1m", "--rollback-delay", "2s", "--rollback-monitor",
            "3s", "--rollback-max-failure-ratio", "0.5", "--rollback-order", "start-first", "--rollback-progress-deadline", "4s", "lab/web:1");
        ServiceSpec spec = Assert.IsType<CreateServiceRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
        ContainerSpec container = spec.Container;
        Assert.Equal(("A=1", "b", "/w"), (container.Env.Single(), container.Labels["a"], container.WorkingDirectory));
        Assert.Equal((true, true, "SIGUSR1"), (container.Init, container.ReadOnlyRoot, container.StopSignal));
        Assert.Equal(("ndots:2", "lab.test"), (container.DnsOptions.Single(), container.DnsSearch.Single()));
        Assert.Equal(("9", 7), (container.Sysctls["kernel.msgmax"], container.OomScoreAdj));
        Assert.Equal((500_000_000, 9), (spec.Resources.Limits.NanoCpus, spec.Resources.PidsLimit));
        Assert.Equal((32 << 20, "none", 3), (spec.Resources.Reservations.MemoryBytes, spec.LogDriver.Name, spec.Placement.MaxReplicasPerNode));
        Assert.Equal(("gpu", 2), (spec.Resources.Generic.Single().Kind, spec.Resources.Generic.Single().Amount));
        Assert.Equal((4, TimeSpan.TicksPerMinute), (spec.Restart.MaxAttempts, spec.Restart.WindowTicks));
        Assert.Equal(
            (2 * TimeSpan.TicksPerSecond, 3 * TimeSpan.TicksPerSecond, 0.5, UpdateOrder.StartFirst),
            (spec.Rollback.DelayTicks, spec.Rollback.MonitorTicks, spec.Rollback.MaxFailureRatio, spec.Rollback.Order));
        Assert.Equal(4 * TimeSpan.TicksPerSecond, spec.Rollback.ProgressDeadlineTicks);
    }

    /// <summary>As editors of Windows save it.</summary>
    [Theory]
    [InlineData("utf-16", true)]
    [InlineData("latin1", false)]
    public async Task Reads_a_file_of_variables_in_its_encoding_or_says_which_line_is_none(string encoding, bool isRead)
    {
        string variables = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "variables");
        await File.WriteAllTextAsync(variables, "# of the test\nPASSWORD=grün\n", Encoding.GetEncoding(encoding));
        string[] create = ["service", "create", "-d", "--env-file", variables, "lab/web:1"];
        if (!isRead)
        {
            Assert.Contains($"{variables}, line 2: this is not UTF-8 text", await _daemon.FailAsync(create), StringComparison.Ordinal);
            return;
        }

        await _daemon.OkAsync(create);
        Assert.Equal(["PASSWORD=grün"], Assert.IsType<CreateServiceRequest>(Assert.Single(_daemon.Control.Changes)).Spec.Container.Env);
    }

    [Fact]
    public async Task Adds_to_each_list_and_removes_again()
    {
        _daemon.Control.Services.Add(Records.Web());
        ServiceSpec before = _daemon.Control.Services[0].Spec.Clone();
        await _daemon.OkAsync(
            "service", "update", "-d", "--container-label-add", "a=b", "--dns-add", "192.0.2.53", "--dns-option-add", "ndots:2", "--dns-search-add",
            "lab.test", "--sysctl-add", "kernel.msgmax=9", "--group-add", "audio", "--host-add", "db:192.0.2.9", "--ulimit-add", "nofile=1:2",
            "--mount-add", "type=volume,src=data,dst=/data", "--config-add", "source=conf,target=/conf", "--network-add", "back", "--label-add",
            "x=y", "--placement-pref-add", "spread=node.labels.rack", "--generic-resource-add", "gpu=1", "web");
        ServiceSpec spec = _daemon.Control.Services[0].Spec;
        ContainerSpec container = spec.Container;
        Assert.Equal(("b", "9", "y"), (container.Labels["a"], container.Sysctls["kernel.msgmax"], spec.Labels["x"]));
        Assert.Equal(
            ["192.0.2.53", "ndots:2", "lab.test", "audio", "db:192.0.2.9", "nofile", "/data", "conf", "back", "node.labels.rack"],
            [
                container.DnsServers.Single(), container.DnsOptions.Single(), container.DnsSearch.Single(), container.Groups.Single(),
                container.Hosts.Single(), container.Ulimits.Single().Name, container.Mounts.Single().Target, container.Files.Single().Name,
                spec.Networks.Single().Name, spec.Placement.SpreadOver.Single(),
            ]);
        Assert.Equal(("gpu", 1), (spec.Resources.Generic.Single().Kind, spec.Resources.Generic.Single().Amount));
        await _daemon.OkAsync(
            "service", "update", "-d", "--container-label-rm", "a", "--dns-rm", "192.0.2.53", "--dns-option-rm", "ndots:2", "--dns-search-rm",
            "lab.test", "--sysctl-rm", "kernel.msgmax", "--group-rm", "audio", "--host-rm", "db", "--ulimit-rm", "nofile", "--mount-rm", "/data",
            "--config-rm", "conf", "--network-rm", "back", "--label-rm", "x", "--placement-pref-rm", "spread=node.labels.rack",
            "--generic-resource-rm", "gpu", "web");
        Assert.Equal(before.ToModel(), _daemon.Control.Services[0].Spec.ToModel());
    }

    [Fact]
    public async Task Puts_options_of_a_log_over_those_that_are_there()
    {
        _daemon.Control.Services.Add(Records.Web(1));
        await _daemon.OkAsync("service", "update", "-d", "--log-driver", "syslog", "--log-opt", "tag=a", "--log-opt", "max-size=1m", "web");
        await _daemon.OkAsync("service", "update", "-d", "--log-opt", "tag=b", "web");
        LogDriver driver = _daemon.Control.Services[0].Spec.LogDriver;
        Assert.Equal(("syslog", "1m", "b"), (driver.Name, driver.Options["max-size"], driver.Options["tag"]));
        await _daemon.OkAsync("service", "update", "-d", "--log-driver", "syslog", "web");
        Assert.Empty(_daemon.Control.Services[0].Spec.LogDriver.Options);
    }

    [Theory]
    [InlineData("create", "--name", "web", "lab/web:1")]
    [InlineData("update", "--force", "web")]
    [InlineData("rollback", "web")]
    public async Task Waits_without_a_word_when_it_is_to_be_quiet(params string[] command)
    {
        _daemon.Watch.IsMissing = true;
        if (command[0] != "create") _daemon.Control.Services.Add(Records.Web(1));
        _daemon.Control.OnService = _ => _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        CliResult result = await _daemon.RunAsync(["service", command[0], "--quiet", .. command[1..]]);
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
    }
}
