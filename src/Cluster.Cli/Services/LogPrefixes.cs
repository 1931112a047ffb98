using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Services;

/// <summary>
/// Builds the prefix of a log line, such as <c>web.1.abc123def456@w1 | </c>. Each task and node is looked up once.
/// </summary>
internal sealed class LogPrefixes(DaemonConnection daemon, Service service, bool noTaskIds, bool noResolve, bool noTrunc)
{
    private readonly Dictionary<string, string> _prefixes = [];
    private Dictionary<string, string>? _hosts;
    private int _width;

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
        _hosts ??= noResolve ? [] : (await daemon.ListNodesAsync(ct)).ToDictionary(node => node.Id, node => node.Spec.Name);
        string name = noResolve ? service.Id : service.Spec.Name;
        string task = noTaskIds ? "" : "." + (noTrunc ? line.TaskId : HumanText.ShortId(line.TaskId));
        return $"{name}.{await SlotAsync(line.TaskId, ct)}{task}@{Visible.Value(_hosts.GetValueOrDefault(line.NodeId, line.NodeId))}";
    }

    private async Task<string> SlotAsync(string taskId, CancellationToken ct)
    {
        try
        {
            GetTaskRequest request = new() { Task = taskId };
            Api.V1.Task task = (await daemon.CallAsync(() => daemon.Control.GetTaskAsync(request, daemon.Soon(ct)))).Task;
            if (task.SlotNodeId.Length == 0) return task.Slot.ToString(System.Globalization.CultureInfo.InvariantCulture);
            return noTrunc ? task.SlotNodeId : HumanText.ShortId(task.SlotNodeId);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return "?";
        }
    }
}
