using Cluster.Agent.Runtime;
using Cluster.Agent.State;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Creates a <see cref="StoredTask"/> for each assignment and each container found on the machine. Containers without
/// an assignment wait here until the assignments are verified; until then, the agent itself may have lost the
/// assignment.
/// </summary>
internal sealed class TaskAdopter(TaskStore store, TaskController machine, AgentState remembered)
{
    /// <summary>
    /// A task's ports and generic resources never change, but managers of another incarnation may have given it
    /// different ones.
    /// </summary>
    private const string OtherPlace = "the cluster was restored, and gave the task other ports or resources than its container has";

    private readonly SortedDictionary<TaskId, RuntimeTask> _unknown = [];
    private SortedSet<TaskId> _cleared = [.. remembered.Statuses.Where(task => task.IsCleared).Select(task => task.TaskId)];

    public bool IsVerified { get; private set; }

    /// <summary>
    /// Whether there are containers whose network is unknown. They keep that network until they are removed.
    /// </summary>
    public bool HasUnknownContainers =>
        _unknown.Count > 0 || store.All.Any(task => task is { Assignment: null, Presence: not ContainerPresence.Cleared });

    public void MachineListed(IReadOnlyList<RuntimeTask> found, AssignmentStore assignments, ClusterTime now)
    {
        if (machine.IsAdopted) return;
        machine.IsAdopted = true;
        foreach (RuntimeTask task in found) _unknown[task.TaskId] = task;
        foreach (StoredTask task in store.All.ToArray()) Adopt(task, now);
        _cleared = [];
        RemoveUnknown(assignments, now);
        foreach (StoredTask task in store.All.ToArray()) machine.Advance(task, now);
    }

    /// <summary>Handles a new or changed assignment.</summary>
    public void Assign(TaskAssignment assignment, StatusReporter reporter, ClusterTime now)
    {
        TaskState observed = InAgentsWords(assignment.ObservedState);
        StoredTask? task = store.Find(assignment.TaskId);
        if (task is null)
        {
            task = new StoredTask(assignment.TaskId, assignment, TaskStatus.New);
            store.Add(task);
            store.Enter(task, Greater(TaskState.Accepted, observed), "accepted", now);
            if (machine.IsAdopted) Adopt(task, now);
        }
        else
        {
            bool isBack = task.IsLeaving;
            bool isOther = task.Presence is not (ContainerPresence.None or ContainerPresence.Cleared) && task.Assignment is { } before
                && (before.HostPorts != assignment.HostPorts || before.Generic != assignment.Generic);
            task.Assignment = assignment;
            task.IsLeaving = false;
            if (isOther && !task.IsTerminal && !observed.IsTerminal()) store.Enter(task, TaskState.Failed, "lost", now, OtherPlace);
            else if (!task.IsTerminal && observed > task.Status.State) CatchUp(task, observed, now);
            else if (isBack) store.Restore(task);
            else if (observed < task.Status.State) reporter.Add(task.Id);
        }

        machine.Advance(task, now);
    }

    /// <summary>Handles a task that is no longer assigned to this node.</summary>
    public void Leave(TaskId taskId, ClusterTime now)
    {
        if (store.Find(taskId) is not { } task) return;
        task.IsLeaving = true;
        machine.Advance(task, now);
    }

    public void Verified(AssignmentStore assignments, ClusterTime now)
    {
        IsVerified = true;
        RemoveUnknown(assignments, now);
    }

    private void Adopt(StoredTask task, ClusterTime now)
    {
        _unknown.Remove(task.Id, out RuntimeTask? found);
        bool isGone = found is null or { State: RuntimeTaskState.Absent };
        if (isGone && machine.Restarter.TryHoldAfterBoot(task, now)) return;
        Adoption.Adopt(task, found, _cleared.Contains(task.Id), store, now);
        machine.HoldPorts(task);
    }

    /// <summary>
    /// Adopts the managers' state, which is ahead of the agent's: they have ended the task, or the agent has lost its
    /// stored state.
    /// </summary>
    private void CatchUp(StoredTask task, TaskState observed, ClusterTime now)
    {
        bool isLost = machine.IsAdopted && observed is TaskState.Starting or TaskState.Running && !task.MayRun
            && task.Presence != ContainerPresence.Started;
        if (isLost) store.Enter(task, TaskState.Failed, "lost", now, Adoption.Gone);
        else store.Enter(task, observed, observed.IsTerminal() ? "stopped by the managers" : task.Status.Message, now, pid: task.Status.Pid);
    }

    private void RemoveUnknown(AssignmentStore assignments, ClusterTime now)
    {
        if (!IsVerified || !machine.IsAdopted) return;
        foreach (RuntimeTask found in _unknown.Values.Where(found => !assignments.Contains(found.TaskId)).ToArray())
        {
            _unknown.Remove(found.TaskId);
            StoredTask task = new(found.TaskId, assignment: null, TaskStatus.New)
            {
                IsLeaving = true,
                Presence = ContainerPresence.Partial,
                MayRun = found.State == RuntimeTaskState.Running,
            };
            store.Add(task);
            machine.Advance(task, now);
        }
    }

    /// <summary>
    /// Only managers may mark a task Orphaned. Managers of another incarnation have not done so, so the agent reports
    /// Failed instead.
    /// </summary>
    private static TaskState InAgentsWords(TaskState observed) => observed > TaskState.Rejected ? TaskState.Failed : observed;

    private static TaskState Greater(TaskState a, TaskState b) => a > b ? a : b;
}
