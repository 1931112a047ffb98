using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;
using Cluster.Testing.Store;
using Xunit;

namespace Cluster.UnitTests.Store;

public sealed class StoreViewTests
{
    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    [InlineData(13)]
    public void Indexes_equal_a_search_when_everything_changes_at_random(int seed)
    {
        Random random = new(seed);
        StoreWorkload workload = new(random);
        StoreSnapshot snapshot = StoreSnapshot.Empty;
        for (int i = 0; i < 150; i++)
        {
            WorkingTransaction transaction = new(snapshot, new ClusterTime(i + 1));
            workload.Change(transaction, random.Next(1, 30));
            Savepoint savepoint = transaction.Mark();
            workload.Change(transaction, random.Next(30));
            AssertIndexes(transaction);
            if (random.Next(2) == 0) transaction.RollbackTo(savepoint);
            AssertIndexes(transaction);
            snapshot = transaction.Seal();
            AssertIndexes(snapshot);
        }
    }

    [Fact]
    public void Goes_on_after_a_task_and_ends_after_the_last()
    {
        WorkingTransaction transaction = new(StoreSnapshot.Empty, new(1));
        for (ulong id = 1; id <= 5; id++) transaction.Put(StoreRows.Task(id));
        transaction.Put(StoreRows.Task(6) with { Id = new(UInt128.MaxValue) });
        Assert.Equal([4, 5, UInt128.MaxValue], transaction.TasksAfter(new(3)).Select(task => task.Id.Value));
        Assert.Empty(transaction.TasksAfter(new(UInt128.MaxValue)));
    }

    [Fact]
    public void Gives_the_free_addresses_between_those_that_are_taken()
    {
        WorkingTransaction transaction = new(StoreSnapshot.Empty, new(1));
        foreach (uint taken in (uint[])[1, 2, 4, 7]) transaction.Put(StoreRows.Address(1, taken, 9));
        transaction.Put(StoreRows.Address(2, 3, 9));

        Assert.Equal([3, 5, 6, 8], Free(2, 8));
        Assert.Equal([5, 6], Free(5, 7));
        Assert.Empty(Free(1, 2));
        Assert.Empty(Free(8, 7));

        IEnumerable<uint> Free(uint first, uint last) =>
            transaction.FreeAddresses(new(1), NetworkAddress.FromV4(first), NetworkAddress.FromV4(last)).Select(address => (uint)address.Value);
    }

    [Fact]
    public void Says_that_a_network_is_used_until_the_last_address_is_given_back_and_the_last_task_is_over()
    {
        WorkingTransaction transaction = new(StoreSnapshot.Empty, new(1));
        transaction.Put(StoreRows.Network(1));
        transaction.Put(StoreRows.Template(5) with { Networks = [new("network1", new(1), [])] });
        Assert.False(transaction.IsNetworkUsed(new(1)));

        transaction.Put(StoreRows.Address(1, 2, 9));
        Assert.True(transaction.IsNetworkUsed(new(1)));
        transaction.Delete(StoreRows.Address(1, 2, 9));

        transaction.Put(StoreRows.Task(9, template: 5, state: TaskState.Running));
        Assert.True(transaction.IsNetworkUsed(new(1)));
        TaskRecord ended = StoreRows.Task(9, template: 5, state: TaskState.Failed);
        transaction.Put(ended);
        Assert.True(transaction.IsNetworkUsed(new(1)), "its successor will need the network");
        transaction.Put(ended with { DesiredState = TaskState.Shutdown });
        Assert.False(transaction.IsNetworkUsed(new(1)));
        Assert.True(transaction.IsTemplateUsed(new(5)));
    }

    private static void AssertIndexes(StoreView view)
    {
        TaskRecord[] tasks = [.. view.Tasks];
        Assert.Equal(tasks.OrderBy(task => task.Id), tasks);
        Assert.Equal(tasks.Length, view.TaskCount);
        for (ulong id = 1; id < 6; id++)
        {
            TaskRecord[] ofService = [.. tasks.Where(task => task.ServiceId.Value == id).OrderBy(task => task.Slot).ThenBy(task => task.Id)];
            Assert.Equal(ofService, view.TasksOfService(new(id)));
            Assert.Equal(ofService.Where(task => task.Slot == 3), view.TasksOfSlot(new(id), 3));
            Assert.Equal(tasks.Where(task => task.NodeId.Value == id), view.TasksOfNode(new(id)));
            Assert.Equal(view.PortClaims.Where(claim => claim.Key.NodeId.Value == id), view.PortClaimsOfNode(new(id)));
            Assert.Equal(view.RestartHistories.Where(row => row.Key.ServiceId.Value == id), view.RestartHistoriesOfService(new(id)));
            Assert.Equal(
                tasks.Any(task => task.Template.Value == id) || view.Services.Any(service => service.Template.Value == id),
                view.IsTemplateUsed(new(id)));
        }

        for (ulong id = 1; id < 4; id++)
        {
            TaskTemplate[] onNetwork = [.. view.Templates.Where(row => row.Networks.Any(network => network.Id.Value == id))];
            TaskTemplate[] withFile = [.. view.Templates.Where(row => row.Container.Secrets.Any(file => file.Id.Value == id))];
            Assert.Equal(onNetwork.SelectMany(row => view.Services.Where(service => service.Template == row.Id)), view.ServicesOfNetwork(new(id)));
            Assert.Equal(withFile.SelectMany(row => view.Services.Where(service => service.Template == row.Id)), view.ServicesOfSecret(new(id)));
            Assert.Equal(withFile.Any(IsActive), view.IsSecretUsed(new(id)));
            Assert.Equal(view.AddressClaims.Where(claim => claim.Key.NetworkId.Value == id), view.AddressClaimsOfNetwork(new(id)));
        }

        bool IsActive(TaskTemplate row) =>
            view.Services.Any(service => service.Template == row.Id) || tasks.Any(task => task.Template == row.Id && !task.Status.State.IsTerminal());

        foreach (NetworkRecord network in view.Networks)
        {
            Assert.Same(network, view.FindNetworkByName(network.Spec.Name));
            Assert.Same(network, view.FindNetworkByVni(network.Vni));
            Assert.Same(network, view.FindNetworkOverlapping(network.Subnet));
        }

        foreach (SecretRecord file in view.Secrets) Assert.Same(file, view.FindSecretByName(file.Kind, file.Name));
        foreach (StackRecord stack in view.Stacks) Assert.Same(stack, view.FindStackByName(stack.Name));
        foreach (ServiceRecord service in view.Services.Where(row => !row.Removing)) Assert.Same(service, view.FindServiceByName(service.Spec.Name));
        foreach (NodeRecord node in view.Nodes) Assert.Same(node, view.FindNodeByPublicKey(node.Certificate.PublicKeyDigest.AsSpan()));
        Assert.Empty(view.TasksOfNode(default(NodeId)));
        Assert.Equal(view.Requests.OrderBy(row => row.At).ThenBy(row => row.Id), view.OldestRequests);
    }
}
