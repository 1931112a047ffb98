using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.States;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Client.Nodes;

/// <summary>
/// Waits until a node is empty, and reports the tasks that still run there and the volumes that move.
/// </summary>
internal sealed class NodeDrain(CliContext context, DaemonConnection daemon)
{
    private const int Named = 5;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    public async Task WaitAsync(string name, CancellationToken ct)
    {
        Node node = (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(new GetNodeRequest { Node = name }, daemon.Soon(ct)))).Node;
        string shown = "";
        while (true)
        {
            TaskRecord[] left =
            [
                .. (await daemon.ListTasksAsync("", node.Id, ct))
                    .Where(static task => task.Status.State is >= TaskState.Assigned and <= TaskState.Running),
            ];
            ManagedVolumeState? moving = (await VolumeMoves.ListAsync(daemon, new() { Node = node.Id }, ct) ?? [])
                .FirstOrDefault(static state => state.Progress.Length > 0 && VolumeMoves.IsUnderWay(state.Volume));
            if (left.Length == 0 && moving is null) break;
            string text = moving is null
                ? await DescribeAsync(left, ct) : $"volume {moving.Volume.Name} {moving.Progress}";
            // The end of a hold says how to override it, so it is not cut to the terminal's width.
            text = Array.Find(left, static task => task.Hold.Length > 0)?.Hold ?? context.Fit(text);
            if (text != shown) await context.Error.WriteLineAsync(shown = text);
            await Task.Delay(Period, context.Time, ct);
        }

        await context.Error.WriteLineAsync(context.Fit($"{node.Spec.Name} is drained"));
    }

    /// <summary>Names the services that have left a drained node and lack tasks: an empty node does not mean that they run elsewhere.</summary>
    public async Task WarnOfMissingTasksAsync(string name, CancellationToken ct)
    {
        Node node = (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(new GetNodeRequest { Node = name }, daemon.Soon(ct)))).Node;
        HashSet<ServiceId> moved = [.. (await daemon.ListTasksAsync("", node.Id, ct)).Select(static task => task.ServiceId)];
        foreach ((Service found, ServiceCounts counts) in await daemon.ListServicesAsync(ct))
        {
            ServiceRecord service = found.ToModel();
            if (!moved.Contains(service.Id) || service.Removing || service.Spec.Mode.IsJob()) continue;
            if (counts.Running >= counts.Desired) continue;
            await context.Error.WriteLineAsync(
                $"warning: service {service.Spec.Name} runs {counts.Running} of {counts.Desired} tasks so far: "
                    + $"'cluster explain {service.Spec.Name}' shows why");
        }
    }

    private async Task<string> DescribeAsync(TaskRecord[] left, CancellationToken ct)
    {
        Dictionary<ServiceId, string> services = (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel())
            .ToDictionary(static service => service.Id, static service => service.Spec.Name);
        IEnumerable<string> names = left
            .Select(task => TaskName.Short(services.GetValueOrDefault(task.ServiceId, task.ServiceId.ToString()), task.Slot, task.SlotNode))
            .Order(StringComparer.Ordinal).Take(Named);
        string more = left.Length > Named ? ", …" : "";
        return $"{left.Length} {(left.Length == 1 ? "task runs" : "tasks run")} there: {string.Join(", ", names)}{more}";
    }
}
