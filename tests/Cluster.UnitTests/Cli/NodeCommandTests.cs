using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class NodeCommandTests : IAsyncLifetime
{
    private const string Token = "SWMTKN-1-00000000000000000000000000000000000000000000000001-0000000000000000000000001";

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.AddRange([Records.Node(Records.W1, "w1"), Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true)]);
        _daemon.Node.NodeId = Records.M1;
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Lists_nodes_as_docker_does() => Assert.Equal(
        $"""
        ID                            HOSTNAME   STATUS    AVAILABILITY   MANAGER STATUS   ENGINE VERSION
        {Records.M1} *   m1         Ready     Active         Leader           0.1.0
        {Records.W1}     w1         Ready     Active                          0.1.0

        """,
        await _daemon.OkAsync("node", "ls"));

    [Theory]
    [InlineData("node", "promote", "w1")]
    [InlineData("node", "update", "--label-rm", "disk", "w1")]
    public async Task Prints_the_warnings_about_a_node_change(params string[] arguments)
    {
        _daemon.Control.NodeWarnings.Add("service db can start no new task");
        CliResult result = await _daemon.RunAsync(arguments);
        Assert.Equal(0, result.ExitCode);
        Assert.StartsWith("warning: service db can start no new task\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_nodes_in_other_formats()
    {
        Assert.Equal("m1|Ready\nw1|Ready\n", await _daemon.OkAsync("node", "ls", "--format", "{{.Hostname}}|{{.Status}}"));
        Assert.Equal(
            "HOSTNAME   SELF\nm1         true\nw1         false\n",
            await _daemon.OkAsync("node", "ls", "--format", "table {{.Hostname}}\\t{{.Self}}"));
        Assert.Equal($"{Records.M1}\n{Records.W1}\n", await _daemon.OkAsync("node", "ls", "-q"));
        Assert.Contains("\"Hostname\":\"w1\"", await _daemon.OkAsync("node", "ls", "--format", "json"), StringComparison.Ordinal);
        Assert.Contains(
            "unknown field 'Nope'; fields are ID, Self",
            await _daemon.FailAsync("node", "ls", "--format", "{{.Nope}}"),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("role=worker", "w1\n")]
    [InlineData("role=manager", "m1\n")]
    [InlineData("name=w", "w1\n")]
    [InlineData("id=0000000000000000000000m1", "m1\n")]
    [InlineData("node.label=disk=ssd", "m1\nw1\n")]
    [InlineData("node.label=disk=hdd", "")]
    [InlineData("label=absent", "")]
    [InlineData("membership=accepted", "m1\nw1\n")]
    public async Task Filters_nodes(string filter, string hosts) =>
        Assert.Equal(hosts, await _daemon.OkAsync("node", "ls", "--filter", filter, "--format", "{{.Hostname}}"));

    [Theory]
    [InlineData("colour=red", "unknown key 'colour'; keys are id, name")]
    [InlineData("name", "is not key=value")]
    [InlineData("role=boss", "you can use worker, manager")]
    public async Task Refuses_unknown_filters(string filter, string error) =>
        Assert.Contains(error, await _daemon.FailAsync("node", "ls", "--filter", filter), StringComparison.Ordinal);

    [Theory]
    [InlineData("off")]
    [InlineData("none")]
    public async Task Initialises_without_an_external_CA(string value)
    {
        await _daemon.OkAsync("node", "init", "--external-ca", value);
        Assert.Empty(_daemon.Node.Initialised!.Spec.ExternalCas);
    }

    [Fact]
    public async Task Initialises_with_what_the_flags_say()
    {
        string output = await _daemon.OkAsync(
            "node", "init", "--advertise-addr", "192.0.2.1", "--availability", "drain", "--cert-expiry", "48h", "--task-history-limit", "0",
            "--listen-addr", "192.0.2.1:99", "--dispatcher-heartbeat", "9s", "--external-ca", "protocol=cfssl,url=https://ca.test/sign");
        Assert.Contains("    cluster node join --token WORKER-TOKEN 192.0.2.1:2377\n", output, StringComparison.Ordinal);
        InitRequest request = _daemon.Node.Initialised!;
        Assert.Equal(
            ("192.0.2.1", NodeAvailability.Drain, TimeSpan.FromHours(48).Ticks),
            (request.AdvertiseAddress, request.Availability, request.Spec.CertificateExpiryTicks));
        Assert.True(request.Spec.HasTaskHistoryLimit);
        Assert.Equal(
            ("192.0.2.1:99", TimeSpan.FromSeconds(9).Ticks, "https://ca.test/sign"),
            (request.ListenAddress, request.Spec.HeartbeatPeriodTicks, request.Spec.ExternalCas.Single().Url));
        Assert.Contains("not a duration", await _daemon.FailAsync("node", "init", "--cert-expiry", "x"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Initialises_with_what_overlay_networks_go_by()
    {
        await _daemon.OkAsync("node", "init");
        Assert.Null(_daemon.Node.Initialised!.Spec.Overlays);
        await _daemon.OkAsync(
            "node", "init", "--default-addr-pool", "10.20.0.0/16,10.30.0.0/16", "--default-addr-pool", "10.40.0.0/16",
            "--default-addr-pool-mask-length", "26", "--data-path-port", "7789", "--data-path-addr", "eth1");
        OverlaySettings overlays = _daemon.Node.Initialised!.Spec.Overlays;
        Assert.Equal(["10.20.0.0/16", "10.30.0.0/16", "10.40.0.0/16"], overlays.AddressPools);
        Assert.Equal((26, 7789, "eth1"), (overlays.SubnetPrefixLength, overlays.DataPathPort, _daemon.Node.Initialised!.DataPathAddress));
        Assert.Contains(
            "--default-addr-pool: '10.20.0.1/16' is not a subnet", await _daemon.FailAsync("node", "init", "--default-addr-pool", "10.20.0.1/16"),
            StringComparison.Ordinal);
        Assert.Contains(
            "--default-addr-pool cannot be combined with --force-new-cluster",
            await _daemon.FailAsync("node", "init", "--force-new-cluster", "--default-addr-pool", "10.20.0.0/16"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Joins_with_ports_filled_in()
    {
        Assert.Equal(
            "This node (node-2) joined the cluster as a worker.\n",
            await _daemon.OkAsync(
                "node", "join", "--token", Token, "--advertise-addr", "192.0.2.2", "--listen-addr", "192.0.2.2:99", "--data-path-addr", "eth1",
                "--availability", "pause", "192.0.2.1", "[2001:db8::1]:99", "2001:db8::2"));
        Assert.Equal(["192.0.2.1:2377", "[2001:db8::1]:99", "[2001:db8::2]:2377"], _daemon.Node.Joined!.Managers);
        Assert.Equal(
            ("192.0.2.2", "192.0.2.2:99", "eth1", NodeAvailability.Pause),
            (_daemon.Node.Joined.AdvertiseAddress, _daemon.Node.Joined.ListenAddress, _daemon.Node.Joined.DataPathAddress,
                _daemon.Node.Joined.Availability));
        Assert.Contains("not a join token", await _daemon.FailAsync("node", "join", "--token", "x", "192.0.2.1"), StringComparison.Ordinal);
        Assert.Contains("--token", await _daemon.FailAsync("node", "join", "192.0.2.1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shows_join_tokens()
    {
        Assert.Equal("WORKER-TOKEN\n", await _daemon.OkAsync("node", "join-token", "worker", "-q"));
        Assert.Contains(
            "cluster node join --token MANAGER-TOKEN 192.0.2.1:2377",
            await _daemon.OkAsync("node", "join-token", "manager"),
            StringComparison.Ordinal);
        Assert.Contains("you can use worker and manager", await _daemon.FailAsync("node", "join-token", "boss"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leaves_and_says_what_the_daemon_refuses()
    {
        Assert.Equal("cluster: this is the last manager: use --force\n", await _daemon.FailAsync("node", "leave"));
        Assert.Equal("This node left the cluster.\n", await _daemon.OkAsync("node", "leave", "--force"));
    }

    [Fact]
    public async Task Updates_labels_and_availability_and_tries_again_on_a_newer_version()
    {
        _daemon.Control.FailNext(StatusCode.Aborted);
        Assert.Equal("w1\n", await _daemon.OkAsync("node", "update", "--availability", "drain", "--label-add", "zone=a", "--label-rm", "disk", "w1"));
        UpdateNodeRequest request = Assert.IsType<UpdateNodeRequest>(_daemon.Control.Changes[^1]);
        Assert.Equal(
            (Records.W1, 4UL, NodeAvailability.Drain, "a"),
            (request.NodeId, request.Version, request.Spec.Availability, request.Spec.Labels["zone"]));
        Assert.False(request.Spec.Labels.ContainsKey("disk"));
        Assert.Equal(25, request.RequestId.Length);
        Assert.Contains("no label 'absent'", await _daemon.FailAsync("node", "update", "--label-rm", "absent", "w1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gives_nodes_names()
    {
        await _daemon.OkAsync("node", "join", "--name", "edge", "--token", Token, "192.0.2.1");
        await _daemon.OkAsync("node", "init", "--name", "first");
        Assert.Equal(("edge", "first"), (_daemon.Node.Joined!.Name, _daemon.Node.Initialised!.Name));
        await _daemon.OkAsync("node", "update", "--name", "old", "w1");
        UpdateNodeRequest request = Assert.IsType<UpdateNodeRequest>(_daemon.Control.Changes[^1]);
        Assert.Equal((Records.W1, "old"), (request.NodeId, request.Spec.Name));
        Assert.Contains("the name cannot be empty", await _daemon.FailAsync("node", "update", "--name", "", "old"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Updates_settings_of_the_cluster_and_tries_again_on_a_newer_version()
    {
        _daemon.Control.FailNext(StatusCode.Aborted);
        Assert.Equal("Cluster updated.\n", await _daemon.OkAsync("node", "update", "--cert-expiry", "48h", "--task-history-limit", "0"));
        UpdateClusterRequest request = Assert.IsType<UpdateClusterRequest>(_daemon.Control.Changes[^1]);
        Assert.Equal((3UL, TimeSpan.FromHours(48).Ticks, 0), (request.Version, request.Spec.CertificateExpiryTicks, request.Spec.TaskHistoryLimit));
        Assert.Equal((TimeSpan.FromSeconds(5).Ticks, TimeSpan.FromDays(1).Ticks), (request.Spec.HeartbeatPeriodTicks, request.Spec.OrphanAfterTicks));
    }

    [Theory]
    [InlineData("--cert-expiry is a setting of the whole cluster, not of node w1", "--cert-expiry", "48h", "w1")]
    [InlineData("--availability applies to one node", "--availability", "drain")]
    [InlineData("nothing to update")]
    [InlineData("--dispatcher-heartbeat: 0s must be greater than zero", "--dispatcher-heartbeat", "0s")]
    public async Task Refuses_to_mix_a_node_and_the_cluster(string error, params string[] flags)
    {
        Assert.Contains(error, await _daemon.FailAsync(["node", "update", .. flags]), StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Switches_autolock_on_and_off_and_shows_the_key_to_keep()
    {
        Assert.Contains("    SWMKEY-1-KEY1\n", await _daemon.OkAsync("node", "init", "--autolock"), StringComparison.Ordinal);
        Assert.True(_daemon.Node.Initialised!.Spec.Autolock);
        Assert.Contains("    SWMKEY-1-KEY1\n", await _daemon.OkAsync("node", "update", "--autolock=true"), StringComparison.Ordinal);
        Assert.True(Assert.IsType<UpdateClusterRequest>(_daemon.Control.Changes[^1]).Spec.Autolock);
        _daemon.Control.Cluster.Spec.Autolock = true;
        Assert.Equal("Cluster updated.\n", await _daemon.OkAsync("node", "update", "--task-history-limit", "1"));
        Assert.True(Assert.IsType<UpdateClusterRequest>(_daemon.Control.Changes[^1]).Spec.Autolock);
        Assert.Equal("Cluster updated.\n", await _daemon.OkAsync("node", "update", "--autolock=false"));
        Assert.False(Assert.IsType<UpdateClusterRequest>(_daemon.Control.Changes[^1]).Spec.Autolock);
        Assert.Contains(
            "--autolock is a setting of the whole cluster",
            await _daemon.FailAsync("node", "update", "--autolock=true", "w1"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shows_and_rotates_the_unlock_key()
    {
        Assert.Equal("SWMKEY-1-KEY1\n", await _daemon.OkAsync("node", "unlock-key", "-q"));
        Assert.Contains("    SWMKEY-1-KEY1\n", await _daemon.OkAsync("node", "unlock-key"), StringComparison.Ordinal);
        string rotated = await _daemon.OkAsync("node", "unlock-key", "--rotate");
        Assert.Contains("still needs the old key", rotated, StringComparison.Ordinal);
        Assert.Contains("    SWMKEY-1-KEY2\n", rotated, StringComparison.Ordinal);
        Assert.Equal(25, Assert.IsType<RotateUnlockKeyRequest>(_daemon.Control.Changes[^1]).RequestId.Length);
    }

    [Fact]
    public async Task Unlocks_with_what_is_typed_in()
    {
        Assert.Equal("cluster: this node is not locked\n", await _daemon.FailAsync("node", "unlock"));
        _daemon.Node.State = LocalNodeState.Locked;
        Assert.Equal("locked\n", await _daemon.OkAsync("info", "--format", "{{.LocalNodeState}}"));
        Assert.Equal("cluster: the unlock key is expected on standard input\n", await _daemon.FailAsync("node", "unlock"));
        _daemon.Secret = " SWMKEY-1-KEY1 ";
        Assert.Equal("This node is unlocked.\n", await _daemon.OkAsync("node", "unlock"));
        Assert.Equal("SWMKEY-1-KEY1", _daemon.Node.Unlocked!.UnlockKey);
        Assert.Contains("unlock", await _daemon.FailAsync("node", "unlock", "SWMKEY-1-KEY1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Removes_nodes()
    {
        Assert.Equal("w1\n", await _daemon.OkAsync("node", "rm", "-f", "w1"));
        RemoveNodeRequest request = Assert.IsType<RemoveNodeRequest>(_daemon.Control.Changes[^1]);
        Assert.Equal((Records.W1, true), (request.NodeId, request.Force));
        Assert.Equal("cluster: no node 'w9'\n", await _daemon.FailAsync("node", "rm", "w9"));
    }

    [Fact]
    public async Task Says_which_services_wait_for_a_node_that_is_drained_and_what_starts_them_elsewhere()
    {
        _daemon.Control.Claims.AddRange([Records.Claim("db", "data"), Records.Claim("db", "log")]);
        CliResult result = await _daemon.RunAsync("node", "update", "--availability", "drain", "w1");
        Assert.Equal((0, "w1\n"), (result.ExitCode, result.Output));
        Assert.Equal(
            "data of service db (volumes data, log) is on w1: its tasks stop, and resume when w1 is active again\n"
                + "'cluster service update --release-volumes SERVICE' starts them elsewhere without that data\n",
            result.Error);
    }

    [Theory]
    [InlineData(1, "warning: service web runs 1 of 2 tasks so far: 'cluster explain web' shows why\n")]
    [InlineData(2, "")]
    public async Task Says_after_a_drain_which_services_lack_tasks(int running, string warning)
    {
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2, Running = running });
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Shutdown, TaskState.Shutdown));
        CliResult result = await _daemon.RunAsync("node", "update", "--availability", "drain", "--wait", "w1");
        Assert.Equal((0, $"w1 is drained\n{warning}"), (result.ExitCode, result.Error));
    }

    [Fact]
    public async Task Says_which_services_wait_for_a_node_that_is_removed()
    {
        _daemon.Control.Claims.Add(Records.Claim("db", "data"));
        CliResult result = await _daemon.RunAsync("node", "rm", "w1");
        Assert.Equal((0, "w1\n"), (result.ExitCode, result.Output));
        Assert.Equal(
            "data of service db (volume data) stays on the disk of w1: its tasks wait until the machine rejoins as w1\n"
                + "'cluster volume backup restore VOLUME' restores a backup on another node\n"
                + "'cluster service update --release-volumes SERVICE' starts them elsewhere without that data\n"
                + "the labels of w1 are removed with it; if the machine joins again, add them with:\n"
                + "  cluster node update --label-add disk=ssd w1\n",
            result.Error);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task Advises_a_restore_unless_a_removed_node_leaves_a_complete_replica(bool hasCopy, bool isLeaving, bool failsOver)
    {
        const string Failover = "volume data has a replica: 'cluster explain db' shows if it fails over\n";
        VolumeHolder replica = new() { NodeId = Records.M1, Copy = hasCopy ? new() { Stamp = new() { Epoch = 1 } } : null, Leaving = isLeaving };
        ManagedVolume volume = new() { Id = Records.M1, Name = "data", NodeId = Records.W1, Policy = new() { Copies = 2 }, Holders = { replica } };
        _daemon.Control.Claims.Add(Records.Claim("db", "data"));
        _daemon.Control.VolumeStates.Enqueue(new() { Volume = volume });
        CliResult result = await _daemon.RunAsync("node", "rm", "w1");
        Assert.Equal(failsOver, result.Error.StartsWith(Failover, StringComparison.Ordinal));
        Assert.Equal(!failsOver, result.Error.Contains("cluster volume backup restore", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Names_the_data_of_a_removed_node_that_no_service_mounts()
    {
        _daemon.Control.Claims.Add(Records.Claim("db", "old"));
        _daemon.Control.Claims[^1].IsServiceThere = false;
        CliResult result = await _daemon.RunAsync("node", "rm", "w1");
        Assert.StartsWith("data that no service mounts (volume old) stays on the disk of w1\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_which_labels_a_machine_lacks_that_has_joined_again()
    {
        Assert.Contains("loses its labels", (await _daemon.RunAsync("node", "leave", "-f")).Error, StringComparison.Ordinal);
        Cluster.Api.V1.Node old = Records.Node("0000000000000000000000w11", "w1-2");
        (old.Status.State, old.Spec.Labels["rack"]) = (NodeState.Down, "Bob's rack");
        _daemon.Control.Nodes.Add(old);
        Assert.Equal("", (await _daemon.RunAsync("node", "ls")).Error); // another host with a similar name
        old.Description.Hostname = "w1";
        const string Note = "w1 has joined again without the labels of its old entry w1-2; add them with:\n"
            + "  cluster node update --label-add 'rack=Bob'\\''s rack' w1\n";
        Assert.Equal(Note, (await _daemon.RunAsync("node", "ls")).Error);
        Assert.Equal(Note, (await _daemon.RunAsync("node", "rm", "w1-2")).Error);
    }

    [Fact]
    public async Task Info_says_why_the_node_is_not_connected()
    {
        _daemon.Node.ConnectionError = "192.0.2.1:2377: connection refused";
        Assert.Contains(
            "not connected to a manager, and keeps trying (192.0.2.1:2377: connection refused)\n",
            await _daemon.OkAsync("info"), StringComparison.Ordinal);
        _daemon.Node.ConnectedManager = "192.0.2.1:2377";
        Assert.DoesNotContain("Warning", await _daemon.OkAsync("info"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("logs", "web")]
    [InlineData("rm", "web")]
    [InlineData("exec", "web.1", "ls")]
    public async Task A_worker_says_that_services_are_handled_on_a_manager(params string[] command)
    {
        _daemon.Node.Role = NodeRole.Worker;
        Assert.EndsWith("run the command on a manager)\n", (await _daemon.RunAsync(command)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Inspects_nodes()
    {
        Assert.Equal("m1 true amd64 ssd\n", await _daemon.OkAsync(
            "node",
            "inspect",
            "m1",
            "-f",
            "{{.Description.Hostname}} {{.ManagerStatus.Leader}} {{.Description.Platform.Architecture}} {{index .Spec.Labels \"disk\"}}"));
        Assert.StartsWith("[\n", await _daemon.OkAsync("node", "inspect", "m1"), StringComparison.Ordinal);
        Cluster.Api.V1.Node m1 = _daemon.Control.Nodes.Single(static node => node.Id == Records.M1);
        m1.Description.Resources = new Resources { NanoCpus = 2_000_000_000, MemoryBytes = 25_276_125_184 };
        m1.Status.SinceTicks = new DateTime(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc).Ticks;
        string text = await _daemon.OkAsync("node", "inspect", "--pretty", "m1");
        Assert.Contains(" Hostname:\tm1\n", text, StringComparison.Ordinal);
        Assert.Contains("  CPUs:\t2\n  Memory:\t23.54GiB\n", text, StringComparison.Ordinal);
        Assert.Contains(" Since:\t2026-01-02 03:04:05 UTC\n", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{{if .ManagerStatus}}{{.ManagerStatus.Leader}}{{else}}worker{{end}}", "worker")]
    [InlineData("{{.Spec.Labels.zone}}{{index .Spec.Labels \"zone\"}}", "<no value>")]
    [InlineData("{{range .Description.Resources.GenericResources}}x{{end}}{{join .Description.Resources.GenericResources \",\"}}", "")]
    [InlineData("{{json .ManagerStatus}}", "null")]
    public async Task Takes_a_field_that_a_node_lacks_for_nothing(string format, string text) =>
        Assert.Equal(text + "\n", await _daemon.OkAsync("node", "inspect", "-f", format, "w1"));

    [Theory]
    [InlineData("{{.Sttus.State}}", "'.Sttus.State': there is no such field; fields are ID, ")]
    [InlineData("{{.ManagerStatus.Leader}}", "'.ManagerStatus.Leader': there is no such field; ")]
    [InlineData("{{(index .Spec.Labels \"zone\").Name}}", "there is no such field; ")]
    public async Task Refuses_a_field_that_no_node_has_and_one_of_nothing(string format, string error) =>
        Assert.Contains(error, await _daemon.FailAsync("node", "inspect", "-f", format, "w1"), StringComparison.Ordinal);
}
