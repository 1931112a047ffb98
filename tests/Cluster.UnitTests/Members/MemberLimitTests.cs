using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Control.Members;
using Cluster.Control.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Members;

public sealed class MemberLimitTests
{
    private readonly MemberScene _scene = new(nodes: 5);

    private ControlScene Control => _scene.Control;

    [Fact]
    public void An_update_waits_for_a_member_that_is_down_and_goes_on_when_it_is_back()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        NodeId lost = _scene.Task(db, 3).NodeId;
        Control.SetState(lost, NodeState.Down);
        _scene.Run(5);
        Control.UpdateImage(db, "lab/web:2");
        _scene.Run(900);

        Assert.Empty(_scene.Stopped);
        Assert.Equal(UpdateState.Updating, _scene.Service(db).Update!.State);
        Assert.Equal(
            "the update of db.1 waits for db.3 to be ready: at most 1 of 3 members may be unavailable; "
                + "'cluster service update --detach --max-unavailable 2 db' overrides this",
            _scene.HoldOf(db)
        );

        Control.SetState(lost, NodeState.Ready);
        _scene.Run(60);
        Assert.Equal(UpdateState.Completed, _scene.Service(db).Update!.State);
        Assert.Equal(2, _scene.FewestReady);
        Assert.Empty(_scene.HoldOf(db));
    }

    [Fact]
    public void The_override_lets_the_same_update_go_on()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        Control.SetState(_scene.Task(db, 3).NodeId, NodeState.Down);
        _scene.Run(5);
        int revision = Control.UpdateImage(db, "lab/web:2").Revision.Number;
        _scene.Run(30);

        Control.Update(db, static spec => spec with { Members = new() { MaxUnavailable = 2 } });
        _scene.Run(60);

        Assert.Equal(["db.1", "db.2"], _scene.Stopped);
        Assert.Equal(1, _scene.FewestReady);
        Assert.Equal(revision, _scene.Service(db).Revision.Number);
    }

    [Fact]
    public void An_update_that_repairs_the_broken_member_begins_with_it()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        TaskId broken = _scene.Task(db, 2).Id;
        _scene.IsBroken = task => task.Id == broken;
        _scene.Run(5);

        Control.UpdateImage(db, "lab/web:2");
        _scene.Run(60);

        Assert.Equal(["db.2", "db.1", "db.3"], _scene.Stopped);
        Assert.Equal(2, _scene.FewestReady);
    }

    [Fact]
    public void Members_that_are_not_ready_during_a_failover_are_not_replaced()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        Control.SetState(_scene.Task(db, 3).NodeId, NodeState.Down);
        _scene.Run(5);
        Control.UpdateImage(db, "lab/web:2");
        _scene.Run(60);

        _scene.IsBroken = static _ => true;
        _scene.Run(20);
        _scene.IsBroken = static _ => false;
        _scene.Run(60);

        Assert.Empty(_scene.Stopped);
    }

    [Theory]
    [InlineData(5, "db.1")]
    [InlineData(900, "db.1 db.2")]
    public void A_member_gets_time_to_follow_the_one_that_the_update_has_repaired(int secondsToFollow, string stopped)
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        TaskId[] broken = [_scene.Task(db, 1).Id, _scene.Task(db, 2).Id];
        Control.SetState(_scene.Task(db, 3).NodeId, NodeState.Down);
        _scene.IsBroken = task => broken.Contains(task.Id);
        _scene.Run(60);

        Control.UpdateImage(db, "lab/web:2");
        _scene.Run(15 + secondsToFollow);
        _scene.IsBroken = static _ => false;
        _scene.Run(60);

        Assert.Equal(stopped, string.Join(' ', _scene.Stopped));
    }

    [Fact]
    public void A_member_that_fails_while_the_replacement_is_prepared_stops_the_update()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        Control.UpdateImage(db, "lab/web:2");
        Control.Settle();
        Assert.Equal(4, Control.CurrentOf(db).Count);

        Control.SetState(_scene.Task(db, 3).NodeId, NodeState.Down);
        _scene.Run(900);

        Assert.Empty(_scene.Stopped);
        Assert.Equal(UpdateState.Updating, _scene.Service(db).Update!.State);
    }

    [Fact]
    public void An_update_that_loses_the_node_of_its_current_step_names_it_and_stops_no_other_member()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        NodeId lost = _scene.Task(db, 1).NodeId;
        Control.UpdateImage(db, "lab/web:2");
        Control.Settle();

        Control.SetState(lost, NodeState.Down);
        _scene.Run(60);
        Assert.Contains("w1 is down", _scene.Task(db, 1).Status.Error, StringComparison.Ordinal);
        _scene.Run(900);

        Assert.Empty(_scene.Stopped);
        Assert.Equal(UpdateState.Paused, _scene.Service(db).Update!.State);
        Assert.Contains("w1 is down", _scene.Service(db).Update!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, 0, 3)]
    [InlineData(0, 0, 0)]
    [InlineData(3, 1, 4)]
    public void An_explicit_parallelism_wins_over_the_default_limit_only(int parallelism, int limit, int fewestReady)
    {
        ServiceId db = _scene.Start("db", 5, spec => MemberScene.WithData(spec) with { Update = new()
                {
                    Parallelism = parallelism,
                }, Members = new() { MaxUnavailable = limit } });

        Control.UpdateImage(db, "lab/web:2");
        _scene.Run(90);

        Assert.Equal((UpdateState.Completed, fewestReady), (_scene.Service(db).Update!.State, _scene.FewestReady));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Simultaneous_drains_move_one_member_at_a_time_to_free_nodes(bool hasData)
    {
        ServiceId db = _scene.Start("db", 3, hasData ? MemberScene.WithData : MemberScene.WithHostNames);
        NodeId[] drained = [_scene.Task(db, 1).NodeId, _scene.Task(db, 2).NodeId];

        Array.ForEach(drained, Control.Drain);
        _scene.Run(4);
        Assert.Contains("waits for db.", _scene.HoldOf(db), StringComparison.Ordinal);
        _scene.Run(60);

        Assert.Equal(2, _scene.FewestReady);
        Assert.Equal(
            3,
            Control
                .CurrentOf(db)
                .Where(static task => task.IsReady)
                .Select(static task => task.NodeId)
                .Except(drained)
                .Count()
        );
    }

    [Fact]
    public void A_volume_move_waits_without_a_time_limit_and_says_why()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        _scene.IsBroken = static task => task.Slot == 3;
        NodeId target = Control.State.FindNodeByName("w5")!.Id;
        _scene.Run(2);

        Control.Do(tx => VolumeCommands.Move(tx, "db-1", default, target));
        _scene.Run(600);
        Assert.Contains(
            "the move of db.1 waits for db.3",
            VolumeTexts.Progress(Control.State, Control.State.Volumes.Single()),
            StringComparison.Ordinal
        );

        _scene.IsBroken = static _ => false;
        _scene.Run(30);
        Assert.Equal((target, 2), (_scene.Task(db, 1).NodeId, _scene.FewestReady));
    }

    [Fact]
    public void A_replacement_that_needs_the_place_of_its_predecessor_says_only_that()
    {
        ServiceId db = _scene.Start("db", 3, static spec =>
            MemberScene.WithData(spec) with
            {
                Placement = new() { MaxReplicasPerNode = 1 },
            }
        );

        Control.UpdateImage(db, "lab/web:2");
        Control.Settle();
        Assert.Equal(
            "waits for the previous task to stop",
            string.Concat(Control.CurrentOf(db).Select(static task => task.Status.Error))
        );

        _scene.Run(60);
        Assert.Equal((UpdateState.Completed, 2), (_scene.Service(db).Update!.State, _scene.FewestReady));
    }

    [Fact]
    public void A_planned_restart_for_a_volume_is_refused_while_another_member_is_unavailable()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        NodeId node = _scene.Task(db, 1).NodeId;
        _scene.IsBroken = static task => task.Slot == 3;
        _scene.Run(2);

        Assert.Contains("waits for db.3", Restart(isPlanned: true), StringComparison.Ordinal);
        Assert.Empty(_scene.Stopped);
        Assert.Null(Restart(isPlanned: false));
        Assert.Equal(["db.1"], _scene.Stopped);

        string? Restart(bool isPlanned)
        {
            string? error = null;
            Control.Change(tx =>
                error = VolumeRestoreCommands.RestartTasks(tx, "db-1", node, Control.Ids, isPlanned).Error?.Message
            );
            _scene.Run(2);
            return error;
        }
    }

    [Fact]
    public void The_only_node_can_be_drained()
    {
        MemberScene scene = new(nodes: 1);
        ServiceId db = scene.Start("db", 3, MemberScene.WithData);

        scene.Control.Drain(scene.Task(db, 1).NodeId);
        scene.Run(10);

        Assert.Equal(3, scene.Stopped.Count);
    }

    [Fact]
    public void A_group_is_spread_and_updated_one_service_at_a_time_with_its_primary_last()
    {
        _scene.Start("ballast", 4, static spec => spec);
        ServiceId[] services = [.. Enumerable.Range(1, 3).Select(number => _scene.Start($"pg{number}", 1, InGroup))];
        _scene.IsPrimary = task => task.ServiceId == services[0];
        _scene.Run(2);
        Assert.Equal(3, services.Select(service => _scene.Task(service, 1).NodeId).Distinct().Count());

        Array.ForEach(services, service => Control.UpdateImage(service, "lab/web:2"));
        _scene.Run(60);

        Assert.Equal(["pg2.1", "pg3.1", "pg1.1"], _scene.Stopped);
        Assert.Equal(4 + 2, _scene.FewestReady);
    }

    [Fact]
    public void An_update_of_a_group_succeeds_only_if_one_of_its_services_has_a_primary()
    {
        ServiceId[] services = [.. Enumerable.Range(1, 3).Select(number => _scene.Start($"pg{number}", 1, InGroup))];
        _scene.IsPrimary = task => task.ServiceId == services[0];
        Control.UpdateImage(services[1], "lab/web:2");
        _scene.Run(60);
        Assert.Equal(UpdateState.Completed, _scene.Service(services[1]).Update!.State);
        Assert.All(services, service => Assert.True(Control.State.HealthOf(_scene.Service(service)).IsUp));

        _scene.IsPrimary = static _ => false;
        Control.UpdateImage(services[1], "lab/web:3");
        _scene.Run(660);

        Assert.Equal("paused: no task passes the primary check", _scene.Service(services[1]).Update!.Message);
        Assert.All(services, service => Assert.False(Control.State.HealthOf(_scene.Service(service)).IsUp));
    }

    [Fact]
    public void A_rebalance_separates_the_members_of_a_group_one_at_a_time()
    {
        NodeId[] others = [.. Control.State.Nodes.Skip(1).Select(static node => node.Id)];
        Array.ForEach(others, Control.Drain);
        ServiceId[] services =
        [
            .. Enumerable
                .Range(1, 3)
                .Select(number =>
                    _scene.Start($"e{number}", 1, static spec =>
                        MemberScene.WithHostNames(spec) with
                        {
                            Members = new() { Group = "etcd" },
                        }
                    )
                ),
        ];
        Array.ForEach(others, _scene.Activate);

        Control.Do(static tx => RebalanceCommands.Begin(tx, null));
        _scene.Run(60);

        Assert.Equal(3, services.Select(service => _scene.Task(service, 1).NodeId).Distinct().Count());
        Assert.Equal(2, _scene.FewestReady);
    }

    [Fact]
    public void A_restart_waits_for_members_on_other_nodes_but_not_for_its_own()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        Assert.Null(On(db, 1).FindRestartObstacle(keepsTasks: false));

        _scene.IsBroken = static task => task.Slot == 3;
        _scene.Run(2);

        Assert.StartsWith(
            "the restart of w1 waits for db.3",
            On(db, 1).FindRestartObstacle(keepsTasks: true),
            StringComparison.Ordinal
        );
        Assert.Null(On(db, 3).FindRestartObstacle(keepsTasks: false));
    }

    [Fact]
    public void Two_members_on_one_node_need_a_drain_before_a_reboot_and_the_drain_warns()
    {
        ServiceId db = _scene.Start("db", 6, MemberScene.WithData);
        int shared = Control
            .CurrentOf(db)
            .GroupBy(static task => task.NodeId)
            .Single(static node => node.Count() == 2)
            .First()
            .Slot;

        Assert.Null(On(db, shared).FindRestartObstacle(keepsTasks: true));
        Assert.Contains(
            "unless it is drained first",
            On(db, shared).FindRestartObstacle(keepsTasks: false),
            StringComparison.Ordinal
        );
        Assert.Contains("will share a node", Assert.Single(On(db, shared).DescribeDrain()), StringComparison.Ordinal);
    }

    private static ServiceSpec InGroup(ServiceSpec spec) =>
        MemberScene.WithPrimaryCheck(spec) with
        {
            Members = new() { Group = "pg" },
        };

    private NodeMembers On(ServiceId service, int slot) =>
        new(Control.State, Control.State.GetNode(_scene.Task(service, slot).NodeId)!);
}
