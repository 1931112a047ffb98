using Cluster.Control;
using Cluster.Model;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Members;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Agent;
using Cluster.Testing.Control;
using Cluster.UnitTests.Agent;
using Xunit;

namespace Cluster.UnitTests.Members;

public sealed class PrimaryTests
{
    private readonly MemberScene _scene = new() { IsPrimary = static task => task.Slot == 1 };
    private readonly ServiceId _db;

    public PrimaryTests() => _db = _scene.Start("db", 3, MemberScene.WithPrimaryCheck);

    private ControlScene Control => _scene.Control;

    [Fact]
    public void Only_the_primary_takes_connections_and_all_members_can_be_found()
    {
        TaskEndpoint[] endpoints = [.. Control.CurrentOf(_db).Select(_scene.EndpointOf)];

        Assert.Equal([true, false, false], endpoints.Select(static one => one.TakesConnections));
        Assert.Equal([false, true, true], endpoints.Select(static one => one.IsOpening));
        Assert.Equal(
            [MemberRole.Primary, MemberRole.Standby, MemberRole.Standby],
            endpoints.Select(static one => one.Role)
        );
    }

    [Fact]
    public void The_primary_of_a_silent_node_counts_until_another_task_passes()
    {
        TaskRecord silent = _scene.Task(_db, 1);
        Control.SetState(silent.NodeId, NodeState.Down);
        _scene.Run(5);
        Assert.Equal(EndpointAbsence.ServesIfReachable, _scene.EndpointOf(silent).Absence);

        _scene.IsPrimary = static task => task.Slot == 2;
        _scene.Run(1);

        Assert.Equal(
            (MemberRole.Standby, EndpointAbsence.None),
            (_scene.EndpointOf(silent).Role, _scene.EndpointOf(silent).Absence)
        );
    }

    [Fact]
    public void An_update_replaces_the_primary_last_also_after_a_switchover()
    {
        Control.UpdateImage(_db, "lab/web:2");
        _scene.Run(3);
        _scene.IsPrimary = static task => task.Slot == 3;
        _scene.Run(60);

        Assert.Equal(["db.2", "db.1", "db.3"], _scene.Stopped);
        Assert.Equal(UpdateState.Completed, _scene.Service(_db).Update!.State);
    }

    [Fact]
    public void An_update_after_which_no_task_is_the_primary_fails()
    {
        TemplateId good = _scene.Service(_db).Template;
        _scene.IsPrimary = task => task.Slot == 1 && task.Template == good;

        Control.UpdateImage(_db, "lab/web:2");
        _scene.Run(60);
        Assert.Equal(HealthState.Down, Control.State.HealthOf(_scene.Service(_db)).State);
        Assert.Equal(UpdateState.Updating, _scene.Service(_db).Update!.State);

        _scene.Run(600);
        Assert.Equal("paused: no task passes the primary check", _scene.Service(_db).Update!.Message);
    }

    [Fact]
    public void The_agent_reports_each_change_and_keeps_the_result_across_its_restart()
    {
        AgentScenario scenario = new() { Manager = { FeatureLevel = FeatureLevels.Fourth } };
        scenario.Agent.Start();
        scenario.Manager.Connect();
        scenario.Run(1);
        HealthCheck check = new() { Test = ["HTTP", "8008/primary"] };
        scenario.Manager.Assign(new AssignmentBuilder(1).With(spec => spec with { PrimaryCheck = check }).Build());
        scenario.Run(60);
        Assert.Equal((true, false), (scenario.Status(1).IsReady, scenario.Status(1).IsPrimary));

        SimulatedContainer container = scenario.Machine.Containers[AssignmentBuilder.Id(1)];
        container.IsPrimary = true;
        scenario.Run(2);
        scenario.RestartAgent();
        for (int step = 0; step < 50; step++)
        {
            Assert.True(scenario.Status(1).IsPrimary);
            scenario.Run(0.1);
        }

        container.IsPrimary = false;
        scenario.Run(2);
        Assert.Equal((true, false), (scenario.Status(1).IsReady, scenario.Status(1).IsPrimary));
    }
}
