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
            .. table.Services.Where(known => known.Id == service).SelectMany(static known => known.PublishedPorts)
                .Where(static port => port is { Protocol: PortProtocol.Tcp, Mode: PublishMode.Ingress })
                .Select(static port => port.TargetPort),
            .. table.Routes.Where(known => known.Id == service).SelectMany(static known => known.Ports)];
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

    public async Task<int> CountConnectionsAsync(TaskId taskId, CancellationToken ct)
    {
        try
        {
            return await _namespaces.RunAsync(taskId.ToString(), OpenConnections.Count);
        }
        catch (IOException e)
        {
            throw new RuntimeException($"count the connections to task {taskId}: {e.Message}", IsTemporary: true, e);
        }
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
}
