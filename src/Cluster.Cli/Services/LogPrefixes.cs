using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Services;

/// <summary>
/// Finds the origin of a log line, with a prefix such as <c>web.1.abc123def456@w1 | </c>. Each task and node is looked up once.
/// </summary>
/// <param name="service">The service of all lines, for an older manager, which sends no sources.</param>
internal sealed class LogPrefixes(DaemonConnection daemon, Service? service, bool noTaskIds, bool noResolve, bool noTrunc)
{
    private readonly Dictionary<string, LogOrigin> _origins = [];
    private readonly Dictionary<string, TaskLogSource> _sources = [];
    private readonly Dictionary<string, string> _hosts = [];
    private int _width;

    public void Add(TaskLogSource source) => _sources[source.TaskId] = source;

    public async Task<LogOrigin> OfAsync(LogLine line, CancellationToken ct)
    {
        if (!_origins.TryGetValue(line.TaskId, out LogOrigin? origin))
        {
            origin = await FindAsync(line, ct);
            _origins.Add(line.TaskId, origin);
            _width = Math.Max(_width, origin.Prefix.Length);
        }

        return origin with { Prefix = $"{origin.Prefix.PadRight(_width)}    | " };
    }

    private async Task<LogOrigin> FindAsync(LogLine line, CancellationToken ct)
    {
        string host = noResolve ? line.NodeId : await HostAsync(line.NodeId, ct);
        _sources.Remove(line.TaskId, out TaskLogSource? source);
        string? name = noResolve ? source?.ServiceId ?? service?.Id : source?.ServiceName ?? service?.Spec.Name;
        int? slot = source?.Slot ?? await SlotAsync(line.TaskId, ct);
        string task = noTaskIds ? "" : "." + Shorten(line.TaskId);
        return new LogOrigin
        {
            Service = name ?? "",
            Slot = slot,
            Task = line.TaskId,
            Node = host,
            Prefix = $"{Visible.Value(name ?? "?")}.{Describe(slot, line.NodeId)}{task}@{Visible.Value(host)}",
        };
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

    /// <summary>The tasks of a global service are told apart by their nodes.</summary>
    private string Describe(int? slot, string nodeId) => slot switch
    {
        null => "?",
        0 => Shorten(nodeId),
        int number => number.ToString(System.Globalization.CultureInfo.InvariantCulture),
    };

    private string Shorten(string id) => noTrunc ? id : HumanText.ShortId(id);

    private async Task<int?> SlotAsync(string taskId, CancellationToken ct)
    {
        try
        {
            GetTaskRequest request = new() { Task = taskId };
            Api.V1.Task task = (await daemon.CallAsync(() => daemon.Control.GetTaskAsync(request, daemon.Soon(ct)))).Task;
            return task.Slot;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }
}
