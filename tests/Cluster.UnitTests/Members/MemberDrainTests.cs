using Cluster.Control;
using Cluster.Control.Dispatcher;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Members;

public sealed class MemberDrainTests
{
    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(5);

    private readonly MemberScene _scene = new(nodes: 5);
    private readonly NodeSupervisor _supervisor;
    private readonly ServiceId _db;
    private readonly TaskRecord _drained;

    public MemberDrainTests()
    {
        _db = _scene.Start("db", 3, MemberScene.WithHostNames);
        _drained = _scene.Task(_db, 1);
        _supervisor = new((_, change) => Control.Change(change), static _ => { });
        _supervisor.LeadershipChanged(leads: true, Control.State, Control.Now);
    }

    private ControlScene Control => _scene.Control;

    private IEnumerable<TaskRecord> Pulls => Control.TasksOf(_db).Where(static task => task.IsPrePull());

    [Fact]
    public void A_member_runs_until_its_next_node_has_the_image()
    {
        _scene.IsPulling = static _ => true;
        Control.Drain(_drained.NodeId);
        _scene.Run(60);
        Assert.Empty(_scene.Stopped);
        NodeId next = Assert.Single(Pulls).NodeId;

        // The ranking would now prefer another node.
        _scene.Start("ballast", 1, spec => spec with { Placement = new() { Constraints = [$"node.id=={next}"] } });
        _scene.IsPulling = static _ => false;
        _scene.Run(20);

        Assert.Equal(["db.1"], _scene.Stopped);
        Assert.Equal((next, true), (_scene.Task(_db, 1).NodeId, _scene.Task(_db, 1).IsReady));
        Assert.Empty(Pulls);
    }

    [Fact]
    public void A_pull_that_does_not_end_delays_a_drain_only_until_its_deadline()
    {
        _scene.IsPulling = static task => task.IsPrePull();
        Control.Drain(_drained.NodeId);
        _scene.Run(660);

        Assert.Equal(["db.1"], _scene.Stopped);
        Assert.True(_scene.Task(_db, 1).IsReady);
        Assert.Empty(Pulls);
    }

    [Fact]
    public void A_drain_that_is_withdrawn_ends_its_pull()
    {
        _scene.IsPulling = static _ => true;
        Control.Drain(_drained.NodeId);
        _scene.Run(5);
        _scene.Activate(_drained.NodeId);
        _scene.Run(5);

        Assert.Empty(_scene.Stopped);
        Assert.Empty(Pulls);
    }

    [Fact]
    public void A_drain_waits_for_a_member_whose_node_has_missed_a_heartbeat()
    {
        NodeId silent = _scene.Task(_db, 2).NodeId;
        RunWithHeartbeats(2, except: default);
        RunWithHeartbeats(9, except: silent);
        Control.Drain(_drained.NodeId);
        RunWithHeartbeats(3, except: silent);

        // A new leader has not heard the node either.
        _supervisor.LeadershipChanged(leads: true, Control.State, Control.Now);
        RunWithHeartbeats(5, except: silent);
        Assert.Equal(NodeState.Ready, Control.State.GetNode(silent)!.Status.State);
        Assert.Empty(_scene.Stopped);
        Assert.Contains("waits for db.2", _scene.HoldOf(_db), StringComparison.Ordinal);

        RunWithHeartbeats(10, except: default);
        Assert.Equal(["db.1"], _scene.Stopped);
    }

    [Fact]
    public void A_late_node_without_members_causes_no_write()
    {
        NodeRecord idle = Control.State.Nodes.First(node => !Control.State.TasksOfNode(node.Id).Any());

        RunWithHeartbeats(12, except: idle.Id);

        Assert.Same(idle, Control.State.GetNode(idle.Id));
    }

    private void RunWithHeartbeats(int seconds, NodeId except)
    {
        for (int second = 0; second < seconds; second++)
        {
            IEnumerable<SessionReport> reports =
                from node in Control.State.Nodes
                where node.Id != except
                select new SessionReport(node.Id, 1, HeartbeatPeriod, default, null);
            _supervisor.Take([.. reports], Control.State, Control.Now);
            _supervisor.Tick(Control.State, Control.Now);
            _scene.Run(1);
        }
    }
}
