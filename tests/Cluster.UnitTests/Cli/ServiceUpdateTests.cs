using Cluster.Api.V1;
using Cluster.Client.Explanations;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class ServiceUpdateTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web(1));
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Creates_what_the_flags_of_networks_files_health_and_updates_say()
    {
        await _daemon.OkAsync(
            "service", "create", "-d", "--name", "db", "--network", "back", "--network", "name=front,alias=api,alias=www", "--endpoint-mode", "dnsrr",
            "--secret", "password", "--secret", "source=key,target=tls.key,uid=1000,gid=1001,mode=0400", "--config",
            "source=conf,target=/etc/db.conf", "--health-cmd", "check --now", "--health-interval", "5s", "--health-retries", "2", "--health-timeout",
            "0s", "--update-parallelism", "2", "--update-delay", "10s", "--update-order", "start-first", "--update-failure-action", "rollback",
            "--update-max-failure-ratio", "0.25", "--update-monitor", "30s", "--rollback-parallelism", "0", "lab/db:1");
        ServiceSpec spec = Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec;
        Assert.Equal(["back", "front"], spec.Networks.Select(network => network.Name));
        Assert.Equal(["api", "www"], spec.Networks[1].Aliases);
        Assert.Equal(EndpointMode.Dnsrr, spec.EndpointMode);
        Assert.Equal(
            ["password at password as 0:0 292", "key at tls.key as 1000:1001 256", "conf at /etc/db.conf as 0:0 292"],
            spec.Container.Files.Select(f => $"{f.Name} at {f.Target} as {f.Uid}:{f.Gid} {f.Mode}"));
        Assert.Equal(["CMD-SHELL", "check --now"], spec.Container.HealthCheck.Test);
        Assert.Equal((2, false), (spec.Container.HealthCheck.Retries, spec.Container.HealthCheck.HasTimeoutTicks));
        Assert.Equal(
            (2, UpdateOrder.StartFirst, UpdateFailureAction.Rollback, 0.25),
            (spec.Update.Parallelism, spec.Update.Order, spec.Update.FailureAction, spec.Update.MaxFailureRatio));
        Assert.Equal(
            (TimeSpan.FromSeconds(10).Ticks, TimeSpan.FromSeconds(30).Ticks, 0),
            (spec.Update.DelayTicks, spec.Update.MonitorTicks, spec.Rollback.Parallelism));
    }

    [Theory]
    [InlineData("--release-volumes", true)]
    [InlineData("--force", false)]
    public async Task Gives_up_the_data_of_a_service_only_when_it_is_told_to(string flag, bool isGivenUp)
    {
        await _daemon.OkAsync("service", "update", "-d", flag, "web");
        Assert.Equal(isGivenUp, Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[^1]).ReleaseVolumes);
    }

    [Theory]
    [InlineData("--pause", UpdateAction.Pause)]
    [InlineData("--resume", UpdateAction.Continue)]
    [InlineData("--continue", UpdateAction.Continue)]
    [InlineData("--abort", UpdateAction.Abort)]
    public async Task Steers_an_update(string flag, UpdateAction action)
    {
        await _daemon.OkAsync("service", "update", "-d", flag, "web");
        Assert.Equal(action, Assert.IsType<SteerUpdateRequest>(_daemon.Control.Changes[^1]).Action);
    }

    [Fact]
    public async Task Keeps_a_strategy_and_drops_the_settings_of_a_former_one()
    {
        await UpdateAsync("--publish-rm", "80");
        await UpdateAsync("--update-strategy", "canary", "--update-steps", "10%, 50%", "--update-pause", "1m");
        UpdatePolicy policy = (await UpdateAsync("--update-delay", "1s")).Update;
        Assert.Equal((UpdateStrategy.Canary, TimeSpan.TicksPerMinute), (policy.Strategy, policy.PauseTicks));
        Assert.Equal([10, 50], policy.Steps);
        policy = (await UpdateAsync("--update-strategy", "rolling")).Update;
        Assert.Equal((0, false), (policy.Steps.Count, policy.HasPauseTicks));
    }

    [Fact]
    public async Task Changes_what_the_flags_say_and_nothing_else()
    {
        ServiceSpec before = await FullAsync();
        ServiceSpec same = await UpdateAsync();
        Assert.Equal(before, same);
        Assert.Equal(before, await UpdateAsync(
            "--env-add", "A=1", "--constraint-add", "node.role==worker", "--publish-add", "8080:80", "--secret-add", "pw", "--cap-add", "NET_ADMIN"));
        ServiceSpec spec = await UpdateAsync(
            "--image", "lab/web:2", "--args", "serve 'a b'", "--replicas", "5", "--env-add", "A=2", "--limit-memory", "0", "--hostname", "",
            "--no-healthcheck");
        Assert.Equal(("lab/web:2", 5, 0, ""), (spec.Container.Image, spec.Replicas, spec.Resources.Limits.MemoryBytes, spec.Container.Hostname));
        Assert.Equal(["serve", "a b"], spec.Container.Args);
        Assert.Equal(["A=2", "B=1"], spec.Container.Env);
        Assert.Equal(["NONE"], spec.Container.HealthCheck.Test);
        Assert.Equal(before.Placement, spec.Placement);
        Assert.Equal(before.Restart, spec.Restart);
        Assert.Equal(1, (await UpdateAsync("--force")).ForceUpdate);
    }

    [Fact]
    public async Task Removes_by_what_a_thing_is_called()
    {
        await FullAsync();
        ServiceSpec spec = await UpdateAsync(
            "--env-rm", "A", "--label-rm", "tier", "--constraint-rm", "node.role==worker", "--placement-pref-rm", "spread=node.labels.rack",
            "--publish-rm", "80", "--secret-rm", "pw", "--config-rm", "conf", "--network-rm", "back", "--mount-rm", "/data", "--cap-drop",
            "net_admin", "--ulimit-rm", "nofile", "--host-rm", "db", "--dns-rm", "192.0.2.53", "--group-rm", "audio");
        Assert.Equal((0, 0, 0, 0), (spec.Labels.Count, spec.Placement.Constraints.Count, spec.Ports.Count, spec.Networks.Count));
        Assert.Equal(["B=1"], spec.Container.Env);
        Assert.Empty(spec.Container.Files);
        Assert.Empty(spec.Container.Mounts);
        Assert.Equal((0, "net_admin"), (spec.Container.CapabilityAdd.Count, spec.Container.CapabilityDrop.Single()));
    }

    [Fact]
    public async Task Exchanges_a_secret_by_its_target()
    {
        await FullAsync();
        ServiceSpec spec = await UpdateAsync("--secret-add", "source=pw2,target=pw");
        Assert.Equal(["pw2 at pw", "conf at /conf"], spec.Container.Files.Select(file => $"{file.Name} at {file.Target}"));
    }

    [Theory]
    [InlineData("--env-rm C: the service has no such environment variable", "--env-rm", "C")]
    [InlineData("--network-rm front: the service has no such network", "--network-rm", "front")]
    [InlineData("--network-rm host: the service has no such network", "--network-rm", "host")]
    [InlineData("--rollback cannot be combined with other changes: give --replicas", "--rollback", "--replicas", "3")]
    [InlineData("--generic-resource-rm gpu: the service has no such generic resource", "--generic-resource-rm", "gpu")]
    [InlineData("replicas", "--replicas", "-1")]
    public async Task Refuses_in_one_line_before_anything_is_changed(string error, params string[] flags)
    {
        string line = await _daemon.FailAsync(["service", "update", "-d", .. flags, "web"]);
        Assert.Contains(error, line, StringComparison.Ordinal);
        Assert.Equal(1, line.Count(c => c == '\n'));
        Assert.Empty(_daemon.Control.Changes);
    }

    [Theory]
    [InlineData("update", "--rollback")]
    [InlineData("rollback")]
    public async Task Rolls_back(params string[] verb)
    {
        Assert.Equal("web\n", await _daemon.OkAsync(["service", .. verb, "-d", "web"]));
        Assert.Equal((Records.ServiceId, 7UL), (
            Assert.IsType<RollbackServiceRequest>(_daemon.Control.Changes[^1]).ServiceId,
            ((RollbackServiceRequest)_daemon.Control.Changes[^1]).Version));
    }

    [Fact]
    public async Task Does_not_roll_back_what_somebody_else_has_just_changed()
    {
        _daemon.Control.FailNext(StatusCode.Aborted);
        _daemon.Control.OnService = service => service.Spec = Records.Web(9).Spec;
        Assert.Contains("changed by another user", await _daemon.FailAsync("service", "rollback", "-d", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Does_not_undo_a_rollback_that_has_just_begun()
    {
        int reads = 0;
        _daemon.Control.FailNext(StatusCode.Aborted);
        _daemon.Control.OnService = service => (service.Spec, service.Update) =
            (Records.Web(9 + reads++).Spec, new UpdateStatus { State = UpdateState.RollbackStarted, Message = "a task failed" });
        Assert.Equal(
            "cluster: service web has just begun to roll back (a task failed): 'cluster service history web' shows to which revision\n",
            await _daemon.FailAsync("service", "rollback", "-d", "web"));
    }

    [Fact]
    public async Task Waits_until_the_update_is_complete()
    {
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        _daemon.Control.OnService = service =>
        {
            service.Update = Status(UpdateState.Updating, "update in progress");
            Service complete = service.Clone();
            (complete.Meta.Version, complete.Update) = (9, Status(UpdateState.Completed, "update completed"));
            _daemon.Watch.Send(new WatchBatch { Version = 9, Events = { new WatchEvent { Service = complete } } });
        };
        CliResult result = await _daemon.RunAsync("service", "update", "--force", "web");
        Assert.Equal((0, "web\n"), (result.ExitCode, result.Output));
        Assert.EndsWith("verify: service web converged\n", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(UpdateState.Paused, "paused: it broke", "the update of service web has paused: it broke. "
        + "'cluster service update web' resumes it, 'cluster service rollback web' rolls it back to revision 1, which ran last")]
    [InlineData(UpdateState.RollbackPaused, "paused: it broke", "the rollback of service web has paused: it broke")]
    [InlineData(UpdateState.RollbackCompleted, "rolled back: it broke", "the update of service web was rolled back: it broke")]
    public async Task Fails_when_the_update_does(UpdateState state, string message, string error)
    {
        _daemon.Watch.IsMissing = true;
        _daemon.Control.OnService = service =>
        {
            (service.Update, service.PreviousSpec) = (Status(UpdateState.Updating, ""), Records.Web(1).Spec);
            Service later = service.Clone();
            later.Update = Status(state, message);
            if (state != UpdateState.Paused) later.Revision = new() { Number = 2 };
            _daemon.Control.Services[0] = later;
        };
        Assert.Contains(error, await _daemon.FailAsync("service", "update", "--force", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shows_what_the_task_printed_that_an_update_failed_with()
    {
        _daemon.Watch.IsMissing = true;
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(Records.Task(4, 1, TaskState.Failed).Id, "cannot open /etc/app.conf\n") } });
        _daemon.Control.OnService = service =>
        {
            Cluster.Api.V1.Task failed = Records.Task(4, 1, TaskState.Failed, TaskState.Shutdown, "task: non-zero exit (3)");
            (failed.Status.ExitCode, failed.Status.SinceTicks) = (3, Records.Ago(TimeSpan.Zero));
            _daemon.Control.Tasks.Add(failed);
            service.Update = Status(UpdateState.Paused, "paused: task web.1 failed before it was ready: task: non-zero exit (3)");
        };
        string error = await _daemon.FailAsync("service", "update", "--force", "web");
        Assert.Contains("last log lines of web.1:\n    cannot open /etc/app.conf\n", error, StringComparison.Ordinal);
        Assert.Equal(1, error.Split("non-zero").Length - 1);
        Assert.Equal(LastLines.Count, _daemon.Logs.Asked!.Tail);
    }

    [Fact]
    public async Task Shows_the_state_of_the_update_for_programs_and_for_people()
    {
        Service web = _daemon.Control.Services[0];
        web.Update = Status(UpdateState.RollbackCompleted, "rolled back: it broke");
        web.PreviousSpec = Records.Web(4).Spec;
        web.Spec.Update = new UpdatePolicy { Parallelism = 2, DelayTicks = TimeSpan.TicksPerSecond, Order = UpdateOrder.StartFirst };
        Assert.Equal(
            "rollback_completed 2 1000000000 start-first stop-first 4 vip 8080\n",
            await _daemon.OkAsync(
                "service", "inspect", "web", "-f",
                "{{.UpdateStatus.State}} {{.Spec.UpdateConfig.Parallelism}} {{.Spec.UpdateConfig.Delay}} {{.Spec.UpdateConfig.Order}} "
                    + "{{.Spec.RollbackConfig.Order}} {{.PreviousSpec.Mode.Replicated.Replicas}} {{.Spec.EndpointSpec.Mode}} 8080"));
        string text = await _daemon.OkAsync("service", "inspect", "--pretty", "web");
        Assert.Contains("UpdateStatus:\n State:\trollback_completed\n", text, StringComparison.Ordinal);
        Assert.Contains("UpdateConfig:\n Parallelism:\t2\n Delay:\t1s\n On failure:\tpause\n", text, StringComparison.Ordinal);
        Assert.Contains("Port:\n PublishedPort:\t8080\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shows_what_the_last_change_has_changed()
    {
        Service web = _daemon.Control.Services[0];
        Assert.Contains(
            "service web has not changed since it was created", await _daemon.FailAsync("service", "diff", "web"), StringComparison.Ordinal);
        web.PreviousSpec = web.Spec.Clone();
        web.Spec.Container.Image = "lab/web:9";
        web.PreviousSpec.Container.Env.Add(["A=1", "B=1"]);
        web.Spec.Container.Env.Add(["B=1", "C=1"]);
        web.Spec.Container.User = "web";
        string path = "TaskTemplate.ContainerSpec";
        Assert.Equal(
            $"{path}.Image: {web.PreviousSpec.Container.Image} -> lab/web:9\n{path}.Env: - A=1\n{path}.Env: + C=1\n{path}.User: (not set) -> web\n",
            await _daemon.OkAsync("service", "diff", "web"));
        CliResult same = await _daemon.RunAsync("service", "diff", "web", "1", "1");
        Assert.Equal((0, "", "no differences between revisions 1 and 1\n"), (same.ExitCode, same.Output, same.Error));
        Assert.Contains("web has no revision 7: there are 1, 2", await _daemon.FailAsync("service", "diff", "web", "7"), StringComparison.Ordinal);
        _daemon.Control.Nodes.Add(Records.Node(Records.M1, "m1"));
        Assert.Equal(
            $"2 local:m1 {path}.Image: {web.PreviousSpec.Container.Image} -> lab/web:9; "
                + $"{path}.Env: - A=1; {path}.Env: + C=1; {path}.User: (not set) -> web\n"
                + "1 local:m1 created\n",
            await _daemon.OkAsync("service", "history", "--no-trunc", "--format", "{{.Revision}} {{.By}} {{.Changes}}", "web"));
        Assert.Equal("2\n1\n", await _daemon.OkAsync("service", "history", "-q", "web"));
        (web.PreviousSpec.Container.Image, web.Spec.Container.Image) = ($"web:1@sha256:{new string('a', 64)}", $"web:2@sha256:{new string('b', 64)}");
        Assert.Contains(
            " Image: web:1@sha256:aaaaaaaa -> web:2@sha256:bbbbbbbb; Env: - A=1; Env: + C=1; …\n",
            await _daemon.OkAsync("service", "history", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gives_and_takes_privileges()
    {
        await _daemon.OkAsync(
            "service", "update", "-d", "--privileged", "--device-add", "/dev/fuse", "--security-opt", "no-new-privileges", "--pid", "host",
            "--limit-memory", "64m", "--memory-swap", "-1", "web");
        ServiceSpec spec = Assert.IsType<UpdateServiceRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
        Assert.Equal(
            (true, true, true, "/dev/fuse", -1L),
            (spec.Container.Privileges.All, spec.Container.Privileges.NoNewPrivileges, spec.Container.Privileges.HostProcesses,
                spec.Container.Privileges.Devices[0], spec.Resources.SwapBytes));
        Assert.Contains(
            "--pid web: give host or private", await _daemon.FailAsync("service", "update", "--pid", "web", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reads_a_profile_of_system_calls_and_shows_it_in_a_few_words()
    {
        string file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, """{ "defaultAction": "SCMP_ACT_ALLOW", "syscalls": [] }""");
            ServiceSpec before = _daemon.Control.Services[0].Spec.Clone();
            await _daemon.OkAsync("service", "update", "-d", "--security-opt", "seccomp=" + file, "--security-opt", "apparmor=web", "web");
            Service web = _daemon.Control.Services[0];
            web.PreviousSpec = before;
            web.Spec = Assert.IsType<UpdateServiceRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
            Assert.Equal("""{"defaultAction":"SCMP_ACT_ALLOW","syscalls":[]}""", web.Spec.Container.Privileges.SeccompProfile);
            const string Words = "profile f09d9622987b (SCMP_ACT_ALLOW, rules: 0)";
            Assert.Contains(
                $" Seccomp:\t{Words}\n AppArmor:\tweb\n", await _daemon.OkAsync("service", "inspect", "--pretty", "web"), StringComparison.Ordinal);
            Assert.Contains($"Seccomp.Profile: (not set) -> {Words}\n", await _daemon.OkAsync("service", "diff", "web"), StringComparison.Ordinal);

            await File.WriteAllTextAsync(file, """{"defaultAction": "SCMP_ACT_ALLOW", "syscall": []}""");
            Assert.Contains(
                "seccomp profile: syscall: unknown key; you can use ",
                await _daemon.FailAsync("service", "update", "--security-opt", "seccomp=" + file, "web"), StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Goes_back_to_a_revision()
    {
        await _daemon.OkAsync("service", "rollback", "-d", "--to", "3", "web");
        Assert.Equal(3, Assert.IsType<RollbackServiceRequest>(Assert.Single(_daemon.Control.Changes)).Revision);
        Assert.Contains(
            "--to: revision numbers start at 1", await _daemon.FailAsync("service", "rollback", "--to", "0", "web"), StringComparison.Ordinal);
    }

    private static UpdateStatus Status(UpdateState state, string message) =>
        new() { State = state, StartedAtTicks = Records.Ago(TimeSpan.FromMinutes(1)), Message = message };

    /// <summary>A service with something of everything.</summary>
    private async Task<ServiceSpec> FullAsync()
    {
        _daemon.Control.Services.Clear();
        await _daemon.OkAsync(
            "service", "create", "-d", "--name", "web", "-e", "A=1", "-e", "B=1", "-l", "tier=1", "--constraint", "node.role==worker",
            "--placement-pref", "spread=node.labels.rack", "-p", "8080:80", "--secret", "pw", "--config", "source=conf,target=/conf", "--network",
            "back", "--mount", "type=volume,src=data,dst=/data", "--cap-add", "NET_ADMIN", "--ulimit", "nofile=1:2", "--host", "db:192.0.2.9",
            "--dns", "192.0.2.53", "--group", "audio", "--limit-memory", "64m", "--hostname", "h", "--health-cmd", "true", "--restart-delay", "1s",
            "--log-opt", "max-size=1m", "lab/web:1", "serve");
        return _daemon.Control.Services[0].Spec.Clone();
    }

    private async Task<ServiceSpec> UpdateAsync(params string[] flags)
    {
        Assert.Equal("web\n", await _daemon.OkAsync(["service", "update", "-d", .. flags, "web"]));
        return Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[^1]).Spec.Clone();
    }
}
