using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>
/// The decisions about volumes that move and fail over. The simulation adds agents, disks and faults.
/// </summary>
public sealed class VolumeMoveTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ControlScene _scene = new();
    private readonly Dictionary<NodeId, Func<VolumeStatus, VolumeStatus>> _reports = [];
    private readonly NodeId _a, _b, _c;
    private VolumeSupervisor _leader = new();

    public VolumeMoveTests() => (_a, _b, _c) = (AddNode("a"), AddNode("b"), AddNode("c"));

    private VolumeRecord Volume => _scene.State.Volumes.First();

    [Fact]
    public void A_drained_node_keeps_the_task_until_its_volume_is_copied()
    {
        ServiceId db = AddDatabase("data", "log");
        _reports[_b] = static status => status with { IsDone = false };
        _scene.Drain(_a);
        Run(60);
        Assert.Equal((_a, TaskState.Running), Place(db));
        Assert.Equal("moves from a to b: copying while it is in use", VolumeTexts.Progress(_scene.State, Volume));

        _reports.Clear();
        Run(10);
        Assert.Equal((_b, TaskState.Running), Place(db));
        Assert.Equal([_b, _b], _scene.State.VolumeClaims.Select(static claim => claim.NodeId));
        Run(610);
        Assert.Empty(_scene.State.Volumes);
    }

    [Fact]
    public void A_backup_job_for_one_node_does_not_hold_the_volume_there()
    {
        ServiceId db = AddDatabase("data");
        _scene.AddService("backup", 1, spec => spec with
        {
            Mode = ServiceMode.ReplicatedJob,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
            Labels = Labels.From([new(VolumeSnapshotNames.BackupLabel, "data")]),
            Placement = new() { Constraints = ["node.hostname==a"] },
            Container = spec.Container with { Mounts = _scene.State.GetService(db)!.Spec.Container.Mounts },
        });
        Run(30);
        Assert.Equal(2, _scene.State.VolumeClaims.Count());
        _scene.Drain(_a);
        Run(30);
        Assert.Equal((_b, TaskState.Running), Place(db));
    }

    [Fact]
    public void A_task_goes_on_at_its_drained_node_when_the_target_fails_at_the_end()
    {
        ServiceId db = AddDatabase("data");
        _scene.SetState(_c, NodeState.Down);
        _reports[_b] = static status =>
            status.Duty == VolumeDuty.Arrive ? status with { IsDone = false, Error = "disk full" } : status;
        _scene.Drain(_a);
        for (int i = 0; i < 20
            && !_scene.State.Volumes.Any(static one => one is { Failures: 1, IsClosed: false }); i++) Run(1);
        Assert.Equal((_a, TaskState.Running), Place(db));
        Assert.Equal(
            "has not moved to b: b: disk full; the move will be retried", VolumeTexts.Progress(_scene.State, Volume));
    }

    [Fact]
    public void An_update_waits_for_a_volume_that_takes_longer_than_its_deadline()
    {
        ServiceId db = AddDatabase("data");
        _reports[_c] = static status => status with { IsDone = false };
        _scene.Update(db, static spec => spec with { Placement = new() { Constraints = ["node.hostname==c"] } });
        Run(900);
        Assert.True(_scene.State.GetService(db)!.Update!.IsGoingOn);
        _reports.Clear();
        Run(20);
        Assert.Equal((_c, TaskState.Running), Place(db));
        Assert.Equal(UpdateState.Completed, _scene.State.GetService(db)!.Update!.State);
    }

    [Fact]
    public void A_service_waits_and_says_why_when_no_node_can_take_its_volume()
    {
        ServiceId db = AddDatabase("data");
        _scene.SetNode(_b, static node => node with { Description = node.Description with { Inventory = NodeInventory.OfNames("data") } });
        _scene.SetNode(_c, static node => node with { Description = node.Description with { CopiesVolumes = false } });
        Assert.Equal(
            "volume data cannot move: b has another volume named data",
            _scene.Refuses(tx => VolumeCommands.Move(tx, "data", default, _b)).Message);
        _scene.Drain(_a);
        Run(15);
        Assert.EndsWith(
            "volume data cannot leave a: b has another volume named data; the agent of c is too old to copy volumes",
            Assert.Single(_scene.CurrentOf(db)).Status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_volume_of_a_stopped_service_leaves_a_drained_node()
    {
        _scene.Scale(AddDatabase("data"), 0);
        Run(1);
        _scene.Drain(_a);
        Run(10);
        Assert.Equal(_b, Assert.Single(_scene.State.VolumeClaims).NodeId);
    }

    [Fact]
    public void A_rebalance_takes_a_volume_along()
    {
        foreach (NodeId other in (NodeId[])[_b, _c]) _scene.SetState(other, NodeState.Down);
        ServiceId db = AddDatabase("part-{{.Task.Slot}}");
        _scene.Scale(db, 2);
        Run(30);
        _scene.SetState(_b, NodeState.Ready);
        _scene.Do(static tx => RebalanceCommands.Begin(tx, null));
        Run(10);
        Assert.Equal([_a, _b], _scene.CurrentOf(db).Select(static task => task.NodeId).Order());
        Assert.Equal([_a, _b], _scene.State.VolumeClaims.Select(static claim => claim.NodeId).Order());
    }

    [Fact]
    public void Periodic_copies_write_nothing_to_the_log()
    {
        AddCopied(2);
        ulong version = _scene.State.Version;
        Run(300);
        Assert.Equal(version, _scene.State.Version);
        Assert.Equal(
            "wants 2 copies, every 1m0s: written on a; b has a copy that is 1s old",
            VolumeTexts.Copies(_scene.State, _leader.HealthOf(_scene.State, Volume, _scene.Now)));
    }

    [Fact]
    public void A_task_whose_constraints_exclude_the_replica_points_to_it_before_offering_to_give_up_data()
    {
        ServiceId db = AddCopied(2);
        _scene.Update(db, static spec => spec with { Placement = new() { Constraints = ["node.hostname==a"] } });
        _scene.SetState(_a, NodeState.Down);
        Run(120);
        Assert.Matches(
            "'cluster explain db' shows what keeps it from the replica's node, .*--release-volumes.*cannot fail over from a",
            Assert.Single(_scene.CurrentOf(db)).Status.Error);
    }

    [Fact]
    public void A_failover_waits_for_the_lease_also_with_a_new_leader_and_takes_the_newest_copy()
    {
        ServiceId db = AddCopied(3);
        _scene.SetState(_a, NodeState.Down);
        (VolumeCopy older, VolumeCopy newer) =
            (new(new(1, 7), _scene.Now + (-9 * Second)), new(new(1, 8), _scene.Now + (-4 * Second)));
        (_reports[_b], _reports[_c]) = (status => status with { Copy = older }, status => status with { Copy = newer });
        Run(40);
        Assert.Contains("fails over once a is guaranteed to have stopped", Assert.Single(_scene.CurrentOf(db)).Status.Error,
            StringComparison.Ordinal);
        _leader = new();
        Run(41);
        Assert.Equal(_a, Volume.NodeId);
        Run(5);
        Assert.Equal((Volume.NodeId, TaskState.Running), Place(db));
        Assert.Equal(("a", newer.TakenAt), (Volume.Loss!.NodeName, Volume.Loss.From));

        _scene.SetState(_a, NodeState.Ready);
        Run(2);
        Assert.EndsWith($"a keeps it in the snapshot {Volume.Loss.Snapshot}", VolumeTexts.Of(Volume.Loss),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RestartCondition.Any)]
    [InlineData(RestartCondition.None)]
    public void A_restore_restarts_the_tasks_of_its_volume_in_place(RestartCondition condition)
    {
        ServiceId db = AddDatabase("data");
        _scene.Update(db, spec => spec with { Restart = spec.Restart with { Condition = condition } });
        Run(30);
        TaskId before = Assert.Single(_scene.CurrentOf(db)).Id;
        Assert.Empty(_scene.Do(tx => VolumeRestoreCommands.RestartTasks(tx, "other", _a, _scene.Ids)));
        Assert.Equal(["db"], _scene.Do(tx => VolumeRestoreCommands.RestartTasks(tx, "data", _a, _scene.Ids)));
        Run(3);
        Assert.Equal(TaskState.Shutdown, _scene.Task(before).Status.State);
        Assert.Equal((_a, TaskState.Running), Place(db));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_failover_never_returns_to_the_files_from_before_a_restore(bool isReplicated)
    {
        AddCopied(2);
        VolumeCopy old = Volume.Holders[0].Copy!;
        if (!isReplicated) _reports[_b] = status => status with { Copy = old };
        _scene.Do(tx => VolumeRestoreCommands.NoteRestore(tx, "data", _a));
        Run(2);
        _scene.SetState(_c, NodeState.Down);
        _scene.SetState(_a, NodeState.Down);
        Run(60);
        Assert.Equal(isReplicated ? _b : _a, Volume.NodeId);
        Assert.Equal(isReplicated ? VolumeEvent.Failover : VolumeEvent.Blocked, Volume.Event!.Action);
    }

    [Fact]
    public void A_lost_copy_is_made_again_elsewhere()
    {
        AddCopied(2);
        _scene.SetState(_b, NodeState.Down);
        Run(70);
        _scene.SetState(_b, NodeState.Ready);
        Run(3);
        Assert.Equal(_c, Assert.Single(Volume.Holders).NodeId);
    }

    [Fact]
    public void A_volume_is_removed_from_all_nodes_once_no_task_uses_it()
    {
        ServiceId db = AddCopied(2);
        Assert.Equal(
            "volume data is in use by service db: remove the service first",
            _scene.Refuses(static tx => VolumeCommands.Remove(tx, "data", default)).Message);
        _scene.Scale(db, 0);
        Run(1);
        _scene.Do(static tx => VolumeCommands.Remove(tx, "data", default));
        Run(2);
        Assert.Empty(_scene.State.Volumes);
        Assert.Empty(_scene.State.VolumeClaims);
    }

    [Fact]
    public void The_default_of_the_cluster_gives_copies_unless_the_volume_says_otherwise()
    {
        AddDatabase("data");
        _scene.Change(static tx => tx.Put(tx.Cluster! with { Spec = new() { VolumeCopies = new(3, default) } }));
        Run(2);
        Assert.Equal(2, Volume.Holders.Count);
        _scene.Do(static tx => VolumeCommands.Update(tx, "data", default, 1, null));
        Run(700);
        Assert.Empty(Volume.Holders);
    }

    [Fact]
    public void The_first_feature_level_refuses_copies()
    {
        ControlScene old = new(featureLevel: FeatureLevels.First);
        Assert.Equal(
            VolumeCommands.TooOld, old.Refuses(static tx => VolumeCommands.Update(tx, "data", default, 2, null)));
        Mount mount = new() { Type = MountType.Volume, Source = "data", Target = "/d",
            VolumeLabels = Labels.Empty.With(CopyPolicy.CopiesLabel, "2") };
        ServiceSpec spec = new() { Name = "db", Container = new() { Image = "db:1", Mounts = [mount] } };
        Assert.Contains("volumes with copies", old.Refuses(tx => ServiceCommands.Create(tx, spec, old.Ids)).Message,
            StringComparison.Ordinal);
    }

    private NodeId AddNode(string name)
    {
        NodeId id = _scene.AddNode(name);
        _scene.SetNode(id, static node => node with { Description = node.Description with { CopiesVolumes = true } });
        return id;
    }

    private ServiceId AddDatabase(params string[] volumes)
    {
        ValueList<Mount> mounts = [.. volumes.Select(
            static (name, i) => new Mount { Type = MountType.Volume, Source = name, Target = $"/v{i}" })];
        ServiceId db =
            _scene.AddService("db", 1, spec => spec with { Container = spec.Container with { Mounts = mounts } });
        Run(30);
        Assert.Equal((_a, TaskState.Running), Place(db));
        return db;
    }

    private ServiceId AddCopied(int copies)
    {
        ServiceId db = AddDatabase("data");
        _scene.Do(tx => VolumeCommands.Update(tx, "data", default, copies, null));
        Run(3);
        return db;
    }

    private (NodeId, TaskState) Place(ServiceId service) =>
        Assert.Single(_scene.CurrentOf(service)) is var task ? (task.NodeId, task.Status.State) : default;

    /// <summary>Each second, every node that is up reports that it has done its duties.</summary>
    private void Run(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            _scene.AgentsObey();
            foreach (NodeRecord node in _scene.State.Nodes.Where(static node => node.Status.State == NodeState.Ready))
            {
                VolumeStatus[] statuses =
                [
                    .. _scene.State.Volumes.Select(volume => VolumeDuties.Of(volume, node.Id))
                        .OfType<VolumeAssignment>()
                        .Select(duty => new VolumeStatus(duty.Id, duty.Epoch, duty.Duty)
                        {
                            IsDone = true,
                            HasLease = duty.IsLeased,
                            Copy = new(new(duty.Epoch, _scene.Now.Ticks), _scene.Now),
                        })
                        .Select(_reports.GetValueOrDefault(node.Id, static status => status)),
                ];
                _scene.Do(tx => _leader.Take(tx, node.Id, statuses));
            }

            _scene.AgentsObey();
            _scene.Advance(Second);
        }
    }
}
