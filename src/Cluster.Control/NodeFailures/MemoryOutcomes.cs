using Cluster.Model.Parsing;

namespace Cluster.Control.NodeFailures;

/// <summary>The memory that the nodes have recorded during the last minute, in bytes.</summary>
/// <param name="Nodes">What each machine uses. One that has not answered is missing.</param>
/// <param name="Services">What all tasks of each service use together.</param>
public sealed record RecordedMemory(
    IReadOnlyDictionary<NodeId, long> Nodes,
    IReadOnlyDictionary<ServiceId, long> Services
);

/// <summary>
/// The scheduler places a task without a reservation anywhere. This finds those that would not fit in the memory of their
/// new node, judging by what the service's tasks use now.
/// </summary>
internal sealed class MemoryOutcomes
{
    private readonly SortedDictionary<SlotKey, string> _unfit = [];
    private readonly SortedSet<ServiceId> _unknown = [];

    /// <param name="usage">Null leaves memory to the reservations.</param>
    public MemoryOutcomes(StoreView before, StoreView after, RecordedMemory? usage)
    {
        foreach (NodeRecord node in after.Nodes.Where(node => usage is not null && after.IsUp(node.Id)))
        {
            Fill(before, after, usage!, node);
        }
    }

    /// <summary>Returns why the slot's new task does not fit, or null.</summary>
    public string? FindLack(TaskRecord task) => _unfit.GetValueOrDefault(WorkQueue.SlotOf(task));

    public IEnumerable<string> NotesOf(ServiceId service) =>
        _unknown.Contains(service)
            ? ["it has no memory reservation, and no usage is recorded for it or its new node"]
            : [];

    private static long ReservationOf(StoreView view, TaskRecord task) =>
        view.GetTemplate(task.Template)?.Resources.Reservations.MemoryBytes ?? 0;

    private static long? UsageOf(StoreView before, RecordedMemory usage, ServiceId service)
    {
        int running = before.TasksOfService(service).Count(static task => task.IsRunning());
        return running > 0 && usage.Services.TryGetValue(service, out long bytes) ? bytes / running : null;
    }

    /// <summary>A node evicts the task that is furthest above its reservation, so the largest ones lose.</summary>
    private void Fill(StoreView before, StoreView after, RecordedMemory usage, NodeRecord node)
    {
        TaskRecord[] arriving =
        [
            .. after.TasksOfNode(node.Id).Where(task => task.IsGoing() && before.GetTask(task.Id) is null),
        ];
        long free = node.Description.Resources.MemoryBytes - usage.Nodes.GetValueOrDefault(node.Id);
        free -= arriving.Sum(task => ReservationOf(after, task));
        var unreserved = arriving
            .Where(task => ReservationOf(after, task) == 0)
            .Select(task => (Task: task, Bytes: UsageOf(before, usage, task.ServiceId)))
            .OrderBy(static one => one.Bytes);
        foreach ((TaskRecord task, long? bytes) in unreserved)
        {
            if (bytes is null || !usage.Nodes.ContainsKey(node.Id))
            {
                _unknown.Add(task.ServiceId);
            }
            else if (bytes > free)
            {
                _unfit[WorkQueue.SlotOf(task)] =
                    $"it has no memory reservation and uses {Format(bytes.Value)}, but node {node.Name} would have "
                    + $"{Format(Math.Max(0, free))} free, and would evict a task";
            }
            else
            {
                free -= bytes.Value;
            }
        }

        static string Format(long bytes) => ByteSize.Format(bytes >> 20 << 20);
    }
}
