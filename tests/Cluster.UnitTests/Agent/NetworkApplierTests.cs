using Cluster.Agent.Hosting;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Testing.Agent;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class NetworkApplierTests
{
    private readonly HeldPlane _driver = new();
    private readonly NetworkApplier _applier;

    public NetworkApplierTests()
    {
        SimulatedMachine machine = new();
        _applier = new NetworkApplier(
            new AgentHostOptions
            {
                ClusterId = new ClusterId(1),
                NodeId = AgentScenario.Node,
                StatePath = "",
                Runtime = new InMemoryContainerRuntime(machine, TimeProvider.System),
                Networks = _driver,
                Dispatcher = new InMemoryDispatcherClient(),
                DescribeAsync = _ => Task.FromResult(new NodeDescription()),
                Logger = NullLogger.Instance,
            },
            CancellationToken.None);
    }

    [Fact]
    public async Task Applies_the_newest_table_and_leaves_out_what_it_has_replaced()
    {
        _applier.Apply(Table(1));
        await _driver.Called.WaitAsync();
        _applier.Apply(Table(2));
        Task second = _applier.Tried;
        _applier.Apply(Table(3));
        Assert.False(second.IsCompleted);
        _driver.Go.Release(2);
        await second;
        Assert.Equal([Table(1), Table(3)], _driver.Applied);
        await _applier.Tried;
    }

    [Fact]
    public async Task A_table_that_failed_holds_nobody_up_and_gives_way_to_the_next()
    {
        _driver.Failures = 1;
        _driver.Go.Release(2);
        _applier.Apply(Table(1));
        await _applier.Tried;
        Assert.Empty(_driver.Applied);
        _applier.Apply(Table(2));
        await _applier.Tried;
        Assert.Equal([Table(2)], _driver.Applied);
    }

    private static NetworkTable Table(uint number) => NetworkTable.Empty with { NodeAddress = NetworkAddress.FromV4(number) };

    /// <summary>Applies when it is let go.</summary>
    private sealed class HeldPlane : INetworkDriver
    {
        public SemaphoreSlim Called { get; } = new(0);

        public SemaphoreSlim Go { get; } = new(0);

        public int Failures { get; set; }

        public List<NetworkTable> Applied { get; } = [];

        public async Task ApplyAsync(NetworkTable table, CancellationToken ct)
        {
            Called.Release();
            await Go.WaitAsync(ct);
            if (Failures-- > 0) throw new InvalidOperationException("the kernel is out of sorts");
            Applied.Add(table);
        }

        public Task<NetworkSandbox> AttachAsync(NetworkRequest request, CancellationToken ct) => throw new NotSupportedException();

        public Task CloseAsync(NetworkRequest request, CancellationToken ct) => throw new NotSupportedException();

        public Task<TaskClients> ListClientsAsync(TaskId taskId, ServiceId serviceId, CancellationToken ct) => throw new NotSupportedException();

        public Task<int> CountConnectionsAsync(TaskId taskId, CancellationToken ct) => throw new NotSupportedException();

        public Task<bool> IsOpenAsync(TaskId taskId, ValueList<HostPort> ports, CancellationToken ct) => throw new NotSupportedException();

        public Task FlushAsync(TaskId taskId, CancellationToken ct) => throw new NotSupportedException();

        public Task DetachAsync(TaskId taskId, CancellationToken ct) => throw new NotSupportedException();

        public Task ReconcileAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) => throw new NotSupportedException();

        public Task<IReadOnlyList<string>> VerifyAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) =>
            throw new NotSupportedException();
    }
}
