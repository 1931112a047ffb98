using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.Testing.Agent;

/// <summary><see cref="ILocalNetworkDriver"/> on the same machine, and under the same lock, as an <see cref="InMemoryContainerRuntime"/>.</summary>
public sealed class InMemoryNetworkDriver(SimulatedMachine machine, InMemoryContainerRuntime runtime) : ILocalNetworkDriver
{
    public Task<NetworkSandbox> AttachAsync(NetworkRequest request, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        NetworkSandbox? sandbox = null;
        runtime.Change(() => sandbox = machine.Attach(request));
        return Task.FromResult(sandbox!);
    }

    public Task CloseAsync(NetworkRequest request, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        runtime.Change(() => machine.Close(request.TaskId));
        return Task.CompletedTask;
    }

    public Task<TaskClients> ListClientsAsync(TaskId taskId, ServiceId serviceId, CancellationToken ct) => Task.FromResult(TaskClients.None);

    public Task<int> CountConnectionsAsync(TaskId taskId, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        int open = 0;
        runtime.Change(() => open = machine.CountConnections(taskId));
        return Task.FromResult(open);
    }

    public Task<bool> IsOpenAsync(TaskId taskId, ValueList<HostPort> ports, CancellationToken ct) => Task.FromResult(true);

    public Task FlushAsync(TaskId taskId, CancellationToken ct) => Task.CompletedTask;

    public Task DetachAsync(TaskId taskId, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        runtime.Change(() => machine.Detach(taskId));
        return Task.CompletedTask;
    }

    public Task ReconcileAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        runtime.Change(() => machine.Reconcile(wanted));
        return Task.CompletedTask;
    }

    /// <summary>Everything was as it should be.</summary>
    public async Task<IReadOnlyList<string>> VerifyAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct)
    {
        await ReconcileAsync(wanted, ct);
        return [];
    }

    public Task ApplyLocalAsync(NetworkTable table, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        runtime.Change(() => machine.ApplyLocal(table));
        return Task.CompletedTask;
    }

    public Task<ValueList<Subnet>> ReadOccupiedAsync(CancellationToken ct) => Task.FromResult<ValueList<Subnet>>([Subnet.Parse("172.20.0.0/24")]);

    public Task ApplyAsync(NetworkTable table, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        runtime.Change(() => machine.Apply(table));
        return Task.CompletedTask;
    }
}
