using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;

namespace Cluster.Network;

/// <summary>
/// Checks whether a task accepts connections, and whether it has open connections or unsent data while or after it
/// stops. These methods change nothing, so they run outside the driver's lock.
/// </summary>
public sealed partial class NetworkDriver
{
    /// <summary>
    /// A client that takes longer loses the remaining data, because the replacement task and new clients are waiting.
    /// </summary>
    private static readonly TimeSpan LongestFlush = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FlushPeriod = TimeSpan.FromMilliseconds(50);

    public async Task<bool> IsOpenAsync(TaskId taskId, ValueList<HostPort> ports, CancellationToken ct)
    {
        NetworkTable table = _table;
        ServiceId? service = table.Tasks.FirstOrDefault(task => task.Id == taskId)?.ServiceId;
        HashSet<int> targets = [
            .. ports.Where(static port => port.Protocol == PortProtocol.Tcp).Select(static port => port.TargetPort),
            .. PublicPortsOf(table, service)];
        if (targets.Count == 0) return true;
        try
        {
            return await _namespaces.RunAsync(taskId.ToString(), () => OpenConnections.IsOneOpen(targets));
        }
        catch (IOException)
        {
            return true; // on the node's own network
        }
    }

    public async Task<int> CountConnectionsAsync(TaskId taskId, CancellationToken ct) => (await ListConnectionsAsync(taskId)).Count;

    public async Task<TaskClients> ListClientsAsync(TaskId taskId, ServiceId serviceId, CancellationToken ct)
    {
        NetworkTable table = _table;
        HashSet<int> ports = [.. PublicPortsOf(table, serviceId)];
        if (ports.Count == 0) return TaskClients.None;
        HashSet<int> ofHttp = [.. table.Routes.Where(known => known.Id == serviceId).SelectMany(static known => known.Routes)
            .Where(static route => !route.IsStream).Select(static route => route.Port)];
        IEnumerable<ClientConnection> clients = (await ListConnectionsAsync(taskId))
            .Where(socket => socket.Counters is not null && ports.Contains(socket.Port))
            .Select(socket => socket.Counters! with { IsRouted = ofHttp.Contains(socket.Port) });
        IEnumerable<TaskEndpoint> others = table.Tasks.Where(task => task.ServiceId == serviceId && task.Id != taskId);
        return new([.. clients], HasAlternative: others.Any(static task => task.TakesConnections || task.IsOnlyRouted));
    }

    public async Task FlushAsync(TaskId taskId, CancellationToken ct)
    {
        long begin = _options.TimeProvider.GetTimestamp();
        try
        {
            while (await _namespaces.RunAsync(taskId.ToString(), OpenConnections.HaveUnsent)
                && _options.TimeProvider.GetElapsedTime(begin) < LongestFlush) await Task.Delay(FlushPeriod, _options.TimeProvider, ct);
        }
        catch (IOException)
        {
            // The task has no network namespace of its own, so its unsent data belongs to the node.
        }
    }

    /// <summary>Returns the TCP ports of a service's tasks that the routing mesh and the proxies connect to.</summary>
    private static IEnumerable<int> PublicPortsOf(NetworkTable table, ServiceId? service) => [
        .. table.Services.Where(known => known.Id == service).SelectMany(static known => known.PublishedPorts)
            .Where(static port => port is { Protocol: PortProtocol.Tcp, Mode: PublishMode.Ingress })
            .Select(static port => port.TargetPort),
        .. table.Routes.Where(known => known.Id == service).SelectMany(static known => known.Ports)];

    private async Task<List<SocketRow>> ListConnectionsAsync(TaskId taskId)
    {
        try
        {
            return await _namespaces.RunAsync(taskId.ToString(), OpenConnections.List);
        }
        catch (IOException e)
        {
            throw new RuntimeException($"count the connections to task {taskId}: {e.Message}", IsTemporary: true, e);
        }
    }
}
