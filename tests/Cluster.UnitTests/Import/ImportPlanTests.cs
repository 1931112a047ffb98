using System.Text.Json.Nodes;
using Cluster.Client.CommandLine;
using Cluster.Import.Planning;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Import;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Xunit;
using static Cluster.UnitTests.Import.ImportScene;

namespace Cluster.UnitTests.Import;

public sealed class ImportPlanTests
{
    private readonly ImportScene _scene = new();

    [Theory]
    [InlineData("node.labels.db==true", "node.labels.db==true")]
    [InlineData("node.hostname == b", "node.hostname==w1")]
    [InlineData("node.id==id-of-b", "node.hostname==w1")]
    public void Gives_the_successor_the_place_of_an_old_node(string constraint, string rewritten)
    {
        _scene.Constrain(constraint);

        ImportPlan plan = _scene.Plan();

        Assert.Empty(plan.Findings.Obstacles);
        Assert.Equal("w1", Assert.Single(plan.Record.Volumes).Node);
        Assert.Equal(rewritten, Assert.Single(plan.Services.Single().Placement.Constraints));
    }

    [Fact]
    public void The_JSON_keeps_obstacles_apart_from_actions()
    {
        _scene.Source = _scene.Source with { ShiftingNodes = [B] };
        ImportPlan plan = _scene.Plan();
        Cluster.Import.ImportReport report = new()
        {
            Steps = { new(Cluster.Import.ImportAction.Import, plan.Record, plan.Findings) },
        };

        JsonNode step = Cluster.Cli.Import.ImportJson.Of(report)["Steps"]![0]!;

        Cli.Reports.JsonOutput.AssertHas("""{"Action": "import", "Volumes": [{"Node": "w1"}]}""", step);
        Assert.Contains("userns-remap", (string?)Assert.Single(step["Obstacles"]!.AsArray()), StringComparison.Ordinal);
        Assert.Equal(plan.Findings.Actions, step["Details"]!.AsArray().Select(static line => (string)line!));
    }

    [Fact]
    public void Refuses_data_whose_owners_are_shifted()
    {
        _scene.Source = _scene.Source with { ShiftingNodes = [A] };
        Assert.Empty(_scene.Plan().Findings.Obstacles);

        _scene.Source = _scene.Source with { ShiftingNodes = [B] };
        AssertObstacle("Docker on b uses userns-remap");
    }

    [Fact]
    public void Checks_that_the_new_nodes_have_the_CPUs_and_disks_of_the_limits()
    {
        TranslatedStack stack = _scene.Translate();
        CgroupLimits limits = new() { Cpus = "0,62-63", DeviceRates = [new(DeviceRateKind.ReadBytes, "/dev/sdz", 1)] };
        ServiceSpec service = stack.Spec.Services[0] with { Resources = new() { Cgroup = limits } };

        ImportPlan plan = _scene.Plan(stack with { Spec = stack.Spec with { Services = [service] } });

        Assert.Contains("has no CPU 63", Assert.Single(plan.Findings.Obstacles), StringComparison.Ordinal);
        Assert.Contains(plan.Record.RequiredPaths, static required => required.Path == "/dev/sdz");
    }

    [Fact]
    public void Refuses_a_successor_on_which_the_service_cannot_run()
    {
        _scene.Constrain("node.role==worker");
        _scene.Map["b"] = "m1";

        AssertObstacle("m1 lacks node.role==worker");
    }

    [Theory]
    [InlineData("x", "m1", "--map: 'x' is none of the nodes of the source: a, b")]
    [InlineData("a", "x", "--map: 'x' is none of the active nodes of the cluster: m1, w1")]
    public void Refuses_to_map_unknown_nodes(string old, string successor, string error)
    {
        _scene.Map[old] = successor;

        Assert.Equal(error, Assert.Throws<CliException>(() => _scene.Plan()).Message);
    }

    [Fact]
    public void Copies_only_the_volume_that_the_running_task_uses()
    {
        UseBothNodes(TaskOn(A, isRunning: false), TaskOn(B));

        ImportPlan plan = _scene.Plan();

        Assert.Equal(B.Id, Assert.Single(plan.Record.Volumes).SourceNodeId);
        Assert.Contains("volume data on a is not copied: no task uses it there", plan.Findings.Differences);
    }

    [Fact]
    public void Does_not_guess_which_volume_of_a_stopped_service_has_the_data()
    {
        UseBothNodes(TaskOn(A, isRunning: false));
        AssertObstacle("volume data is on a and b");

        _scene.Source = _scene.Source with { Nodes = [A, B with { Failure = "b is down" }], Volumes = [VolumeOn(A)] };
        AssertObstacle("b is down");
    }

    [Fact]
    public void Keeps_the_volumes_of_replicas_apart()
    {
        _scene.Service.At("Spec.Mode.Replicated")!["Replicas"] = JsonNode.Parse("2");
        UseBothNodes(TaskOn(A), TaskOn(B, slot: 2));
        Assert.Equal("node.hostname in m1,w1", Assert.Single(_scene.Plan().Services.Single().Placement.Constraints));

        _scene.Map["a"] = "w1";
        _scene.Map["b"] = "w1";
        AssertObstacle("would get the data of several nodes");
    }

    [Fact]
    public void Refuses_a_volume_to_which_another_container_keeps_writing()
    {
        UseBothNodes(TaskOn(B), TaskOn(B) with { Service = "backup" });

        AssertObstacle("also used by backup");
    }

    [Theory]
    [InlineData("w1", "another", "is not from this source")]
    [InlineData("m1", "swarm", "could be mounted instead")]
    public void Refuses_a_volume_name_that_is_taken(string node, string source, string obstacle)
    {
        _scene.AddTargetVolume(node, source);

        AssertObstacle(obstacle);
    }

    [Theory]
    [InlineData("swarm", "network proxy (from an earlier import: kept)")]
    [InlineData(
        "another",
        "obstacle: network proxy already exists in the cluster: remove it there, or rename it at the source"
    )]
    public void Reuses_only_objects_of_the_same_source(string source, string line)
    {
        NetworkSpec proxy = new() { Name = "proxy" };
        _scene.Target = _scene.Target with
        {
            Networks = [proxy with { Labels = Labels.Empty.With(ImportSource.Label, source) }],
        };

        Assert.Contains(line, _scene.Plan(_scene.Translate() with { ExternalNetworks = [proxy] }).Findings.Lines);
    }

    [Fact]
    public void Needs_the_same_machine_or_consent_for_a_bind_mount()
    {
        _scene.Mounts.Add(Json("""{"Type": "bind", "Source": "/srv/db", "Target": "/db"}"""));
        _scene.Mounts.Add(Json("""{"Type": "bind", "Source": "/etc/localtime", "Target": "/etc/localtime"}"""));
        AssertObstacle("--accept-bind /srv/db");
        Assert.NotEmpty(_scene.Plan(acceptedBinds: "/srv/d").Findings.Obstacles);
        Assert.Empty(_scene.Plan(acceptedBinds: "/srv/").Findings.Obstacles);

        ShareMachineWithManager();
        Assert.Empty(_scene.Plan().Findings.Obstacles);
        Assert.Equal("node.hostname in m1", Assert.Single(_scene.Plan().Services.Single().Placement.Constraints));
    }

    [Fact]
    public void Refuses_a_port_in_use_unless_the_old_service_has_it()
    {
        NodeRecord listening = _scene.Target.Nodes[0] with { Description = new NodeDescription { TcpPorts = [5432] } };
        _scene.Target = _scene.Target with { Nodes = [listening] };
        AssertObstacle("port 5432 of service shop_db is in use on m1");

        ShareMachineWithManager();
        Assert.Empty(_scene.Plan().Findings.Obstacles);
    }

    [Theory]
    [InlineData("shop", false)]
    [InlineData("blog", true)]
    public void Names_the_other_users_of_a_network_only_if_they_stay(string other, bool isNamed)
    {
        TranslatedStack stack = _scene.Translate() with
        {
            Notes = [new Remark("network proxy", "it is not connected") { Staying = [other] }],
        };

        Assert.Equal(isNamed, _scene.Plan(stack).Findings.Differences.Contains("network proxy: it is not connected"));
    }

    [Fact]
    public void Groups_stacks_that_are_connected_through_another()
    {
        TranslatedStack[] stacks = [Stack("a", "x"), Stack("b", "y"), Stack("c", "x", "y"), Stack("d", "z")];

        Assert.Equal(
            ["abc", "d"],
            StackGroups.Of(stacks).Select(group => string.Concat(group.Select(stack => stack.Spec.Name)))
        );

        static TranslatedStack Stack(string name, params string[] networks) =>
            new()
            {
                Spec = new StackSpec { Name = name },
                ExternalNetworks = [.. networks.Select(network => new NetworkSpec { Name = network })],
            };
    }

    private void UseBothNodes(params SourceContainer[] containers) =>
        _scene.Source = _scene.Source with { Containers = containers, Volumes = [VolumeOn(A), VolumeOn(B)] };

    private void ShareMachineWithManager()
    {
        SourceNode shared = B with { ClusterNodeId = _scene.Target.Nodes[0].Id.ToString() };
        _scene.Source = _scene.Source with { Nodes = [A, shared], Containers = [TaskOn(shared)] };
    }

    private void AssertObstacle(string text) =>
        Assert.Contains(text, Assert.Single(_scene.Plan().Findings.Obstacles), StringComparison.Ordinal);
}
