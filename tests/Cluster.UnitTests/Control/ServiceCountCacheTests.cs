using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class ServiceCountCacheTests
{
    private readonly ControlScene _scene = new();
    private readonly ServiceCountCache _cache = new();
    private readonly NodeId[] _nodes;
    private readonly ServiceId[] _services;

    public ServiceCountCacheTests()
    {
        _nodes = [_scene.AddNode(), _scene.AddNode()];
        _services = [_scene.AddService("a", 4), _scene.AddService("b", 4)];
        _scene.Settle();
        _cache.Restored(_scene.State);
    }

    [Fact]
    public void Counts_a_service_again_after_its_own_change_but_not_after_that_of_a_task()
    {
        // Other specs show whether the cache has counted.
        int[] Desired(int replicas) => [.. _services.Select(id => _scene.State.GetService(id)!)
            .Select(service => _cache.Of(_scene.State, service with { Spec = service.Spec with { Replicas = replicas } }).Desired)];

        Assert.Equal([4, 4], Desired(4));
        IReadOnlyList<Change> changes = Commit(t =>
        {
            t.Put(Running(_scene.TasksOf(_services[0])[0], true));
            ServiceRecord other = t.GetService(_services[1])!;
            t.Put(other with { Spec = other.Spec with { Replicas = 5 } });
        });
        _cache.Committed(_scene.State, changes);
        _cache.Published(_scene.State);
        Assert.Equal([4, 9], Desired(9));
        Assert.Equal(1, _cache.Of(_scene.State, _scene.State.GetService(_services[0])!).Running);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Gives_the_counts_of_the_state_that_is_asked_for_or_of_a_later_one(int seed)
    {
        Random random = new(seed);
        List<StoreSnapshot> states = [_scene.State];
        for (int step = 0; step < 200; step++)
        {
            List<IReadOnlyList<Change>> batches = [];
            for (int left = random.Next(1, 3); left > 0; left--)
            {
                batches.Add(Commit(t => Disturb(t, random)));
                states.Add(_scene.State);
            }

            Ask();
            foreach (IReadOnlyList<Change> changes in batches)
            {
                _cache.Committed(_scene.State, changes);
                Ask();
            }

            _cache.Published(_scene.State);
            Ask();
        }

        void Ask()
        {
            List<StoreSnapshot> since = states[^random.Next(1, Math.Min(3, states.Count) + 1)..];
            Assert.All(since[0].Services, service =>
                Assert.Contains(_cache.Of(since[0], service), since.Select(state => ServiceCounts.Of(state, service))));
        }
    }

    private static TaskRecord Running(TaskRecord task, bool runs) =>
        task with { Status = task.Status with { State = runs ? TaskState.Running : TaskState.Starting } };

    private void Disturb(WorkingTransaction transaction, Random random)
    {
        ServiceRecord service = transaction.GetService(_services[random.Next(2)])!;
        NodeRecord node = transaction.GetNode(_nodes[random.Next(2)])!;
        TaskRecord task = _scene.TasksOf(service.Id)[random.Next(4)];
        NodeState other = node.Status.State == NodeState.Down ? NodeState.Ready : NodeState.Down;
        int choice = random.Next(10);
        if (choice == 0) transaction.Put(node with { Status = node.Status with { State = other } });
        else if (choice == 1) transaction.Put(service with { Spec = service.Spec with { Replicas = service.Spec.Replicas + 1 } });
        else if (choice < 4) transaction.Put(task with { Slot = random.Next(1, 5) }); // so that some share one
        else transaction.Put(Running(task, task.Status.State != TaskState.Running));
    }

    private IReadOnlyList<Change> Commit(Action<WorkingTransaction> command)
    {
        IReadOnlyList<Change> changes = [];
        _scene.Change(t =>
        {
            command(t);
            changes = [.. t.Changes];
        });
        return changes;
    }
}
