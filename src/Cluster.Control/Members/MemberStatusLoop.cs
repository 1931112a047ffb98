using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;
using Cluster.Control.Volumes;

namespace Cluster.Control.Members;

/// <summary>
/// Writes into a member's task what only its whole set can tell: why an operation does not stop it yet
/// (<see cref="TaskRecord.Hold"/>), and whether another service has the primary (<see cref="TaskRecord.HasPrimaryInGroup"/>).
/// Clients then need only the tasks of one service to judge it.
/// </summary>
internal sealed class MemberStatusLoop : IControlLoop
{
    /// <summary>The services that have members.</summary>
    private readonly SortedSet<ServiceId> _services = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Row is TaskRecord task)
        {
            bool isMarked = task.Hold.Length > 0 || task.HasPrimaryInGroup;
            if (isMarked || (_services.Contains(task.ServiceId) && MemberSet.MayChange(change)))
            {
                queue.Services.Add(task.ServiceId);
            }
        }
        else if (change.Row is ServiceRecord service)
        {
            OnService(service, change, queue);
        }
        else if (change.Table == Table.Cluster || MemberSet.MayChange(change))
        {
            queue.Services.UnionWith(_services);
        }
    }

    public void Reset() => _services.Clear();

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        while (queue.Services.Count > 0 && context.MayStart(1))
        {
            ServiceId id = queue.Services.Min;
            if (transaction.GetService(id) is { } service && !Write(service, context))
            {
                break;
            }

            queue.Services.Remove(id);
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,
        };
    }

    private void OnService(ServiceRecord service, Change change, WorkQueue queue)
    {
        // The services of a group that it has left may have waited for it.
        if (change.Before is ServiceRecord { Spec.Members.Group.Length: > 0 })
        {
            queue.Services.UnionWith(_services);
        }

        bool hadMembers = _services.Remove(service.Id);
        bool hasMembers = change.After is not null && service.Spec.HasMembers() && _services.Add(service.Id);
        if (hadMembers || hasMembers)
        {
            queue.Services.Add(service.Id);
        }
    }

    /// <summary>Returns false if the budget ran out.</summary>
    private static bool Write(ServiceRecord service, ReconcileContext context)
    {
        StoreView view = context.View;
        MemberSet? set = MemberSet.Of(view, service);
        Dictionary<TaskId, string> holds = set is null ? [] : FindHolds(view, set);
        TaskRecord[] tasks = [.. (set?.Services ?? [service]).SelectMany(one => view.TasksOfService(one.Id))];
        context.Examined(tasks.Length);
        foreach (TaskRecord task in tasks)
        {
            string hold = holds.GetValueOrDefault(task.Id, "");
            bool hasPrimaryInGroup = task.IsGoing() && set?.HasPrimaryBeside(task.ServiceId) == true;
            if (task.Hold == hold && task.HasPrimaryInGroup == hasPrimaryInGroup)
            {
                continue;
            }

            if (!context.HasRoom(1))
            {
                return false;
            }

            context.Put(task, task with { Hold = hold, HasPrimaryInGroup = hasPrimaryInGroup });
        }

        return true;
    }

    /// <summary>One task for each node and operation is enough, and keeps the writes few in a large service.</summary>
    private static Dictionary<TaskId, string> FindHolds(StoreView view, MemberSet set)
    {
        Dictionary<TaskId, string> holds = [];
        if (!set.Unavailable.Any())
        {
            return holds;
        }

        Member[] running = [.. set.Members.Where(static member => member.IsRunning)];
        foreach (
            Member member in running.Where(member => IsOutdated(view, member)).DistinctBy(static one => one.Service.Id)
        )
        {
            UpdatePolicy policy = UpdateFailureRules.PolicyOf(view, member.Service);
            if (
                set.FindUpdateWait(member.Task, policy) is { } wait
                && !wait.Awaited.All(one => IsBeingUpdated(one, member.Service))
            )
            {
                holds[member.Task.Id] = $"the update of {member.Name} {wait.Text}";
            }
        }

        foreach (Member member in running.Where(member => IsToMove(view, member.Task)))
        {
            if (set.FindWait([member.Key]) is { } wait)
            {
                holds[member.Task.Id] = $"the move of {member.Name} {wait.Text}";
            }
        }

        IEnumerable<Member> drained = running.Where(member => TaskHandover.IsDrained(view, member.Task));
        foreach (Member member in drained.DistinctBy(static one => one.Task.NodeId))
        {
            if (set.FindDrainWait(member.Task) is { } wait)
            {
                holds[member.Task.Id] = $"the drain of {member.Name} {wait.Text}";
            }
        }

        return holds;
    }

    private static bool IsOutdated(StoreView view, Member member)
    {
        (ServiceRecord service, TaskRecord task) = (member.Service, member.Task);
        if (service is not { Update: { IsGoingOn: true, Trial: null }, Gate: null } || !task.IsReady)
        {
            return false;
        }

        bool isBeingReplaced = member.Slot.Current.Id != task.Id && !member.Slot.Current.NodeId.IsNone;
        return !isBeingReplaced
            && (
                task.Template != service.Template
                || TaskHandover.IsMoved(service, task)
                || TaskHandover.IsMisplaced(view, task, PlacementConstraints.Of(service.Spec.Placement))
            );
    }

    /// <summary>Waiting for the previous step is the normal course of an update. That step has a deadline, and shows its own errors.</summary>
    private static bool IsBeingUpdated(Member member, ServiceRecord waiting) =>
        member.Service.Update is { IsGoingOn: true }
        && member.Task is { StartAfter.IsNone: true, Status.State: < TaskState.Running } task
        && task.Template == member.Service.Template
        && (
            member.Service.Id == waiting.Id
            || !TaskReplacement.HasNoPlace(task)
            || task.Status.Cause == TaskCause.AwaitingPredecessor
        );

    private static bool IsToMove(StoreView view, TaskRecord task) =>
        VolumeGroup
            .RecordsOf(view, task)
            .Any(static volume =>
                volume is { Phase: VolumePhase.Copying, IsDone: true } or { NeedsRestart: true, WasRestarted: false }
            );
}
