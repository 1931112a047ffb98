using Cluster.Containers.Runtime;
using Cluster.Containers.Wire.Containers;
using Cluster.Model.Logs;
using Cluster.Model.Volumes;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Volumes;

/// <summary>Periodically measures the writable layers of tasks, and deletes the kept anonymous volumes that have expired.</summary>
internal sealed partial class TaskDataKeeper(EngineParts parts, NamedVolumes volumes, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan ExpiryPeriod = TimeSpan.FromMinutes(1);

    /// <summary>Measuring visits every file that a container has written.</summary>
    private const int ExpiriesPerMeasurement = 5;

    private volatile TaskData[] _layers = [];

    public IEnumerable<TaskData> List() =>
        _layers
            .Concat(parts.TaskVolumes.List())
            .Where(static data => NodeInventory.IsPath(data.Target))
            .Take(NodeInventory.MaxTaskData);

    public async Task RunAsync(CancellationToken ct)
    {
        for (long round = 0; ; round++)
        {
            await Task.Delay(ExpiryPeriod, time, ct);
            try
            {
                await ExpireAsync(ct);
                if (round % ExpiriesPerMeasurement == 0)
                {
                    await MeasureAsync(ct);
                }
            }
            catch (Exception e)
                when (!ct.IsCancellationRequested && e is IOException or RpcException or RuntimeException)
            {
                LogFailed(logger, e.Message);
            }
        }
    }

    public Task ExpireAsync(CancellationToken ct) =>
        parts.TaskVolumes.ExpireAsync(name => volumes.PruneAsync((other, _) => other == name, ct), ct);

    public async Task MeasureAsync(CancellationToken ct)
    {
        List<TaskData> layers = [];
        foreach (Container container in await parts.Client.ListRemainingContainersAsync(ct))
        {
            if (ContainerLabels.TaskOf(container) is not LogSource task)
            {
                continue;
            }

            if (await parts.TaskSnapshots.MeasureOwnAsync(container.SnapshotKey, ct) >= TaskData.LargeLayerBytes)
            {
                layers.Add(new TaskData(TaskDataKind.Layer, task.TaskId, task.ServiceName, task.Slot, "/", ""));
            }
        }

        _layers = [.. layers.OrderBy(static layer => layer.TaskId)];
    }

    [LoggerMessage(LogLevel.Warning, "clusterd cannot measure or expire the data of tasks: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
