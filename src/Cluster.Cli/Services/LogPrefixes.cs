using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Services;

/// <summary>
/// Builds the prefix of a log line, such as <c>web.1.abc123def456@w1 | </c>. Each task and node is looked up once.
/// </summary>
/// <param name="service">The service of all lines, for an older manager, which sends no sources.</param>
internal sealed class LogPrefixes(DaemonConnection daemon, Service? service, bool noTaskIds, bool noResolve, bool noTrunc)
{
    private readonly Dictionary<string, string> _prefixes = [];
    private readonly Dictionary<string, TaskLogSource> _sources = [];
    private readonly Dictionary<string, string> _hosts = [];
    private int _width;

    public void Add(TaskLogSource source) => _sources[source.TaskId] = source;

    public async Task<string> OfAsync(LogLine line, CancellationToken ct)
    {
        if (!_prefixes.TryGetValue(line.TaskId, out string? prefix))
        {
            prefix = await MakeAsync(line, ct);
            _prefixes.Add(line.TaskId, prefix);
            _width = Math.Max(_width, prefix.Length);
        }

        return $"{prefix.PadRight(_width)}    | ";
    }

    private async Task<string> MakeAsync(LogLine line, CancellationToken ct)
    {
        string host = noResolve ? line.NodeId : await HostAsync(line.NodeId, ct);
        _sources.Remove(line.TaskId, out TaskLogSource? source);
        string name = (noResolve ? source?.ServiceId ?? service?.Id : source?.ServiceName ?? service?.Spec.Name) ?? "?";
        string slot = source is null ? await SlotAsync(line.TaskId, ct) : SlotOf(source.Slot, source.Slot == 0 ? line.NodeId : "");
        string task = noTaskIds ? "" : "." + (noTrunc ? line.TaskId : HumanText.ShortId(line.TaskId));
        return $"{Visible.Value(name)}.{slot}{task}@{Visible.Value(host)}";
    }

    /// <summary>A node may join while the logs are followed. One that was removed is shown by its id.</summary>
    private async Task<string> HostAsync(string nodeId, CancellationToken ct)
    {
        if (_hosts.TryGetValue(nodeId, out string? known)) return known;
        try
        {
            foreach (Node node in await daemon.ListNodesAsync(ct)) _hosts[node.Id] = node.Spec.Name;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            return nodeId; // an election must not end the logs
        }

        _hosts.TryAdd(nodeId, nodeId);
        return _hosts[nodeId];
    }

    /// <param name="slotNodeId">Empty unless the service is global.</param>
    private string SlotOf(int slot, string slotNodeId)
    {
        if (slotNodeId.Length == 0) return slot.ToString(System.Globalization.CultureInfo.InvariantCulture);
        return noTrunc ? slotNodeId : HumanText.ShortId(slotNodeId);
    }

    private async Task<string> SlotAsync(string taskId, CancellationToken ct)
    {
        try
        {
            GetTaskRequest request = new() { Task = taskId };
            Api.V1.Task task = (await daemon.CallAsync(() => daemon.Control.GetTaskAsync(request, daemon.Soon(ct)))).Task;
            return SlotOf(task.Slot, task.SlotNodeId);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return "?";
        }
    }
}
