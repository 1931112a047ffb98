using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Managers;
using Cluster.Simulation.NodeFailures;
using Cluster.Simulation.World;
using Xunit;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// A database with one replica loses its managers. <see cref="DataChecks"/> looks for two writers throughout. The seeds
/// vary the number of managers and the failover timeout.
/// </summary>
public sealed class QuorumLossTests
{
    private const string Name = "data";

    private DrawnCluster _cluster = null!;
    private AgentNode _primary = null!;
    private AgentNode _holder = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 6)];

    private SimulationWorld World => _cluster.World;

    private VolumeRecord Volume => _cluster.State.Volumes.Single();

    private LeaseTerms Terms => new(World.Plan.Cluster.VolumeFailoverTimeout);

    private AgentNode? Writer => World.Agents.SingleOrDefault(static node => node.Disk!.IsWritten(Name));

    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_same_container_runs_through_an_outage_of_all_managers(int seed)
    {
        Start(seed);
        Assert.False(World.Managers.Length == 1 && _holder == World.Agents[0], "the only manager has the replica");
        TaskId[] started = [.. _primary.Machine.Starts.Keys];

        StopManagers(TimeSpan.FromMinutes(5));
        _cluster.RunFor(TimeSpan.FromMinutes(7));

        Assert.Same(_primary, Writer);
        Assert.Equal(started, _primary.Machine.Starts.Keys);
    }

    [Fact]
    public void The_same_container_runs_through_a_restart_of_the_daemon_that_outlasts_its_heartbeats()
    {
        Start(seed: 1);
        TaskId[] started = [.. _primary.Machine.Starts.Keys];

        _primary.Kill(losesState: false);
        _cluster.RunUntil(() => _cluster.State.GetNode(_primary.Id)!.Status.State == NodeState.Down);
        _cluster.RunFor(TimeSpan.FromSeconds(2));
        _primary.Start();
        _cluster.RunFor(TimeSpan.FromMinutes(2));

        Assert.Same(_primary, Writer);
        Assert.Equal(started, _primary.Machine.Starts.Keys);
    }

    [Theory]
    [InlineData("requests")]
    [InlineData("promises")]
    [InlineData("holder")]
    [InlineData("daemon")]
    public void A_second_fault_fences_the_primary(string lost)
    {
        Start(seed: 1);
        StopManagers(TimeSpan.FromMinutes(5));
        _cluster.RunFor(TimeSpan.FromMinutes(1));
        Assert.Same(_primary, Writer);

        Action fault = lost switch
        {
            "requests" => () => World.Network.Cut(_primary.Endpoint, _holder.Endpoint),
            "promises" => () => World.Network.Cut(_holder.Endpoint, _primary.Endpoint),
            "holder" => _holder.LosePower,
            _ => () => _primary.Kill(losesState: false),
        };
        fault();
        _cluster.RunFor(Terms.KillAfter + VolumeLease.Period);

        Assert.Null(Writer);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_primary_that_alone_loses_the_managers_fails_over_without_delay(int seed)
    {
        Start(seed);

        CutFromManagers(_primary);
        _cluster.RunUntil(() => Volume.IsClosed);
        _cluster.RunFor(2 * VolumeLease.Period);

        Assert.NotEqual(VolumePhase.Asking, Volume.Phase);
        AwaitFailover();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_holder_that_returns_alone_takes_over_when_its_promises_have_ended(bool restarts)
    {
        Start(seed: 1);
        CutFromManagers(_primary, _holder);
        _cluster.RunFor(TimeSpan.FromMinutes(2));
        Assert.Same(_primary, Writer);

        World.Network.HealAll();
        CutFromManagers(_primary);
        if (restarts)
        {
            _holder.Kill(losesState: true);
            _holder.Start();
        }

        AwaitFailover();
        Assert.True(Volume.Loss!.Until - Volume.Loss.From > TimeSpan.FromMinutes(1) || restarts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_writes_of_a_long_outage_are_not_given_up_without_a_command(bool restartsReplica)
    {
        Start(seed: 1);
        StopManagers(TimeSpan.FromMinutes(15));
        _cluster.RunFor(TimeSpan.FromMinutes(14));

        _primary.LosePower();
        if (restartsReplica)
        {
            _holder.Kill(losesState: false);
            _holder.Start();
        }

        _cluster.RunFor(TimeSpan.FromMinutes(4));

        Assert.Null(Writer);
        Assert.Contains("accept that loss", Volume.Event!.Message, StringComparison.Ordinal);
    }

    private void Start(int seed)
    {
        _cluster = new((ulong)seed, trace: null);
        _cluster.Join();
        Mount mount = new()
        {
            Type = MountType.Volume,
            Source = Name,
            Target = "/data",
            VolumeLabels = Labels.Empty.With(CopyPolicy.CopiesLabel, "2").With(CopyPolicy.EveryLabel, "10s"),
        };
        World.Workload.CreateService(
            new ServiceSpec
            {
                Name = "db",
                Replicas = 1,
                Container = new() { Image = "web:1", Mounts = [mount] },

                // These two machines can neither take snapshots nor make promises.
                Placement = new() { Constraints = ["node.hostname!=host3.0", "node.hostname!=host5.0"] },
            }
        );
        _cluster.RunFor(TimeSpan.FromMinutes(1));
        _primary = Writer!;
        _holder = World.Agents.Single(node => Volume.FindHolder(node.Id) is { Copy: not null });
    }

    private void AwaitFailover() => _cluster.RunUntil(() => Writer is { } writer && writer != _primary);

    private void StopManagers(TimeSpan time)
    {
        foreach (ManagerMachine manager in World.Managers)
        {
            manager.CrashFor(time, "outage");
        }
    }

    private void CutFromManagers(params AgentNode[] nodes)
    {
        foreach (AgentNode node in nodes)
        {
            foreach (ManagerMachine manager in World.Managers)
            {
                World.Network.CutBoth(node.Endpoint, manager.Endpoint);
            }
        }
    }
}
