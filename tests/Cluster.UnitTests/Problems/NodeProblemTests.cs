using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Control.Api;
using Cluster.Control.Problems;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Problems;

/// <summary>The problems of nodes, managers, volumes and certificates.</summary>
public sealed class NodeProblemTests
{
    private const int Minute = 60;

    private readonly ProblemScene _scene = new();

    private ControlScene Control => _scene.Control;

    private NodeId Third => _scene.Nodes[2];

    [Fact]
    public void A_dead_manager_with_20_tasks_and_a_replica_is_one_problem()
    {
        _scene.MakeManagers();
        Control.AddService("pinned", 20, static spec => ProblemScene.On(spec, "n3"));
        Control.AddService("free", 6);
        AddVolume();
        _scene.Run(15);

        _scene.SetUnreachable(3);
        _scene.Run(15);
        Control.SetState(Third, NodeState.Down);
        _scene.Run(10 * Minute);

        _scene.AssertAlerts("+node-down n3");
        string cause = _scene.Single(ProblemKinds.NodeDown).Id;
        Assert.Equal(
            [ProblemKinds.MissingReplicas, ProblemKinds.QuorumAtRisk, ProblemKinds.ReplicaStale],
            Control.State.Problems.Where(problem => problem.CausedBy == cause).Select(static problem => problem.Kind)
        );

        // Its tasks take a while to start.
        _scene.AgentsObey = false;
        Control.SetState(Third, NodeState.Ready);
        _scene.SetUnreachable();
        _scene.Run(Minute);
        _scene.AgentsObey = true;
        _scene.Run(5 * Minute);
        _scene.AssertAlerts("-node-down n3");
        Assert.Empty(Control.State.Problems);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_global_service_is_down_only_while_all_its_nodes_are(bool isNodeRemoved)
    {
        Control.AddService("edge", 1, static spec => ProblemScene.On(spec, "n3") with { Mode = ServiceMode.Global });
        Control.AddService("agent", 1, static spec => spec with { Mode = ServiceMode.Global });
        _scene.Run(5);
        Control.SetState(Third, NodeState.Down);
        _scene.Run(2 * Minute);

        _scene.AssertAlerts("+node-down n3");
        ProblemRecord outage = _scene.Single(ProblemKinds.MissingReplicas);
        Assert.Equal(("edge", _scene.Single(ProblemKinds.NodeDown).Id), (outage.Subject.Name, outage.CausedBy));

        if (isNodeRemoved)
        {
            Control.Do(transaction => NodeCommands.Remove(transaction, Third, force: true));
        }
        else
        {
            Control.SetState(Third, NodeState.Ready);
        }

        _scene.Run(5 * Minute);
        _scene.AssertAlerts("-node-down n3");
        Assert.Empty(Control.State.Problems);
    }

    [Fact]
    public void A_consequence_that_outlasts_its_cause_becomes_a_problem()
    {
        Control.AddService("pinned", 1, static spec => ProblemScene.On(spec, "n3"));
        _scene.Run(5);
        Control.SetState(Third, NodeState.Down);
        _scene.Run(5);

        Control.Do(transaction => NodeCommands.Remove(transaction, Third, force: true));
        _scene.Run(1);
        _scene.AssertAlerts("+node-down n3", "-node-down n3");
        _scene.Run(3 * Minute);
        _scene.AssertAlerts("+missing-replicas pinned");
    }

    [Fact]
    public void Removing_a_dead_node_does_not_hide_the_service_that_needs_it()
    {
        Control.AddService("pinned", 1, static spec => ProblemScene.On(spec, "n3"));
        Control.AddService("free", 6);
        _scene.Run(5);
        Control.SetState(Third, NodeState.Down);
        _scene.Run(5 * Minute);
        _scene.AssertAlerts("+node-down n3");

        Control.Do(transaction => NodeCommands.Remove(transaction, Third, force: true));
        _scene.Run(1);

        ProblemRecord problem = Assert.Single(Control.State.Problems);
        Assert.Equal(
            (ProblemKinds.MissingReplicas, "pinned", true),
            (problem.Kind, problem.Subject.Name, problem.IsRoot)
        );
    }

    [Fact]
    public void A_node_that_has_long_been_down_hides_no_new_problem()
    {
        Control.AddService("web", 3);
        _scene.Run(5);
        Control.SetState(Third, NodeState.Down);
        _scene.Run(6 * Minute);

        Control.AddService("lost", 1, static spec => ProblemScene.On(spec, "nowhere"));
        _scene.Run(Minute);
        _scene.AssertAlerts("+node-down n3", "+missing-replicas lost");
    }

    [Fact]
    public void A_node_that_flaps_is_one_problem_and_one_that_lasts_writes_nothing()
    {
        for (int i = 0; i < 5; i++)
        {
            Control.SetState(Third, NodeState.Ready);
            _scene.Run(5);
            Control.SetState(Third, NodeState.Down);
            _scene.Run(20);
        }

        _scene.Run(10 * Minute);
        _scene.AssertAlerts("+node-down n3");
        Assert.Equal(1, _scene.Writes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_rolling_reboot_is_no_problem(bool drains)
    {
        _scene.MakeManagers();
        Control.AddService("pinned", 2, static spec => ProblemScene.On(spec, "n3"));
        Control.AddService("free", 6);
        Control.AddService("global", 0, static spec => spec with { Mode = ServiceMode.Global, Replicas = 1 });
        AddVolume();
        _scene.Run(15);
        foreach ((int index, NodeId node) in _scene.Nodes.Index())
        {
            SecretRecord? mark = drains ? null : MarkRestart(node);
            _scene.SetAvailability(node, drains ? NodeAvailability.Drain : NodeAvailability.Active);
            RunWithLock(minutes: 2);
            _scene.SetUnreachable((ulong)index + 1);
            _scene.ChangeLeader();
            _scene.Run(15);
            Control.SetState(node, NodeState.Down);
            RunWithLock(minutes: 5);
            Assert.True(_scene.Single(ProblemKinds.NodeDown).IsExpected);

            Control.SetState(node, NodeState.Ready);
            _scene.SetUnreachable();
            _scene.Run(30);
            _scene.SetAvailability(node, NodeAvailability.Active);
            _scene.Run(5);
            Control.Change(transaction => _ = mark is not null && transaction.Delete(mark));
        }

        _scene.Run(20 * Minute);
        _scene.AssertAlerts();
        Assert.Empty(Control.State.Problems);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void An_abandoned_upgrade_delays_no_later_alert(int minutesWithLock)
    {
        MarkRestart(Third);
        RunWithLock(minutesWithLock);
        _scene.Run(2 * Minute);

        Control.SetState(Third, NodeState.Down);
        _scene.Run(5);

        _scene.AssertAlerts("+node-down n3");
    }

    [Fact]
    public void A_node_that_an_abandoned_upgrade_left_down_is_soon_a_problem()
    {
        MarkRestart(Third);
        Control.SetState(Third, NodeState.Down);
        RunWithLock(minutes: 6);
        _scene.AssertAlerts();

        _scene.Run(5 * Minute);

        _scene.AssertAlerts("+node-down n3");
    }

    [Fact]
    public void A_drained_node_that_does_not_come_back_is_one_problem_in_the_end()
    {
        Control.AddService("pinned", 2, static spec => ProblemScene.On(spec, "n3"));
        _scene.Run(5);
        Control.Drain(Third);
        _scene.Run(Minute);
        Control.SetState(Third, NodeState.Down);
        _scene.Run(10 * Minute);
        _scene.ChangeLeader();
        _scene.Run(4 * Minute);
        _scene.AssertAlerts();

        _scene.Run(2 * Minute);
        _scene.AssertAlerts("+node-down n3");
    }

    [Fact]
    public void Draining_a_dead_node_does_not_resolve_it()
    {
        Control.SetState(Third, NodeState.Down);
        _scene.Run(5);
        Control.Drain(Third);
        _scene.Run(Minute);
        _scene.AssertAlerts("+node-down n3");
    }

    [Fact]
    public void A_manager_that_only_Raft_misses_puts_the_quorum_at_risk()
    {
        _scene.MakeManagers();
        _scene.SetUnreachable(2);
        _scene.Run(50);
        _scene.AssertAlerts();
        _scene.Run(20);
        Assert.Equal(ProblemSeverity.Critical, _scene.Single(ProblemKinds.QuorumAtRisk).Severity);

        _scene.SetUnreachable();
        _scene.Run(15);
        _scene.AssertAlerts("+quorum-at-risk managers", "-quorum-at-risk managers");
    }

    [Fact]
    public void A_node_that_cannot_start_tasks_explains_the_tasks_that_wait_for_it()
    {
        Control.SetNode(Third, static node =>
            node with
            {
                Description = node.Description with { TaskObstacle = "no runc" },
            }
        );
        Control.AddService("pinned", 1, static spec => ProblemScene.On(spec, "n3"));
        _scene.Run(2 * Minute);
        Assert.Equal("no runc", _scene.Single(ProblemKinds.NodeCannotStartTasks).Reason);

        Control.SetNode(Third, static node => node with { Description = node.Description with { TaskObstacle = "" } });
        _scene.Run(Minute);
        _scene.AssertAlerts("+node-cannot-start-tasks n3", "-node-cannot-start-tasks n3");
    }

    [Fact]
    public void A_disk_must_be_well_below_its_limit_to_recover()
    {
        RunWithDisk(0.89);
        _scene.AssertAlerts();
        RunWithDisk(0.91);
        RunWithDisk(0.88);
        RunWithDisk(0.92);
        Assert.Equal((1, ProblemSeverity.Warning), (_scene.Writes, _scene.Single(ProblemKinds.DiskFilling).Severity));
        RunWithDisk(0.96);
        Assert.Equal(ProblemSeverity.Critical, _scene.Single(ProblemKinds.DiskFilling).Severity);
        RunWithDisk(0.86);
        _scene.AssertAlerts("+disk-filling n1", "-disk-filling n1");

        _scene.SetLimits(new() { DiskPercent = 80 });
        RunWithDisk(0.86);
        _scene.AssertAlerts("+disk-filling n1");
    }

    [Fact]
    public void Pressure_names_its_cause_for_as_long_as_the_node_reports_it()
    {
        const string Cause = "a task of service leak was evicted";
        Report([new(PressureKind.Memory, Cause)]);
        Assert.Equal(Cause, _scene.Single(ProblemKinds.NodePressure).Reason);
        Report([]);
        _scene.AssertAlerts("+node-pressure n3", "-node-pressure n3");

        void Report(ValueList<NodePressure> pressure)
        {
            Control.SetNode(Third, node => node with { Description = node.Description with { Pressure = pressure } });
            _scene.Run(3 * Minute);
        }
    }

    [Fact]
    public void High_CPU_usage_counts_after_ten_minutes()
    {
        _scene.Cpu = 0.95;
        _scene.Run(9 * Minute);
        _scene.AssertAlerts();
        _scene.Run(2 * Minute);
        _scene.Cpu = 0.1;
        _scene.Run(Minute);
        _scene.AssertAlerts("+high-cpu n1");
        _scene.Run(2 * Minute);
        _scene.AssertAlerts("-high-cpu n1");
    }

    [Fact]
    public void A_new_leader_without_signals_neither_raises_nor_resolves()
    {
        ServiceId web = Control.AddService("web", 1);
        _scene.MakeManagers();
        _scene.SetUnreachable(2);
        _scene.Disk = 0.93;
        _scene.Cpu = 1;
        _scene.Sites = [new("shop.test", web) { NeedsOrder = true, OrderError = "refused" }];
        _scene.Run(11 * Minute);
        ProblemRecord[] before = [.. Control.State.Problems];
        Assert.Equal(4, before.Length);
        Assert.Empty(_scene.Pass!.Unknowns);

        _scene.ChangeLeader();
        _scene.HasSignals = false;
        _scene.Run(5 * Minute);
        Assert.Equal(2, _scene.Pass!.Unknowns.Count);

        // Its first order has not ended yet.
        _scene.Sites = [new("shop.test", web) { NeedsOrder = true }];
        _scene.HasSignals = true;
        _scene.Run(12 * Minute);
        Assert.Equal(before, Control.State.Problems);

        _scene.Sites = [new("shop.test", web)];
        _scene.Run(15);
        Assert.DoesNotContain(Control.State.Problems, static problem => problem.Subject.Name == "shop.test");
    }

    [Fact]
    public void Below_level_3_problems_are_decided_and_not_stored()
    {
        ProblemScene old = new(FeatureLevels.Second);
        old.Control.SetState(old.Nodes[2], NodeState.Down);
        old.Run(5);
        old.AssertAlerts("+node-down n3");
        Assert.Equal(0, old.Writes);

        old.Control.RaiseTo(FeatureLevels.Third);
        old.Run(1);
        Assert.Single(old.Control.State.Problems);
    }

    [Fact]
    public void A_node_certificate_with_little_time_left_was_not_renewed()
    {
        Certify(daysLeft: 20);
        _scene.Run(5);
        _scene.AssertAlerts();
        Certify(daysLeft: 10);
        _scene.Run(5);
        Assert.Contains(
            "expires at 2026-01-11",
            _scene.Single(ProblemKinds.CertificateNotRenewed).Reason,
            StringComparison.Ordinal
        );
        Certify(daysLeft: 90);
        _scene.Run(15);
        _scene.AssertAlerts("+certificate-not-renewed n3", "-certificate-not-renewed n3");
    }

    [Theory]
    [InlineData(365, 20, false)]
    [InlineData(365, 13, true)]
    [InlineData(6, 2, false)]
    [InlineData(90, -1, true)]
    public void A_users_own_certificate_is_reported_before_it_expires(int days, int daysLeft, bool isProblem)
    {
        ClusterTime end = Control.Now + TimeSpan.FromDays(daysLeft);
        SiteSignal site = new("shop.test", Control.AddService("web", 1)) { Secret = "shop.pem" };
        _scene.Sites = [site with { NotBefore = end + TimeSpan.FromDays(-days), NotAfter = end }];
        _scene.Run(5);
        _scene.AssertAlerts(isProblem ? ["+certificate-not-renewed shop.test"] : []);
    }

    [Fact]
    public void A_stale_replica_is_a_problem_until_it_is_current()
    {
        VolumeId id = AddVolume();
        ChangeVolume(id, volume => volume.With(volume.FindHolder(Third)! with { IsStale = true }));
        _scene.Run(2 * Minute);
        ChangeVolume(id, volume => volume.With(volume.FindHolder(Third)! with { IsStale = false }));
        _scene.Run(15);
        _scene.AssertAlerts("+replica-stale data", "-replica-stale data");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failover_that_lost_writes_is_a_problem_for_a_while(bool hasLost)
    {
        _scene.SetLimits(new() { EventDuration = TimeSpan.FromMinutes(2) });
        VolumeLoss loss = new(_scene.Nodes[1], "n2", Control.Now, Control.Now, "lost-1") { IsNothingLost = !hasLost };
        ChangeVolume(AddVolume(), volume => volume with { Loss = loss });
        _scene.Run(Minute);
        _scene.AssertAlerts(hasLost ? ["+writes-lost data"] : []);
        _scene.Run(5 * Minute);
        _scene.AssertAlerts(hasLost ? ["-writes-lost data"] : []);
    }

    [Fact]
    public void Each_failover_that_loses_writes_alerts_and_is_listed_for_its_own_time()
    {
        _scene.SetLimits(new() { EventDuration = TimeSpan.FromMinutes(3) });
        VolumeId id = AddVolume();
        foreach (string snapshot in (string[])["lost-1", "lost-2"])
        {
            VolumeLoss loss = new(_scene.Nodes[1], "n2", Control.Now, Control.Now, snapshot);
            ChangeVolume(id, volume => volume with { Loss = loss });
            _scene.Run(Minute);
            _scene.AssertAlerts("+writes-lost data");
        }

        _scene.Run(Minute + 30);
        _scene.AssertAlerts("-writes-lost data");
        Assert.Contains("lost-2", _scene.Single(ProblemKinds.WritesLost).Reason, StringComparison.Ordinal);
        _scene.Run(Minute);
        _scene.AssertAlerts("-writes-lost data");
    }

    [Fact]
    public void Missing_data_is_a_problem_of_its_service()
    {
        Mount data = new()
        {
            Type = MountType.Volume,
            Source = "data",
            Target = "/data",
        };
        Control.AddService("db", 0, spec => spec with { Container = spec.Container with { Mounts = [data] } });
        VolumeClaim claim = new(new("db", 1, "data"), Third, Control.Now) { MissingOn = "n3" };
        Control.Change(transaction => transaction.Put(claim));
        _scene.Run(2);
        _scene.AssertAlerts("+data-missing db");
    }

    [Theory]
    [InlineData(9, 0)]
    [InlineData(100, 0)]
    [InlineData(0, 9)]
    public void Refuses_thresholds_out_of_range(int percent, int seconds)
    {
        ProblemLimits limits = new() { DiskPercent = percent, OverdueAfter = TimeSpan.FromSeconds(seconds) };
        ClusterError error = Control.Refuses(transaction =>
            ClusterCommands.Update(transaction, transaction.Cluster!.Meta.Version, new() { ProblemLimits = limits }, [])
        );
        Assert.Contains("is not allowed", error.Message, StringComparison.Ordinal);
    }

    private void RunWithDisk(double share)
    {
        _scene.Disk = share;
        _scene.Run(30);
    }

    /// <summary>Renews the lock as a running command does, and leaves it behind as a killed one does.</summary>
    private void RunWithLock(int minutes)
    {
        for (int minute = 0; minute < minutes; minute++)
        {
            _scene.Run(Minute);
            Control.Change(transaction =>
                transaction.Put(
                    new SecretRecord
                    {
                        Id = new(UInt128.MaxValue),
                        Kind = SecretKind.Config,
                        Name = MaintenanceMarks.LockConfig,
                        Labels = Labels.Empty.With("renewal", $"{transaction.NextVersion}"),
                        Content = [1],
                    }
                )
            );
        }
    }

    private SecretRecord MarkRestart(NodeId node)
    {
        SecretSpec spec = new()
        {
            Kind = SecretKind.Config,
            Name = MaintenanceMarks.BaselineConfig,
            Labels = Labels.Empty.With(MaintenanceMarks.NodeLabel, node.ToString()),
            Content = [1],
        };
        return Control.Do(transaction => SecretCommands.Create(transaction, spec, Control.Ids));
    }

    /// <summary>Adds a volume with copies on all nodes, so that none can take the place of another.</summary>
    private VolumeId AddVolume()
    {
        foreach (NodeId id in _scene.Nodes)
        {
            Control.SetNode(id, static node =>
                node with
                {
                    Description = node.Description with { CopiesVolumes = true },
                }
            );
        }

        CopyPolicy policy = new(3, TimeSpan.FromMinutes(1));
        VolumeRecord volume = new()
        {
            Id = new(77),
            Name = "data",
            NodeId = _scene.Nodes[0],
            NodeName = "n1",
            Asked = policy,
            Policy = policy,
            Holders = [new(_scene.Nodes[1]), new(Third)],
        };
        Control.Change(transaction => transaction.Put(volume));
        return volume.Id;
    }

    private void ChangeVolume(VolumeId id, Func<VolumeRecord, VolumeRecord> change) =>
        Control.Change(transaction => transaction.Put(change(transaction.GetVolume(id)!)));

    private void Certify(int daysLeft)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        DateTimeOffset end = ControlScene.Start.ToUtc().AddDays(daysLeft);
        using X509Certificate2 certificate = new CertificateRequest(
            "CN=n3",
            key,
            HashAlgorithmName.SHA256
        ).CreateSelfSigned(end.AddDays(-90), end);
        Control.SetNode(Third, node =>
            node with
            {
                Certificate = node.Certificate with { CertificateDer = [.. certificate.RawData] },
            }
        );
    }
}
