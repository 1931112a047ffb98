using Cluster.Control.Scheduler;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Volumes;
using Xunit;

namespace Cluster.UnitTests.Problems;

/// <summary>What users are told when a change of a node takes the last place of a service. n1 is the only worker.</summary>
public sealed class MisplacedTaskTests
{
    private const string Advice =
        "run 'cluster node demote n1', or 'cluster service update --constraint-rm \"node.role==worker\" db'";

    private readonly ProblemScene _scene = new();

    public MisplacedTaskTests()
    {
        SetRole(_scene.Nodes[1], NodeRole.Manager);
        SetRole(_scene.Nodes[2], NodeRole.Manager);
    }

    private ControlScene Control => _scene.Control;

    private NodeId First => _scene.Nodes[0];

    [Fact]
    public void Promoting_the_last_worker_warns()
    {
        AddDatabase("node.role==worker");
        Control.AddService("web", 3);
        Assert.Equal(
            [
                "service db can start no new task: n1 no longer meets node.role==worker, "
                    + $"and no other available node meets its constraints; {Advice}",
            ],
            Forecast(First, static spec => spec with { Role = NodeRole.Manager })
        );
        Assert.Empty(Forecast(First, static spec => spec with { Labels = spec.Labels.With("disk", "ssd") }));
    }

    [Fact]
    public void Demotion_warns_only_for_the_last_manager_even_before_certificates_are_renewed()
    {
        AddDatabase("node.role==manager");
        Assert.Empty(Forecast(_scene.Nodes[1], Demote));

        Control.SetNode(_scene.Nodes[1], static node => node with { Spec = Demote(node.Spec) });
        string warning = Assert.Single(Forecast(_scene.Nodes[2], Demote));
        Assert.Contains("run 'cluster node promote n3', or", warning, StringComparison.Ordinal);

        static NodeSpec Demote(NodeSpec spec) => spec with { Role = NodeRole.Worker };
    }

    [Fact]
    public void Removing_the_last_label_warns()
    {
        Control.SetNode(First, static node =>
            node with
            {
                Spec = node.Spec with { Labels = Labels.Empty.With("disk", "ssd") },
            }
        );
        AddDatabase("node.labels.disk==ssd");
        string warning = Assert.Single(Forecast(First, static spec => spec with { Labels = Labels.Empty }));
        Assert.Contains("run 'cluster node update --label-add disk=ssd n1', or", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void The_status_reports_the_task_until_the_node_is_demoted()
    {
        AddDatabase("node.role==worker");
        SetRole(First, NodeRole.Manager);
        _scene.Run(90);
        _scene.AssertAlerts("+misplaced-task db");
        ProblemRecord problem = _scene.Single(ProblemKinds.MisplacedTask);
        Assert.Equal("service db runs on a node that its constraints exclude", problem.Summary);
        Assert.EndsWith(Advice, problem.Reason, StringComparison.Ordinal);

        SetRole(First, NodeRole.Worker);
        _scene.Run(60);
        _scene.AssertAlerts("-misplaced-task db");
    }

    [Fact]
    public void The_status_reports_a_task_whose_data_cannot_follow_it_to_another_worker()
    {
        AddDatabase("node.role==worker");
        SetRole(_scene.Nodes[1], NodeRole.Worker);
        SetRole(First, NodeRole.Manager);
        _scene.Run(90);
        _scene.AssertAlerts("+misplaced-task db");
    }

    [Fact]
    public void A_task_that_moves_is_no_problem()
    {
        Control.AddService("web", 1, static spec =>
            spec with
            {
                Placement = new() { Constraints = ["node.role==worker"] },
            }
        );
        _scene.Run(5);
        SetRole(_scene.Nodes[1], NodeRole.Worker);
        SetRole(First, NodeRole.Manager);
        _scene.Run(90);
        _scene.AssertAlerts();
    }

    [Fact]
    public void The_problem_is_not_stored_at_a_released_level()
    {
        ProblemScene scene = new(FeatureLevels.Third);
        scene.Control.AddService("web", 1, static spec => ProblemScene.On(spec, "n1"));
        scene.Run(5);
        scene.Control.SetNode(scene.Nodes[0], static node => node with { Spec = node.Spec with { Name = "other" } });
        scene.Run(90);
        scene.AssertAlerts();
    }

    [Fact]
    public void Releasing_the_data_is_offered_last_and_only_if_another_node_meets_the_constraints()
    {
        ServiceId db = AddDatabase("node.role==worker");
        SetRole(First, NodeRole.Manager);
        Restart(db);
        const string Error =
            $"no suitable node (its data in volume data is on n1, which does not meet node.role==worker); {Advice}";
        Assert.Equal(Error, Assert.Single(Control.CurrentOf(db)).Status.Error);
        Assert.DoesNotContain(
            PlacementReport.Of(Control.State, Control.State.GetService(db)!).SelectMany(static fit => fit.Reasons),
            static reason => reason.Remedy.Contains("--release-volumes", StringComparison.Ordinal)
        );

        SetRole(_scene.Nodes[1], NodeRole.Worker);
        Restart(db);
        Assert.Equal(
            $"{Error}; otherwise, 'cluster service update --release-volumes db' starts it elsewhere without that data",
            Assert.Single(Control.CurrentOf(db)).Status.Error
        );
    }

    private ServiceId AddDatabase(string constraint)
    {
        ServiceId db = Control.AddService("db", 1, spec =>
            VolumeScene.WithVolumes(spec, "data") with
            {
                Placement = new() { Constraints = [constraint] },
            }
        );
        _scene.Run(5);
        return db;
    }

    private void Restart(ServiceId service)
    {
        Control.Scale(service, 0);
        _scene.Run(5);
        Control.Scale(service, 1);
        _scene.Run(5);
    }

    private IReadOnlyList<string> Forecast(NodeId id, Func<NodeSpec, NodeSpec> change)
    {
        NodeRecord node = Control.State.GetNode(id)!;
        return PlacementForecast.OfNodeChange(Control.State, node with { Spec = change(node.Spec) });
    }

    private void SetRole(NodeId id, NodeRole role) =>
        Control.SetNode(id, node =>
            node with
            {
                Spec = node.Spec with { Role = role },
                Certificate = node.Certificate with { Role = role },
            }
        );
}
