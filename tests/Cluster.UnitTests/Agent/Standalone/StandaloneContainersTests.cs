using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Metrics;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Metrics;
using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

/// <summary>Containers of a machine with its daemon, in memory. Waits for what happens, never for time.</summary>
public sealed class StandaloneContainersTests : LocalMachineTest
{
    private static readonly HostPort Port = new(PortProtocol.Tcp, 80, 8080);

    [Fact]
    public async Task Can_be_started_again_and_leaves_nothing_when_it_is_removed()
    {
        ContainerController controller = await StartAsync(Spec("web"));
        controller.Change(container => container.Stop(default));
        await controller.UntilAsync(static container => container.Status is { State: LocalState.Exited, IsClear: true }, Ct);
        Assert.Empty(Machine.Machine.Networks);
        await RunAsync(controller);
        Assert.Equal(2, Machine.Machine.Starts[controller.Container.Id]);
        controller.Change(static container => container.Remove());
        await controller.UntilAsync(static _ => false, Ct);
        Assert.True(Machine.Machine.IsEmpty);
        Assert.Empty(Directory.GetFiles(Machine.StateDirectory));
        Assert.False(Machine.Containers.Find("web").IsOk);
    }

    [Fact]
    public async Task Is_none_of_the_clusters_business()
    {
        ContainerController controller = await StartAsync(Spec("web"));
        Assert.Empty(await Machine.Containers.RuntimeOfCluster.ListAsync(Ct));
        Assert.Empty(await Machine.Containers.RuntimeOfCluster.ReadUsageAsync(Ct));
        await Machine.Containers.NetworksOfCluster.ReconcileAsync([], Ct);
        Assert.Equal([controller.Container.Id], Machine.Machine.Networks.Keys);
    }

    [Fact]
    public async Task Tells_what_it_uses_as_tasks_do()
    {
        await StartAsync(Spec("web"));
        MetricsText text = new();
        await Machine.Containers.WriteMetricsAsync(text, Ct);
        ReadMetrics metrics = new(text);
        Assert.Equal(1 << 20, metrics["""cluster_container_memory_bytes{container="web"}"""]);
        foreach (string name in (string[])["cpu_seconds_total", "network_receive_bytes_total", "network_transmit_bytes_total"])
            Assert.Equal(0, metrics[$$"""cluster_container_{{name}}{container="web"}"""]);
    }

    [Fact]
    public async Task No_port_leads_to_two()
    {
        INetworkDriver cluster = Machine.Containers.NetworksOfCluster;
        TaskId task = new(1 << 20);
        await cluster.AttachAsync(new NetworkRequest(task, NetworkMode.Bridge, [Port]), Ct);
        ContainerController controller = (await Machine.Containers.CreateAsync(WithPort(Spec("web")), Ct)).Value;
        controller.Change(static container => container.Start());
        StandaloneContainer refused = await controller.UntilAsync(static container => container.Status.State == LocalState.Created, Ct);
        Assert.Contains("port 8080/tcp is already allocated: it is used by task", refused.Status.Error, StringComparison.Ordinal);

        await cluster.DetachAsync(task, Ct);
        await RunAsync(controller);
        Assert.Equal([8080], Machine.Containers.PortsOf(PortProtocol.Tcp));
        RuntimeException e = await Assert.ThrowsAsync<RuntimeException>(
            () => cluster.AttachAsync(new NetworkRequest(task, NetworkMode.Bridge, [Port]), Ct));
        Assert.True(e.IsTemporary);
    }

    /// <summary>Whoever was told that it has stopped runs another one there.</summary>
    [Fact]
    public async Task Its_port_is_free_as_soon_as_it_has_stopped()
    {
        ContainerController old = await StartAsync(WithPort(Spec("old")));
        TaskCompletionSource never = new();
        Machine.Runtime.Interfere = (operation, id, ct) =>
            operation == "finish" && id == old.Container.Id ? never.Task.WaitAsync(ct) : Task.CompletedTask;
        old.Change(static container => container.Stop(default));
        await old.UntilAsync(static container => container.Status.State == LocalState.Exited, Ct);
        ContainerController next = (await Machine.Containers.CreateAsync(WithPort(Spec("next")), Ct)).Value;
        next.Change(static container => container.Start());
        StandaloneContainer started = await next.UntilAsync(static container => container.Status.State != LocalState.Starting, Ct);
        Assert.Equal((LocalState.Running, ""), (started.Status.State, started.Status.Error));
        Machine.Runtime.Interfere = null;
    }

    [Fact]
    public async Task Runs_on_while_the_daemon_is_restarted()
    {
        ContainerController before = await StartAsync(Spec("web"));
        await Machine.RestartAsync(isReboot: false);
        await Machine.Containers.NetworksOfCluster.ReconcileAsync([], Ct); // whoever comes first: it is known from the beginning
        ContainerController after = Machine.Containers.Find("web").Value;
        await Machine.Containers.WhenRunningAsync(Ct);
        Assert.Equal(before.Container.Status, after.Container.Status);
        Machine.Runtime.Change(() => Machine.Machine.End(after.Container.Id, new ContainerExit(5, DateTimeOffset.UnixEpoch, OutOfMemory: false)));
        Assert.Equal(5, (await after.UntilAsync(static container => container.Status.State == LocalState.Exited, Ct)).Status.ExitCode);
    }

    [Fact]
    public async Task A_restart_of_the_machine_starts_those_anew_whose_policy_says_so()
    {
        await StartAsync(Spec("kept") with { Restart = LocalRestart.UnlessStopped });
        await StartAsync(Spec("left"));
        await Machine.RestartAsync(isReboot: true);
        ContainerController kept = Machine.Containers.Find("kept").Value, other = Machine.Containers.Find("left").Value;
        await kept.UntilAsync(static container => container.Status is { State: LocalState.Running, Restarts: 1 }, Ct);
        StandaloneContainer left = await other.UntilAsync(static container => container.Status.State == LocalState.Exited, Ct);
        Assert.Equal(ContainerStateMachine.UnseenExitCode, left.Status.ExitCode);
    }

    [Fact]
    public async Task What_cannot_be_read_is_left_alone()
    {
        ContainerController controller = await StartAsync(Spec("web"));
        string file = Assert.Single(Directory.GetFiles(Machine.StateDirectory));
        byte[] bytes = await File.ReadAllBytesAsync(file, Ct);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(file, bytes, Ct);
        await Machine.RestartAsync(isReboot: false);
        await Machine.Containers.WhenRunningAsync(Ct);
        Assert.Empty(Machine.Containers.All);
        Assert.Empty(await Machine.Containers.RuntimeOfCluster.ListAsync(Ct));
        Assert.Equal(RuntimeTaskState.Running, Machine.Machine.Containers[controller.Container.Id].State);
        Assert.Equal([file], Directory.GetFiles(Machine.StateDirectory));
        Assert.Equal(new ContainerNeeds(controller.Container.Id, [], []) { IsUnknown = true }, Assert.Single(Machine.Containers.Needs));
    }

    [Fact]
    public async Task One_that_goes_by_itself_waits_for_who_reads_its_log()
    {
        ContainerController controller = (await Machine.Containers.CreateAsync(Spec("web", "exit", "3") with { IsRemovedAtEnd = true }, Ct)).Value;
        IDisposable reading = controller.Read();
        controller.Change(static container => container.Start());
        await controller.UntilAsync(static container => container.Status.State == LocalState.Removing, Ct);
        Assert.Contains(controller.Container.Id, Machine.Machine.TasksWithLogs);
        reading.Dispose();
        Assert.Equal(3, (await controller.UntilAsync(static _ => false, Ct)).Status.ExitCode);
        Assert.True(Machine.Machine.IsEmpty);
    }

    [Fact]
    public async Task Tells_its_health_and_keeps_that_over_a_restart_of_the_daemon()
    {
        HealthCheck check = new() { Test = ["CMD", "fine"], Interval = TimeSpan.FromHours(1) };
        ContainerController controller =
            await StartAsync(Spec("web") with { Container = new ContainerSpec { Image = "lab/web:1", HealthCheck = check } });
        StandaloneContainer healthy =
            await controller.UntilAsync(static container => container.Status.Health is { State: LocalHealthState.Healthy }, Ct);
        Assert.Equal(0, Assert.Single(healthy.Status.Health!.Checks).ExitCode);
        await Machine.RestartAsync(isReboot: false);
        await Machine.Containers.WhenRunningAsync(Ct);
        Assert.Equal(LocalHealthState.Healthy, Machine.Containers.Find("web").Value.Container.Status.Health!.State);
    }

    [Fact]
    public async Task What_it_reserves_is_not_offered_to_the_cluster_while_it_runs()
    {
        Resources machine = new(4_000_000_000, 64 << 20);
        ResourceRequirements needs = new() { Reservations = new Resources(1_000_000_000, 128 << 20) };
        ContainerController controller = await StartAsync(Spec("web") with { Resources = needs });
        Assert.Equal(new Resources(3_000_000_000, 0), Machine.Containers.LeftOf(machine));
        controller.Change(static container => container.Stop(default));
        await controller.UntilAsync(static container => container.Status.State == LocalState.Exited, Ct);
        Assert.Equal(machine, Machine.Containers.LeftOf(machine));
    }

    [Fact]
    public async Task Keeps_its_networks_over_a_restart_of_the_machine()
    {
        NetworkRecord network = (await Machine.Containers.CreateNetworkAsync(new NetworkSpec { Name = "shop" }, Ct)).Value;
        ContainerController before = await StartAsync(
            Spec("web") with { Restart = LocalRestart.Always, Networks = [new NetworkAttachment("shop", default, ["www"])] });
        await Machine.RestartAsync(isReboot: true);
        ContainerController after = Machine.Containers.Find("web").Value;
        await after.UntilAsync(static container => container.Status is { State: LocalState.Running, Restarts: 1 }, Ct);
        Assert.Equal(network.Id, Assert.Single(before.Container.Addresses).NetworkId);
        Assert.Equal(before.Container.Addresses, Machine.Machine.Networks[after.Container.Id].Addresses);
        Assert.Equal("web", Assert.Single(Machine.Machine.LocalTable.Services).Name);
        Assert.Equal(ErrorKind.FailedPrecondition, (await Machine.Containers.RemoveNetworkAsync("shop", Ct)).Error!.Kind);
    }

    [Fact]
    public async Task A_network_is_there_as_long_as_one_of_those_on_it_runs()
    {
        ContainerController owner = await StartAsync(WithPort(Spec("vpn"))),
            client = await StartAsync(Spec("app") with { NetworkOf = "vpn", ProcessesOf = "vpn" });
        TaskId network = owner.Container.Id;
        Assert.Equal(network, Machine.Machine.Containers[client.Container.Id].Plan.ProcessesOf);
        Assert.Equal($"/netns/{network}", Machine.Machine.Containers[client.Container.Id].Plan.Network.NamespacePath);
        await StopAsync(owner);
        Assert.Equal([network], Machine.Machine.Networks.Keys);
        Assert.Equal([8080], Machine.Containers.PortsOf(PortProtocol.Tcp));

        await Machine.RestartAsync(isReboot: false);
        await Machine.Containers.NetworksOfCluster.ReconcileAsync([], Ct);
        Assert.True(Machine.Machine.Networks.ContainsKey(network));
        await Machine.Containers.WhenRunningAsync(Ct);
        Assert.Equal([network], Machine.Machine.Networks.Keys);
        (owner, client) = (Machine.Containers.Find("vpn").Value, Machine.Containers.Find("app").Value);
        await RunAsync(owner);
        await StopAsync(client);
        Assert.Equal([network], Machine.Machine.Networks.Keys);
        await StopAsync(owner);
        Assert.Empty(Machine.Machine.Networks);
    }

    /// <summary>Others may get its addresses.</summary>
    [Fact]
    public async Task A_network_goes_with_the_container_that_has_it()
    {
        ContainerController owner = await StartAsync(Spec("vpn")), client = await StartAsync(Spec("app") with { NetworkOf = "vpn" });
        owner.Change(static container => container.Remove());
        await owner.UntilAsync(static _ => false, Ct);
        Assert.Empty(Machine.Machine.Networks);
        Assert.Equal(LocalState.Running, client.Container.Status.State);
        await StopAsync(client);
        client.Change(static container => container.Start());
        StandaloneContainer refused = await client.UntilAsync(static container => container.Status.Error.Length > 0, Ct);
        Assert.Contains("no longer exists: recreate this container", refused.Status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_port_that_it_listens_on_gets_a_free_one()
    {
        StandaloneSpec spec = WithPort(Spec("web")) with { PublishesAll = true, ExposedPorts = ["53/udp", "90/tcp"] };
        ValueList<LocalPort> ports = (await Machine.Containers.CreateAsync(spec, Ct)).Value.Container.Spec.Ports;
        Assert.Equal([80, 53, 90], ports.Select(static port => port.TargetPort)); // that of the image is published already
        Assert.Equal(8080, ports[0].PublishedPort);
        Assert.All(ports, static port => Assert.True(port.PublishedPort > 0));
    }

    [Fact]
    public async Task Is_killed_while_it_takes_its_time_to_stop()
    {
        StopOptions slow = new("SIGTERM", Timeout.InfiniteTimeSpan), kill = new("SIGKILL", TimeSpan.Zero);
        ContainerController controller = await StartAsync(Spec("web"));
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously), never = new();
        Machine.Runtime.Interfere = (operation, _, ct) =>
            operation == "stop" && asked.TrySetResult() ? never.Task.WaitAsync(ct) : Task.CompletedTask;
        controller.Change(static container => container.Stop(default), slow);
        await asked.Task.WaitAsync(Ct);
        controller.Change(static container => container.Stop(default), kill);
        await controller.UntilAsync(static container => container.Status.State == LocalState.Exited, Ct);
    }

    [Fact]
    public async Task A_full_disk_does_not_end_the_daemon()
    {
        ContainerController before = await StartAsync(Spec("web"));
        DirectoryInfo inTheWay = Directory.CreateDirectory(Path.Combine(Machine.StateDirectory, before.Container.Id + ".new"));
        await Machine.RestartAsync(isReboot: true);
        await Machine.Containers.WhenRunningAsync(Ct);
        ContainerController after = Machine.Containers.Find("web").Value;
        Assert.Equal(LocalState.Running, after.Container.Status.State);
        inTheWay.Delete();
        await after.UntilAsync(static container => container.Status.State == LocalState.Exited, Ct);
    }

    [Fact]
    public async Task Stops_what_has_filled_the_disk()
    {
        ContainerController controller = await StartAsync(Spec("web"));
        DirectoryInfo inTheWay = Directory.CreateDirectory(Path.Combine(Machine.StateDirectory, controller.Container.Id + ".new"));
        await StopAsync(controller);
        inTheWay.Delete();
    }

    [Fact]
    public async Task An_address_stays_with_who_still_has_it()
    {
        await Machine.Containers.CreateNetworkAsync(new NetworkSpec { Name = "shop" }, Ct);
        ContainerController owner = await StartAsync(Spec("vpn") with { Networks = [new NetworkAttachment("shop", default, [])] });
        ContainerController client = await StartAsync(Spec("app") with { NetworkOf = "vpn" });
        await StopAsync(owner);
        ClusterError refused = Machine.Containers.Disconnect(owner, "shop").Error!;
        Assert.Equal("container app shares the network of vpn: stop it first", refused.Message);
        await StopAsync(client);
        Assert.True(Machine.Containers.Disconnect(owner, "shop").IsOk);
    }

    [Fact]
    public async Task Keeps_its_network_when_the_daemon_ends_while_it_starts_again_by_itself()
    {
        ContainerController controller = await StartAsync(Spec("web") with { Restart = LocalRestart.Always });
        TaskId id = controller.Container.Id;
        TaskCompletionSource begun = new(), never = new();
        Machine.Runtime.Interfere = (operation, _, ct) =>
        {
            if (operation != "start") return Task.CompletedTask;
            Machine.Runtime.Change(() => Machine.Machine.Start(id));
            begun.SetResult();
            return never.Task.WaitAsync(ct);
        };
        Machine.Runtime.Change(() => Machine.Machine.End(id, new ContainerExit(1, DateTimeOffset.UnixEpoch, OutOfMemory: false)));
        await begun.Task.WaitAsync(Ct);
        await Machine.RestartAsync(isReboot: false);
        await Machine.Containers.NetworksOfCluster.ReconcileAsync([], Ct);
        Machine.Runtime.Change(() => Assert.Equal([id], Machine.Machine.Networks.Keys));
    }

    [Fact]
    public async Task Commands_that_were_never_run_make_room_for_others()
    {
        await StartAsync(Spec("web"));
        ExecInstances commands = new(Machine.Containers);
        ExecInstance first = await commands.CreateAsync(new Cluster.Api.V1.ExecStart { TaskId = "web" }, Ct);
        for (int i = 0; i < 500; i++) await commands.CreateAsync(new Cluster.Api.V1.ExecStart { TaskId = "web" }, Ct);
        Assert.Null(commands.Find(first.Id));
    }

    [Fact]
    public async Task Refuses_a_name_that_is_taken_and_an_image_that_is_not_here()
    {
        await Machine.Containers.CreateAsync(Spec("web"), Ct);
        Assert.Equal(ErrorKind.AlreadyExists, (await Machine.Containers.CreateAsync(Spec("web"), Ct)).Error!.Kind);
        StandaloneSpec other = Spec("other") with { Container = new ContainerSpec { Image = "lab/none:1" } };
        Assert.Equal(ErrorKind.NotFound, (await Machine.Containers.CreateAsync(other, Ct)).Error!.Kind);
    }

    private static StandaloneSpec Spec(string name, params string[] command) => LocalMachine.Spec(name, command);

    private static StandaloneSpec WithPort(StandaloneSpec spec) => spec with { Ports = [new LocalPort(PortProtocol.Tcp, 80, 8080, default)] };

    private Task StopAsync(ContainerController controller) => LocalMachine.StopAsync(controller, Ct);

    private Task<ContainerController> StartAsync(StandaloneSpec spec) => Machine.StartAsync(spec, Ct);

    private Task RunAsync(ContainerController controller) => LocalMachine.RunAsync(controller, Ct);
}
