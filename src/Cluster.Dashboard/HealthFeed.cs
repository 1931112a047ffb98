using System.Threading.Channels;
using Cluster.Api.Calls;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using WatchEvent = Cluster.Api.V1.WatchEvent;

namespace Cluster.Dashboard;

/// <summary>
/// Streams the <see cref="ServiceHealth"/> of each service whose records have changed. It sees the same objects as its
/// page, so it works with managers of any version. Thread-safe.
/// </summary>
internal sealed class HealthFeed(EventStream events, TimeProvider time)
{
    /// <summary>The pause between two events grows by its own length for this many tasks that were read.</summary>
    private const double TasksPerPause = 10_000;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, NodeRecord> _nodes = [];
    private readonly Dictionary<ServiceId, ServiceRecord> _services = [];
    private readonly Dictionary<ServiceId, Dictionary<TaskId, TaskRecord>> _tasks = [];
    private readonly HashSet<ServiceId> _changed = [];
    private readonly Channel<bool> _news = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    /// <summary>Takes a listed node, service or task, and returns it.</summary>
    public T Take<T>(T record)
        where T : class
    {
        lock (_lock)
        {
            Apply(record, isGone: false);
        }

        return record;
    }

    public void TakeChanges(IEnumerable<WatchEvent> changes)
    {
        lock (_lock)
        {
            foreach (WatchEvent change in changes)
            {
                object? record = change.Task?.ToModel() ?? change.Service?.ToModel() ?? (object?)change.Node?.ToModel();
                Apply(record, change.Deleted);
            }
        }

        _news.Writer.TryWrite(true);
    }

    /// <summary>Returns the health of the services that have changed since the last call.</summary>
    public JsonArray ListChanged() => ListChanged(out _);

    public async Task RunAsync(CancellationToken ct)
    {
        while (await _news.Reader.ReadAsync(ct))
        {
            if (ListChanged(out int tasks) is { Count: > 0 } changed)
            {
                await events.SendAsync("health", changed, ct);
                await Task.Delay(ShortestPause * (1 + (tasks / TasksPerPause)), time, ct);
            }
        }
    }

    /// <summary>The list may have been newer than the first changes after it.</summary>
    private static void Keep<TId, T>(
        Dictionary<TId, T> records,
        TId id,
        T record,
        Func<T, ObjectMeta> metaOf,
        bool isGone
    )
        where TId : notnull
    {
        if (isGone)
        {
            records.Remove(id);
        }
        else if (!records.TryGetValue(id, out T? held) || metaOf(held).Version <= metaOf(record).Version)
        {
            records[id] = record;
        }
    }

    private static JsonObject Of(ServiceId id, ServiceHealth health) =>
        new()
        {
            ["id"] = id.ToString(),
            ["state"] = ObjectJson.Word(health.State),
            ["condition"] = ObjectJson.Word(health.Condition),
            ["wanted"] = health.Wanted,
            ["running"] = health.Running,
            ["completed"] = health.Completed,
            ["updated"] = health.Updated,
            ["failures"] = health.FailuresInRow,
            ["faults"] = new JsonArray([.. health.Faults.Select(Of)]),
        };

    private static JsonObject Of(CountedFault counted) =>
        new()
        {
            ["cause"] = ObjectJson.Word(counted.Fault.Cause),
            ["detail"] = counted.Fault.Detail,
            ["tasks"] = counted.Tasks,
        };

    private JsonArray ListChanged(out int tasksRead)
    {
        lock (_lock)
        {
            ClusterNodes nodes = ClusterNodes.Of(_nodes);
            List<JsonNode> healths = [];
            tasksRead = 0;
            foreach (
                ServiceRecord service in _changed.Select(id => _services.GetValueOrDefault(id)).OfType<ServiceRecord>()
            )
            {
                Dictionary<TaskId, TaskRecord> tasks = _tasks.GetValueOrDefault(service.Id) ?? [];
                healths.Add(Of(service.Id, nodes.Judge(service, tasks.Values)));
                tasksRead += tasks.Count;
            }

            _changed.Clear();
            return new([.. healths]);
        }
    }

    private void Apply(object? record, bool isGone)
    {
        switch (record)
        {
            case TaskRecord task:
                Dictionary<TaskId, TaskRecord> tasks = _tasks.GetValueOrDefault(task.ServiceId) ?? [];
                Keep(tasks, task.Id, task, static one => one.Meta, isGone);
                _tasks[task.ServiceId] = tasks;
                _changed.Add(task.ServiceId);
                if (tasks.Count == 0)
                {
                    _tasks.Remove(task.ServiceId);
                }

                break;
            case ServiceRecord service:
                Keep(_services, service.Id, service, static one => one.Meta, isGone);
                _changed.Add(service.Id);
                break;
            case NodeRecord node:
                NodeRecord? before = _nodes.GetValueOrDefault(node.Id);
                Keep(_nodes, node.Id, node, static one => one.Meta, isGone);
                if (isGone || before?.Status.State != node.Status.State || before.Name != node.Name)
                {
                    _changed.UnionWith(_services.Keys);
                }

                break;
        }
    }
}
