using Cluster.Api.Codec;
using Cluster.Control.Volumes;
using Cluster.Manager.Api;
using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.Testing.Control;
using Cluster.UnitTests.Metrics;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>When a replica counts as current, and how users learn that it does not.</summary>
public sealed class ReplicaHealthTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_replica_that_gets_no_snapshots_becomes_stale_and_recovers()
    {
        Replication replication = new();
        replication.Run(120);
        Assert.Equal(2, replication.Health.CurrentCopies);
        Assert.Empty(replication.Events);

        replication.IsTransferring = false;
        replication.Run(25);
        Assert.Equal(2, replication.Health.CurrentCopies);
        replication.Run(60);
        Assert.Equal(1, replication.Health.CurrentCopies);
        Assert.EndsWith(
            "old (stale: it is older than the interval of 10s allows); current copies: 1/2",
            VolumeTexts.Copies(replication.Scene.State, replication.Health),
            StringComparison.Ordinal
        );

        replication.IsTransferring = true;
        replication.Run(15);
        Assert.Equal(2, replication.Health.CurrentCopies);
        Assert.Equal(
            [
                "replica-stale: has a stale replica on b: it is older than the interval of 10s allows; 1 of 2 copies are current",
                "replica-recovered: has a current replica on b again; 2 of 2 copies are current",
            ],
            replication.Events
        );
    }

    [Fact]
    public void A_failing_replica_is_stale_at_once()
    {
        Replication replication = new();
        replication.Run(20);
        replication.ReplicaError = "no space left on device";
        replication.Run(1);
        Assert.Equal(1, replication.Health.CurrentCopies);
        Assert.Contains("on b: no space left on device", Assert.Single(replication.Events), StringComparison.Ordinal);
    }

    [Fact]
    public void A_replica_without_a_sound_snapshot_is_stale_until_it_has_a_new_one()
    {
        Replication replication = new();
        replication.Run(20);
        replication.IsTransferring = false;
        replication.Received = null;
        replication.Run(1);
        Assert.Equal("its data is damaged or gone", Assert.Single(replication.Health.Replicas).Reason);

        replication.IsTransferring = true;
        replication.Run(2);
        Assert.Equal(2, replication.Health.CurrentCopies);
        Assert.Equal(2, replication.Events.Count);
    }

    [Fact]
    public void A_replica_on_a_node_that_is_down_is_stale_until_it_is_replaced()
    {
        Replication replication = new();
        replication.Run(20);
        replication.AddNode("c");
        replication.Scene.SetState(replication.Replica, NodeState.Down);
        replication.Run(1);
        Assert.Equal(1, replication.Health.CurrentCopies);

        replication.Run(80);
        Assert.Equal("c", Assert.Single(replication.Health.Replicas).NodeName);
        Assert.Equal(
            [
                "replica-stale: has a stale replica on b: its node is down; 1 of 2 copies are current",
                "replica-recovered: has no stale replica any more; 2 of 2 copies are current",
            ],
            replication.Events
        );
    }

    [Fact]
    public void A_primary_that_is_down_does_not_count()
    {
        Replication replication = new();
        replication.Run(20);
        replication.Scene.SetState(replication.Volume.NodeId, NodeState.Down);
        Assert.Equal(1, replication.Health.CurrentCopies);
    }

    [Theory]
    [InlineData(-3600)]
    [InlineData(3600)]
    public void A_wrong_clock_on_the_primary_neither_causes_nor_hides_staleness(int skewSeconds)
    {
        Replication replication = new() { PrimarySkew = TimeSpan.FromSeconds(skewSeconds) };
        replication.Run(120);
        Assert.InRange(Assert.Single(replication.Health.Replicas).Age!.Value, TimeSpan.Zero, Interval);
        Assert.Empty(replication.Events);

        replication.IsTransferring = false;
        replication.Run(60);
        Assert.Equal(1, replication.Health.CurrentCopies);
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void A_new_leader_keeps_the_last_verdict(bool isTransferring, int currentCopies)
    {
        Replication replication = new();
        replication.Run(20);
        replication.IsTransferring = isTransferring;
        replication.Run(300);
        int events = replication.Events.Count;

        replication.Leader = new();
        for (int second = 0; second < 60; second++)
        {
            Assert.Equal(currentCopies, replication.Health.CurrentCopies);
            replication.Run(1);
        }

        Assert.Equal(events, replication.Events.Count);
    }

    [Fact]
    public void A_long_first_transfer_does_not_count_and_raises_no_event()
    {
        Replication replication = new() { IsTransferring = false, IsFetching = true };
        replication.Run(5);
        VolumeCopy first = replication.Newest!;
        replication.Run(600);
        Assert.Equal(ReplicaState.Syncing, Assert.Single(replication.Health.Replicas).State);

        replication.Received = first;
        replication.Run(120);
        Assert.Equal(ReplicaState.Syncing, Assert.Single(replication.Health.Replicas).State);
        Assert.Equal(1, replication.Health.CurrentCopies);

        replication.IsTransferring = true;
        replication.Run(2);
        Assert.Equal(2, replication.Health.CurrentCopies);
        Assert.Empty(replication.Events);
    }

    [Fact]
    public void The_second_feature_level_judges_without_storing()
    {
        Replication replication = new(FeatureLevels.Second);
        replication.Run(20);
        replication.IsTransferring = false;
        replication.Run(60);
        Assert.Equal(1, replication.Health.CurrentCopies);
        Assert.Empty(replication.Events);
    }

    [Fact]
    public void The_verdict_is_stored_whole_and_has_metrics()
    {
        Replication replication = new();
        replication.Run(20);
        replication.IsTransferring = false;
        replication.Run(100);
        Assert.Equal(replication.Volume, replication.Volume.ToProto().ToModel());

        MetricsText text = new();
        VolumeMetrics.WriteReplicas(text, [replication.Health]);
        ReadMetrics metrics = new(text);
        Assert.Equal(2, metrics["""cluster_volume_copies_wanted{volume="data",node="a"}"""]);
        Assert.Equal(1, metrics["""cluster_volume_copies_current{volume="data",node="a"}"""]);
        Assert.Equal(10, metrics["""cluster_volume_replication_interval_seconds{volume="data",node="a"}"""]);
        Assert.Equal(1, metrics["""cluster_volume_replica_stale{volume="data",node="a",replica="b"}"""]);
        Assert.InRange(metrics["""cluster_volume_replica_age_seconds{volume="data",node="a",replica="b"}"""], 100, 110);
    }

    [Fact]
    public void A_failover_has_metrics()
    {
        Replication replication = new();
        replication.Run(20);
        VolumeRecord before = replication.Volume;
        ClusterTime lostAt = replication.Scene.Now;
        VolumeRecord after = before with
        {
            Loss = new(replication.Replica, "b", lostAt + TimeSpan.FromSeconds(-6), lostAt, "lost-1"),
            Event = new(VolumeEvent.Failover, "has failed over", lostAt),
        };
        replication.Scene.Change(transaction => transaction.Put(after));
        FailoverCounts counts = new();
        counts.Committed([Change.Of(before, after), Change.Of(after, after with { Epoch = after.Epoch + 1 })]);

        MetricsText text = new();
        VolumeMetrics.WriteFailovers(text, replication.Scene.State, counts);
        ReadMetrics metrics = new(text);
        Assert.Equal(1, metrics["""cluster_volume_failovers_total{volume="data",node="a"}"""]);
        Assert.Equal(6, metrics["""cluster_volume_last_failover_lost_seconds{volume="data",node="a"}"""]);
        Assert.Equal(
            new DateTimeOffset(lostAt.ToUtc()).ToUnixTimeSeconds(),
            metrics["""cluster_volume_last_failover_timestamp_seconds{volume="data",node="a"}"""],
            tolerance: 1
        );
    }

    /// <summary>A volume on node a with a replica on node b, whose agents report every second.</summary>
    private sealed class Replication
    {
        private readonly WatchEvents _watcher = new(new() { WithVolumes = true });
        private ClusterTime _nextSnapshotAt;

        public Replication(int? featureLevel = null)
        {
            Scene = new(featureLevel: featureLevel);
            AddNode("a");
            Mount mount = new()
            {
                Type = MountType.Volume,
                Source = "data",
                Target = "/data",
            };
            Scene.AddService("db", 1, spec => spec with { Container = spec.Container with { Mounts = [mount] } });
            Scene.AgentsObey();
            Replica = AddNode("b");
            Scene.Do(static transaction => VolumeCommands.Update(transaction, "data", default, 2, Interval));
        }

        public ControlScene Scene { get; }

        public VolumeSupervisor Leader { get; set; } = new();

        public NodeId Replica { get; }

        public TimeSpan PrimarySkew { get; init; }

        /// <summary>Whether each snapshot reaches the replica at once.</summary>
        public bool IsTransferring { get; set; } = true;

        public bool IsFetching { get; init; }

        public string ReplicaError { get; set; } = "";

        public VolumeCopy? Newest { get; private set; }

        public VolumeCopy? Received { get; set; }

        /// <summary>What a watcher has received.</summary>
        public List<string> Events { get; } = [];

        public VolumeRecord Volume => Scene.State.Volumes.Single();

        public VolumeHealth Health => Leader.HealthOf(Scene.State, Volume, Scene.Now);

        public NodeId AddNode(string name)
        {
            NodeId id = Scene.AddNode(name);
            Scene.SetNode(id, static node =>
                node with
                {
                    Description = node.Description with { CopiesVolumes = true },
                }
            );
            return id;
        }

        public void Run(int seconds)
        {
            for (int second = 0; second < seconds; second++)
            {
                Scene.AgentsObey();
                Report(Volume.NodeId);
                foreach (VolumeHolder holder in Volume.Holders)
                {
                    Report(holder.NodeId);
                }

                Scene.Advance(TimeSpan.FromSeconds(1));
                Replicate();
            }
        }

        private void Replicate()
        {
            if (Scene.Now >= _nextSnapshotAt)
            {
                Newest = new(new(Volume.Epoch, Scene.Now.Ticks), Scene.Now + PrimarySkew);
                _nextSnapshotAt = Scene.Now + Interval;
            }

            if (IsTransferring)
            {
                Received = Newest;
            }
        }

        private void Report(NodeId node)
        {
            if (Scene.State.GetNode(node) is not { Status.State: NodeState.Ready })
            {
                return;
            }

            VolumeRecord before = Volume;
            VolumeAssignment duty = VolumeDuties.Of(before, node)!;
            VolumeStatus status = new(duty.Id, duty.Epoch, duty.Duty) { HasLease = duty.IsLeased, Copy = Newest };
            if (node != before.NodeId)
            {
                CopyStamp fetching = IsFetching ? Newest?.Stamp ?? default : default;
                status = status with { Copy = Received, Fetching = fetching, Error = ReplicaError };
            }

            Scene.Do(transaction => Leader.Take(transaction, node, [status]));
            ChangeBatch batch = new(0, 1, Scene.Now, "kernel", [Change.Of(before, Volume)]);
            Events.AddRange(
                _watcher.Of(batch).Select(static one => $"{one.Volume.Event.Action}: {one.Volume.Event.Message}")
            );
        }
    }
}
