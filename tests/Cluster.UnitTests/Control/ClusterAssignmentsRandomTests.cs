using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Store;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>
/// Whatever rows change in whatever order: what is kept up to date is what a fresh look gives, and who is not woken misses nothing.
/// </summary>
public sealed class ClusterAssignmentsRandomTests
{
    private const int Nodes = 5;
    private const int Networks = 3;
    private const int Services = 6;

    private readonly Dictionary<NodeId, AssignmentSet> _held = [];
    private Random _random = new(0);
    private StoreSnapshot _state = StoreSnapshot.Empty;

    [Fact]
    public void Changes_lead_to_what_a_fresh_look_gives()
    {
        for (int seed = 1; seed <= 25; seed++)
        {
            _random = new Random(seed);
            _state = StoreSnapshot.Empty;
            _held.Clear();
            ClusterAssignments assignments = ClusterAssignments.Of(_state);
            for (int step = 0; step < 60; step++) assignments = Step(assignments, $"seed {seed}, step {step}");
        }
    }

    private ClusterAssignments Step(ClusterAssignments before, string what)
    {
        WorkingTransaction transaction = new(_state, _state.Time);
        for (int i = _random.Next(1, 4); i > 0; i--) ChangeSomething(transaction);
        if (transaction.IsEmpty) return before;
        _state = transaction.Seal();
        SortedSet<NodeId> concerned = [];
        ClusterAssignments after = before.After(_state, transaction.Changes, concerned);
        ClusterAssignments fresh = ClusterAssignments.Of(_state);
        foreach (NodeRecord node in _state.Nodes)
        {
            AssignmentSet expected = fresh.Of(node.Id);
            AssignmentSet? held = _held.GetValueOrDefault(node.Id);
            AssignmentSet current = after.Of(node.Id, held);
            Assert.True(
                Keys(expected).SequenceEqual(Keys(current)) && expected.Digest == current.Digest,
                $"{what}: node {node.Id} has {string.Join(", ", current.Items)} instead of {string.Join(", ", expected.Items)}");
            if (held is not null) CheckWay(held, current, concerned.Contains(node.Id), what);
            if (concerned.Contains(node.Id) || held is null) _held[node.Id] = current; // who is not woken does not look
        }

        return after;
    }

    private static void CheckWay(AssignmentSet held, AssignmentSet current, bool isWoken, string what)
    {
        AssignmentDelta delta = AssignmentDelta.Between(held, current);
        Assert.True(isWoken || delta.IsEmpty, $"{what}: nobody told a node of {string.Join(", ", delta.Put)} and {string.Join(", ", delta.Removed)}");
        Dictionary<AssignmentKey, UInt128> items = held.Items.ToDictionary(item => item.Key, item => item.Digest);
        foreach (AssignmentKey removed in delta.Removed) Assert.True(items.Remove(removed), what);
        foreach (AssignmentItem put in delta.Put) items[put.Key] = put.Digest;
        Assert.True(Keys(current).SequenceEqual(items.Select(item => (item.Key, item.Value)).OrderBy(item => item.Key)), what);
        Assert.Equal(current.Digest, items.Values.Aggregate(UInt128.Zero, (sum, digest) => unchecked(sum + digest)));
    }

    private static IEnumerable<(AssignmentKey Key, UInt128 Digest)> Keys(AssignmentSet set) =>
        set.Items.Select(item => (item.Key, item.Digest)).OrderBy(item => item.Key);

    private void ChangeSomething(WorkingTransaction transaction)
    {
        switch (_random.Next(10))
        {
            case 0 or 1:
                PutNode(transaction);
                break;
            case 2:
                PutNetwork(transaction);
                break;
            case 3 or 4:
                PutService(transaction);
                break;
            case 5 when Any(transaction.Tasks) is { } task:
                transaction.DeleteTask(task.Id);
                break;
            case 6 or 7 when Any(transaction.Tasks) is { } task:
                TaskState[] states = [TaskState.Running, TaskState.Running, TaskState.Failed, TaskState.Shutdown];
                transaction.Put(task with
                {
                    Status = task.Status with { State = states[_random.Next(states.Length)] },
                    DesiredState = _random.Next(4) == 0 ? TaskState.Shutdown : task.DesiredState,
                });
                break;
            default:
                PutTask(transaction);
                break;
        }
    }

    private void PutNode(WorkingTransaction transaction)
    {
        NodeId id = new((UInt128)_random.Next(1, Nodes + 1));
        if (_random.Next(6) == 0 && transaction.GetNode(id) is not null)
        {
            transaction.DeleteNode(id);
            _held.Remove(id);
            return;
        }

        NodeStatus status = new() { State = _random.Next(3) == 0 ? NodeState.Down : NodeState.Ready, Address = $"192.0.2.{_random.Next(1, 3)}" };
        NodeRecord row = StoreRows.Node((ulong)id.Value);
        transaction.Put(row with { Status = status, Description = row.Description with { Attachments = Attachments(transaction, id) } });
    }

    private ValueList<ContainerAttachment> Attachments(WorkingTransaction transaction, NodeId node) =>
    [
        .. Enumerable.Range(1, _random.Next(3)).Select(number => new ContainerAttachment
        {
            Id = new TaskId((node.Value << 64) + (UInt128)number),
            Name = $"c{number}",
            Addresses = [.. transaction.Networks.Where(network => !network.IsIngress && _random.Next(2) == 0)
                .Select(network => new AttachedAddress(network.Id, network.Subnet.At((uint)_random.Next(2, 250))))],
        }),
    ];

    private void PutNetwork(WorkingTransaction transaction)
    {
        NetworkRecord row = StoreRows.Network((ulong)_random.Next(1, Networks + 1));
        if (row.Id.Value == 1) row = row with { Id = NetworkRecord.IngressId, IsIngress = true };
        bool isUsed = transaction.Tasks.SelectMany(static task => task.Addresses)
            .Concat(transaction.Nodes.SelectMany(static node => node.Description.Attachments).SelectMany(static container => container.Addresses))
            .Any(address => address.NetworkId == row.Id);
        if (!isUsed && _random.Next(3) == 0 && transaction.Delete(row)) return;
        transaction.Put(row with { Spec = row.Spec with { Labels = Labels.Empty.With("a", $"{_random.Next(3)}") } });
    }

    private void PutService(WorkingTransaction transaction)
    {
        int number = _random.Next(1, Services + 1);
        ServiceRecord row = StoreRows.Service((ulong)number);
        transaction.Put(StoreRows.Template(1));
        transaction.Put(row with
        {
            Spec = row.Spec with
            {
                Networks = [.. Enumerable.Range(2, Networks - 1).Where(_ => _random.Next(2) == 0)
                    .Select(n => new NetworkAttachment($"n{n}", new NetworkId((UInt128)n), []))],
            },
            PublishedPorts = _random.Next(3) == 0 ? [new PortSpec(PortProtocol.Tcp, 80, 8000 + number, PublishMode.Ingress)] : [],
        });
    }

    private void PutTask(WorkingTransaction transaction)
    {
        if (Any(transaction.Services) is not { } service || Any(transaction.Nodes) is not { } node) return;
        uint host = (uint)_random.Next(2, 250);
        transaction.Put(
            StoreRows.Task((ulong)_random.Next(1, 1_000_000), (ulong)service.Id.Value, node: (ulong)node.Id.Value, state: TaskState.Assigned) with
            {
                Addresses = [.. transaction.Networks.Where(_ => _random.Next(2) == 0)
                    .Select(network => new AttachedAddress(network.Id, network.Subnet.At(host)))],
            });
    }

    private T? Any<T>(IEnumerable<T> rows)
        where T : class
    {
        T[] all = [.. rows];
        return all.Length == 0 ? null : all[_random.Next(all.Length)];
    }
}
