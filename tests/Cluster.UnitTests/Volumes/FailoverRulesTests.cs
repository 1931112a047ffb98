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

/// <summary>When the leader fails a volume over from node a to node b, and what it says about the loss.</summary>
public sealed class FailoverRulesTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private ControlScene _scene = null!;
    private VolumeSupervisor _leader = null!;
    private NodeId _a;
    private NodeId _b;
    private VolumeAdvice? _advice;
    private bool _isAgentReleased;
    private CopyStamp _finalSnapshot;
    private PromiseStatus? _promises;

    /// <summary>The replica stays at this snapshot. Null keeps it up to date.</summary>
    private VolumeCopy? _replica;

    private VolumeRecord Volume => Assert.Single(_scene.State.Volumes);

    private VolumeCopy FreshCopy => new(new(Volume.Epoch, _scene.Now.Ticks), _scene.Now);

    [Fact]
    public void A_short_timeout_applies_under_a_new_leader_too()
    {
        Start();
        SetTimeout(15);
        Run(30);
        Assert.Equal(15 * Second, _advice!.LeaseTerms.FailOverAfter);
        ElectLeader();
        Assert.Equal(15, SecondsUntilLost());
    }

    [Theory]
    [InlineData(false, 37)]
    [InlineData(true, 42)]
    public void A_longer_lease_runs_out_before_a_shorter_timeout_applies(bool changesLeader, int seconds)
    {
        Start();
        SetTimeout(15);
        Run(4);
        if (changesLeader)
        {
            ElectLeader();
        }

        Assert.Equal(seconds, SecondsUntilLost());
    }

    [Fact]
    public void A_longer_timeout_is_stored_with_the_first_longer_lease()
    {
        Start();
        SetTimeout(15);
        Run(30);
        SetTimeout(30);
        Run(1);
        SetTimeout(15);
        ElectLeader();
        Assert.Equal(30, SecondsUntilLost());
    }

    [Fact]
    public void A_released_agent_gets_the_default_time_also_after_a_downgrade()
    {
        Start();
        SetTimeout(15);
        Run(30);
        _isAgentReleased = true;
        Run(60);
        ElectLeader();
        Assert.Equal(42, SecondsUntilLost());
    }

    [Fact]
    public void A_restored_cluster_does_not_trust_the_lease_limit_of_its_backup()
    {
        Start();
        SetTimeout(15);
        Run(30);
        Assert.Equal(15 * Second, PrimaryLease.LongestOf(_scene.State, Volume).FailOverAfter);
        var restored = _scene.State.BeginIncarnation(_scene.State.Incarnation + 1);
        Assert.Equal(42 * Second, PrimaryLease.LongestOf(restored, Volume).FailOverAfter);
    }

    [Fact]
    public void The_second_feature_level_refuses_the_setting_and_stores_nothing_new()
    {
        Start(FeatureLevels.Second);
        ClusterRecord cluster = _scene.State.Cluster!;
        ClusterSpec spec = cluster.Spec with { VolumeFailoverTimeout = 15 * Second };
        ClusterError error = _scene.Refuses(tx => ClusterCommands.Update(tx, cluster.Meta.Version, spec, []));
        Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal);

        ShutDownPrimary();
        Assert.False(FailOver().IsNothingLost);
    }

    [Fact]
    public void A_failover_to_the_final_snapshot_says_that_nothing_was_lost_also_under_a_new_leader()
    {
        Start();
        ShutDownPrimary();
        ElectLeader();
        Assert.StartsWith("no writes were lost", VolumeTexts.Of(FailOver()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_final_snapshot_that_the_replica_lacks_is_reported_as_a_loss()
    {
        Start();
        VolumeCopy older = FreshCopy;
        Run(1);
        ShutDownPrimary();
        _replica = older;
        Assert.Contains("is missing", VolumeTexts.Of(FailOver()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_snapshot_is_no_longer_final_once_the_primary_has_restarted()
    {
        Start();
        ShutDownPrimary();
        _finalSnapshot = default;
        Run(1);
        Assert.False(FailOver().IsNothingLost);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stale_replica_is_promoted_only_by_a_move(bool changesLeader)
    {
        Start();
        _replica = FreshCopy;
        Run(15 * 60);
        if (changesLeader)
        {
            ElectLeader();
        }

        _scene.SetState(_a, NodeState.Down);
        Run(120);
        Assert.Equal(_a, Volume.NodeId);
        string progress = VolumeTexts.Progress(_scene.State, Volume);
        Assert.StartsWith("waits for a, because the newest replica of data lacks", progress, StringComparison.Ordinal);
        Assert.EndsWith("'cluster volume move data b'", progress, StringComparison.Ordinal);

        _scene.Do(tx => VolumeCommands.Move(tx, "data", default, _b));
        Run(5);
        Assert.Equal(_b, Volume.NodeId);
        Assert.Equal(_replica.TakenAt, Volume.Loss!.From);
    }

    [Fact]
    public void A_primary_that_returns_ends_the_wait_for_a_stale_replica()
    {
        Start();
        _replica = FreshCopy;
        Run(15 * 60);
        _scene.SetState(_a, NodeState.Down);
        Run(120);
        _scene.SetState(_a, NodeState.Ready);
        Run(10);
        TaskRecord task = Assert.Single(_scene.State.TasksOfNode(_a), task => task.DesiredState == TaskState.Running);
        Assert.Equal(TaskState.Running, task.Status.State);
        Assert.Null(Volume.Loss);
    }

    [Fact]
    public void An_outage_of_the_whole_cluster_does_not_make_a_replica_stale()
    {
        Start();
        _replica = FreshCopy;
        _scene.Sleep(TimeSpan.FromHours(8));
        ElectLeader();
        Assert.Equal(_replica.TakenAt, FailOver().From);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_that_the_primary_may_not_know_takes_over_only_after_its_removal(bool isKnown)
    {
        _promises = new() { QuietFor = TimeSpan.FromHours(1) };
        Start();
        NodeId c = AddNode("c");
        _scene.Do(tx => VolumeCommands.Update(tx, "data", default, 3, null));
        _promises = _promises with { Witnesses = isKnown ? [_b, c] : [_b] };
        Run(3);

        _scene.SetState(_a, NodeState.Down);
        _scene.SetState(_b, NodeState.Down);
        Run(400);
        if (!isKnown)
        {
            Assert.Equal(_a, Volume.NodeId);
            Assert.EndsWith("run 'cluster node rm a'", Volume.Event!.Message, StringComparison.Ordinal);
            _scene.Do(tx => NodeCommands.Remove(tx, _a, force: false));
            Run(5);
        }

        Assert.Equal(c, Volume.NodeId);
    }

    [Fact]
    public void Neither_a_requested_move_nor_a_removal_cuts_a_promise_short()
    {
        _promises = new() { QuietFor = 41 * Second };
        Start();
        _scene.SetState(_a, NodeState.Down);
        _scene.Do(tx => VolumeCommands.Move(tx, "data", default, _b));
        _scene.Do(tx => NodeCommands.Remove(tx, _a, force: false));
        Run(60);
        Assert.Equal(_a, Volume.NodeId);

        _promises = new() { QuietFor = 42 * Second };
        Run(5);
        Assert.Equal(_b, Volume.NodeId);
    }

    [Fact]
    public void Other_data_is_adopted_for_a_stopped_service_when_a_replica_has_ended_its_promises()
    {
        _promises = new() { QuietFor = TimeSpan.FromHours(1) };
        Start();
        _scene.Scale(_scene.State.Services.Single().Id, 0);
        Run(5);
        NodeId c = AddNode("c");
        HeldVolume other = VolumeScene.Live(VolumeScene.Other);
        _scene.SetNode(c, node => node with { Description = node.Description with
                {
                    IdentifiesVolumes = true,
                    Inventory = new() { Volumes = [other] },
                } });

        // The answer to an earlier loss of the primary does not count.
        _scene.SetState(_a, NodeState.Down);
        Run(50);
        _scene.SetState(_a, NodeState.Ready);
        Run(5);
        _promises = new() { QuietFor = 41 * Second };
        _scene.SetState(_a, NodeState.Down);
        Run(50);
        ClusterError error = _scene.Refuses(tx => VolumeAdoption.Adopt(tx, "data", c, ""));
        Assert.Contains("a replica has yet to confirm", error.Message, StringComparison.Ordinal);

        _promises = new() { QuietFor = 42 * Second };
        Run(1);
        Assert.Equal(_a, Volume.NodeId);
        _scene.Do(tx => VolumeAdoption.Adopt(tx, "data", c, ""));
        Assert.Equal(c, Volume.NodeId);
    }

    [Fact]
    public void Nodes_get_no_peers_while_a_manager_may_be_of_a_released_version()
    {
        _promises = new();
        Start(FeatureLevels.Third);

        Assert.Empty(_advice!.Peers);
    }

    private void Start(int? featureLevel = null)
    {
        _scene = new(featureLevel: featureLevel);

        // Settings can change only in a cluster that can sign certificates.
        _scene.Change(tx => tx.Put(tx.Cluster! with { Root = new([1], [1]) }));
        ElectLeader();
        _a = AddNode("a");
        _b = AddNode("b");
        Mount mount = new()
        {
            Type = MountType.Volume,
            Source = "data",
            Target = "/data",
        };
        _scene.AddService("db", 1, spec => spec with { Container = spec.Container with { Mounts = [mount] } });
        Run(30);
        _scene.Do(tx => VolumeCommands.Update(tx, "data", default, 2, null));
        Run(3);
        Assert.Equal(_a, Volume.NodeId);
        Assert.True(Volume.IsGuarded);
    }

    private NodeId AddNode(string name)
    {
        NodeId id = _scene.AddNode(name);
        _scene.SetNode(id, node => node with { Description = node.Description with { CopiesVolumes = true } });
        return id;
    }

    private void ElectLeader() => _leader = new(_scene.Now);

    private void SetTimeout(int seconds)
    {
        ClusterRecord cluster = _scene.State.Cluster!;
        ClusterSpec spec = cluster.Spec with { VolumeFailoverTimeout = seconds * Second };
        _scene.Do(tx => ClusterCommands.Update(tx, cluster.Meta.Version, spec, []));
    }

    private void ShutDownPrimary()
    {
        _replica = FreshCopy;
        _finalSnapshot = _replica.Stamp;
        Run(1);
    }

    private VolumeLoss FailOver()
    {
        _scene.SetState(_a, NodeState.Down);
        Run(50);
        Assert.Equal(_b, Volume.NodeId);
        return Volume.Loss!;
    }

    /// <summary>Cuts the primary off, a second after its last report.</summary>
    private int SecondsUntilLost()
    {
        _scene.SetState(_a, NodeState.Down);
        for (int seconds = 0; seconds < 100; seconds++)
        {
            Run(1);
            if (!Volume.LostAt.IsNone)
            {
                return seconds;
            }
        }

        return int.MaxValue;
    }

    /// <summary>Each second, every node that is up reports that it has done its duty.</summary>
    private void Run(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            _scene.AgentsObey();
            foreach (NodeRecord node in _scene.State.Nodes.Where(node => node.Status.State == NodeState.Ready))
            {
                Report(node.Id);
            }

            _scene.AgentsObey();
            _scene.Advance(Second);
        }
    }

    private void Report(NodeId node)
    {
        if (!_scene.State.Volumes.Any() || VolumeDuties.Of(Volume, node) is not { } duty)
        {
            return;
        }

        VolumeStatus status = new(duty.Id, duty.Epoch, duty.Duty)
        {
            IsDone = true,
            HasLease = duty.IsLeased,
            Promises = _promises,
            AcceptsLeaseTerms = !_isAgentReleased,
            Copy = _replica ?? FreshCopy,
            FinalSnapshot = node == _a ? _finalSnapshot : default,
        };
        _advice = _scene.Do(tx => _leader.Take(tx, node, [status])).Single();
    }
}
