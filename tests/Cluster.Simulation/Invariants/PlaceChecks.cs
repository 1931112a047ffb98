using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// No task loses its place to one of equal or lower priority. It remembers the places that it has seen tasks leave, and
/// shares no code with the scheduler.
/// </summary>
internal sealed class PlaceChecks(SimulationWorld world)
{
    /// <summary>For each slot that waits for its next task, the task that has ended and what it had reserved.</summary>
    private readonly SortedDictionary<SlotKey, (TaskRecord Task, Resources Reserved)> _left = [];

    private ulong _incarnation;

    public void Check(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        if (state.Incarnation != _incarnation)
        {
            _incarnation = state.Incarnation;
            _left.Clear();
        }

        (TaskRecord? Before, TaskRecord After)[] changes =
        [
            .. batch
                .Changes.Where(static change => change.After is TaskRecord)
                .Select(static change => ((TaskRecord?)change.Before, (TaskRecord)change.After!)),
        ];
        foreach ((TaskRecord? was, TaskRecord task) in changes)
        {
            if (task.WasPreempted && was is not { WasPreempted: true })
            {
                CheckPreemption(before, state, task);
            }

            if (was is { NodeId.IsNone: false } && !was.Status.State.IsTerminal() && task.Status.State.IsTerminal())
            {
                NoteEnd(before, task);
            }
        }

        foreach (SlotKey slot in _left.Keys.Where(slot => !StillWaits(state, _left[slot].Task)).ToArray())
        {
            _left.Remove(slot);
        }

        IEnumerable<TaskRecord> placed = changes
            .Where(static change => !change.After.NodeId.IsNone && change.Before?.NodeId != change.After.NodeId)
            .Select(static change => change.After);
        foreach (TaskRecord task in placed)
        {
            _left.Remove(new(task.ServiceId, task.Slot));
        }

        foreach (TaskRecord task in placed)
        {
            CheckRoom(state, task);
        }
    }

    private static int PriorityOf(StoreSnapshot state, TaskRecord task) =>
        state.GetService(task.ServiceId)?.Spec.Placement.Priority ?? 0;

    private static Resources ReservationOf(StoreSnapshot state, TaskRecord task) =>
        state.GetTemplate(task.Template)?.Resources.Reservations ?? default;

    /// <summary>Whether the slot wants a task, has none on a node since, and may have it on the same node.</summary>
    private static bool StillWaits(StoreSnapshot state, TaskRecord ended)
    {
        TaskRecord[] tasks = [.. state.TasksOfSlot(ended.ServiceId, ended.Slot)];
        TaskRecord? now = Array.Find(tasks, task => task.Id == ended.Id);
        bool hasNewerPlace = tasks.Any(task =>
            task.Id != ended.Id && !task.NodeId.IsNone && task.Meta.CreatedVersion >= ended.Meta.CreatedVersion
        );
        bool isWanted = tasks.Any(task =>
            task.DesiredState <= TaskState.Running && (task.NodeId.IsNone || task.Id == ended.Id)
        );
        return isWanted
            && !hasNewerPlace
            && now is not ({ WasPreempted: true } or { DesiredState: TaskState.Remove })
            && state.GetService(ended.ServiceId) is { Removing: false, Job: null } service
            && state.GetNode(ended.NodeId) is { } node
            && UpdateChecks.Suits(node, service);
    }

    private void NoteEnd(StoreSnapshot before, TaskRecord task)
    {
        Resources reserved = ReservationOf(before, task);
        if (reserved != default || task.Generic.Count + task.HostPorts.Count > 0)
        {
            SlotKey slot = new(task.ServiceId, task.Slot);
            if (!_left.TryGetValue(slot, out var known) || known.Task.Meta.CreatedVersion < task.Meta.CreatedVersion)
            {
                _left[slot] = (task, reserved);
            }
        }
    }

    private void CheckPreemption(StoreSnapshot before, StoreSnapshot state, TaskRecord victim)
    {
        world.Counts.Add("priority: task preempted");
        bool isForHigher = state.Tasks.Any(task =>
            before.GetTask(task.Id) is null or { NodeId.IsNone: true }
            && PriorityOf(state, task) > PriorityOf(state, victim)
        );
        BreachException.Require(
            isForHigher,
            Breach.PlaceLost,
            $"v{state.Version} preempts {Short.Of(state, victim)}, and no task of a higher priority waits"
        );
    }

    private void CheckRoom(StoreSnapshot state, TaskRecord placed)
    {
        var waiting = _left.Values.Where(one => one.Task.NodeId == placed.NodeId).ToArray();
        if (waiting.Length == 0 || state.GetNode(placed.NodeId) is not { } node)
        {
            return;
        }

        world.Counts.Add("priority: task placed beside a kept place");
        TaskRecord[] live = [.. state.TasksOfNode(node.Id).Where(static task => !task.Status.State.IsTerminal())];
        Resources needed = live.Select(task => ReservationOf(state, task))
            .Concat(waiting.Select(static one => one.Reserved))
            .Aggregate(static (sum, one) => sum + one);
        TaskRecord[] all = [.. live, .. waiting.Select(static one => one.Task)];
        bool fits =
            needed.NanoCpus <= node.Description.Resources.NanoCpus
            && needed.MemoryBytes <= node.Description.Resources.MemoryBytes
            && all.Sum(static task => task.Generic.Sum(static one => one.Count))
                <= node.Description.Generic.Sum(static one => one.Count)
            && !waiting.Any(one => placed.HostPorts.Any(port => IsFixed(port) && one.Task.HostPorts.Contains(port)));
        BreachException.Require(
            fits,
            Breach.PlaceLost,
            $"v{state.Version}: {Short.Of(state, placed)} takes the place of "
                + $"{string.Join(", ", waiting.Select(one => Short.Of(state, one.Task)))} on {node.Name}, "
                + $"where {needed} of {node.Description.Resources} are needed"
        );

        bool IsFixed(HostPort port) =>
            state.GetTemplate(placed.Template)!.Ports.Any(spec => spec.PublishedPort == port.PublishedPort);
    }
}
