using Cluster.Control.Api;
using Cluster.Control.Scheduler;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Which tasks move when nodes are unevenly full, and that the first node that is back does not get all.</summary>
public sealed class RebalancePlanTests
{
    private readonly ControlScene _scene = new();
    private readonly NodeId _first, _second;

    public RebalancePlanTests()
    {
        _first = _scene.AddNode("a");
        _second = _scene.AddNode("b");
        _scene.Sleep(TimeSpan.FromHours(1));
    }

    [Fact]
    public void Evens_out_each_service_and_then_all_tasks()
    {
        _scene.SetState(_second, NodeState.Down);
        _scene.AddService("web", 4);
        for (int i = 0; i < 4; i++) _scene.AddService($"one{i}", 1);
        _scene.AgentsObey();
        _scene.SetState(_second, NodeState.Ready);
        _scene.AgentsObey();

        IReadOnlyList<TaskMove> moves = Plan();
        Assert.Equal(
            [
                "web a to b: a has 4 tasks of web, b has 0", "web a to b: a has 3 tasks of web, b has 1",
                "one0 a to b: a has 6 tasks of all services, b has 2", "one1 a to b: a has 5 tasks of all services, b has 3",
            ],
            moves.Select(move => $"{move.Service} {move.From.Spec.Name} to {move.To.Spec.Name}: {move.Reason}"));
        Assert.Equal(2, Plan(most: 2).Count);
    }

    [Fact]
    public void Moves_tasks_without_data_before_a_database()
    {
        _scene.SetState(_second, NodeState.Down);
        Mount data = new() { Type = MountType.Volume, Source = "data", Target = "/data" };
        _scene.AddService("db", 1, spec => spec with { Container = spec.Container with { Mounts = [data] } });
        _scene.AddService("web", 1);
        _scene.AgentsObey();
        _scene.SetState(_second, NodeState.Ready);
        _scene.AgentsObey();

        Assert.Equal(["web"], RebalancePlan.Of(_scene.State, null, 10, _scene.Now, withData: true).Select(move => move.Service));
    }

    [Fact]
    public void Leaves_what_is_even_and_what_has_a_volume()
    {
        _scene.SetState(_second, NodeState.Down);
        Mount data = new() { Type = MountType.Volume, Source = "data", Target = "/data" };
        _scene.AddService("db", 4, spec => spec with { Container = spec.Container with { Mounts = [data] } });
        _scene.AgentsObey();
        _scene.SetState(_second, NodeState.Ready);
        _scene.AgentsObey();
        Assert.Empty(Plan());

        _scene.AddService("web", 4);
        _scene.AgentsObey();
        Assert.Empty(Plan());
    }

    [Fact]
    public void The_first_node_that_is_back_waits_for_the_others()
    {
        _scene.SetState(_first, NodeState.Down);
        _scene.SetState(_second, NodeState.Down);
        ServiceId web = _scene.AddService("web", 4);
        _scene.Advance(TimeSpan.FromMinutes(1));
        _scene.SetState(_first, NodeState.Ready);
        _scene.AgentsObey();
        Assert.All(_scene.CurrentOf(web), task => Assert.True(task.NodeId.IsNone));
        _scene.Advance(TimeSpan.FromSeconds(5));
        _scene.SetState(_second, NodeState.Ready);
        _scene.AgentsObey();
        Assert.Equal([2, 2], _scene.CurrentOf(web).GroupBy(task => task.NodeId).Select(node => node.Count()));
    }

    [Fact]
    public void The_first_node_that_is_back_does_not_wait_for_long()
    {
        _scene.SetState(_first, NodeState.Down);
        _scene.SetState(_second, NodeState.Down);
        ServiceId web = _scene.AddService("web", 4);
        _scene.Advance(TimeSpan.FromMinutes(1));
        _scene.SetState(_first, NodeState.Ready);
        _scene.Advance(NodeReturnTimeout);
        _scene.AgentsObey();
        Assert.All(_scene.CurrentOf(web), task => Assert.Equal((_first, TaskState.Running), (task.NodeId, task.Status.State)));
    }

    [Theory]
    [InlineData(UpdateOrder.StopFirst)]
    [InlineData(UpdateOrder.StartFirst)]
    public void Moves_one_task_after_the_other_by_the_update_policy(UpdateOrder order)
    {
        SetCluster(static cluster => cluster with { FeatureLevel = FeatureLevels.Second });
        ServiceId web = FillFirst(order);
        _scene.Do(t => RebalanceCommands.Begin(t, null));
        _scene.Settle();
        Assert.Equal(1, _scene.CurrentOf(web).Count(task => task.NodeId == _second));
        SettleUpdate(web);
        Assert.Empty(Plan());

        ServiceRecord after = _scene.State.GetService(web)!;
        _scene.Do(t => RebalanceCommands.Begin(t, null));
        Assert.Equal(after, _scene.State.GetService(web));
    }

    [Fact]
    public void Moves_by_itself_where_the_cluster_is_told_to_and_all_is_quiet()
    {
        SetCluster(static cluster => cluster with { FeatureLevel = FeatureLevels.Second });
        ServiceId web = FillFirst(UpdateOrder.StopFirst);
        _scene.Advance(TimeSpan.FromMinutes(10));
        Assert.All(_scene.CurrentOf(web), task => Assert.Equal(_first, task.NodeId));

        SetCluster(static cluster => cluster with { Spec = cluster.Spec with { AutoRebalance = 1 } });
        for (int i = 0; i < 10; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(20));
            Assert.InRange(_scene.State.GetService(web)!.Update?.Moves.Count ?? 0, 0, 1);
        }

        SettleUpdate(web);
    }

    /// <summary>All tasks are on the first node when the second one is back.</summary>
    private ServiceId FillFirst(UpdateOrder order)
    {
        _scene.SetState(_second, NodeState.Down);
        ServiceId web = _scene.AddService("web", 4, spec => spec with { Update = new UpdatePolicy { Order = order } });
        _scene.AgentsObey();
        _scene.SetState(_second, NodeState.Ready);
        _scene.AgentsObey();
        return web;
    }

    private void SettleUpdate(ServiceId service)
    {
        for (int i = 0; i < 20; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.Equal(UpdateState.Completed, _scene.State.GetService(service)!.Update!.State);
        Assert.Equal([2, 2], _scene.CurrentOf(service).GroupBy(task => task.NodeId).Select(node => node.Count()));
    }

    private void SetCluster(Func<ClusterRecord, ClusterRecord> change) => _scene.Change(t => t.Put(change(t.Cluster!)));

    private static TimeSpan NodeReturnTimeout => TimeSpan.FromSeconds(20);

    private IReadOnlyList<TaskMove> Plan(int most = 100) => RebalancePlan.Of(_scene.State, null, most, _scene.Now);
}
