using Cluster.Control.Members;
using Cluster.Control.Orchestrator;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Volumes;

/// <summary>What the managers do while a node replaces the files of a volume. Each command can be repeated.</summary>
public static class VolumeRestoreCommands
{
    /// <summary>
    /// Stops the tasks that use a volume, and creates their successors. The node holds those back until the files are
    /// replaced, or the user's command has ended. No spec changes, so nothing has to be undone.
    /// </summary>
    /// <returns>The names of the services whose tasks use the volume.</returns>
    public static Result<IReadOnlyList<string>> RestartTasks(
        WorkingTransaction transaction,
        string name,
        NodeId node,
        IIdSource ids,
        bool isPlanned = false
    )
    {
        VolumeUser[] users = FindUsers(transaction, name, node);
        if (isPlanned && FindMemberWait(transaction, users) is { } wait)
        {
            return ClusterError.FailedPrecondition(
                $"the tasks of volume {name} cannot stop now, try again later: a planned restart {wait.Text}"
            );
        }

        if (transaction.FindVolume(node, name) is { Move: not null })
        {
            return ClusterError
                .FailedPrecondition($"volume {name} is moving: try again when it has arrived")
                .With(ErrorReasons.NotYet);
        }

        SortedSet<string> services = new(StringComparer.Ordinal);
        IEnumerable<VolumeUser> live = users
            .Where(static user => user.Task.IsLive())
            .OrderBy(static user => (user.Task.Meta.CreatedVersion, user.Task.Id));
        foreach ((ServiceRecord service, TaskRecord task) in live)
        {
            services.Add(service.Spec.Name);
            if (!task.IsCurrent())
            {
                continue;
            }

            transaction.Put(task with { DesiredState = TaskState.Shutdown, ServesUntilReplaced = false });
            if (NeedsSuccessor(transaction, service, task))
            {
                transaction.Put(SuccessorOf(task, new TaskId(ids.Next()), transaction.Now));
            }
        }

        return services.ToList();
    }

    /// <summary>
    /// Begins a new epoch, in which the primary replicates at once. Older replicas have the files from before the
    /// restore, so no failover uses them.
    /// </summary>
    public static Result<VolumeRecord> NoteRestore(WorkingTransaction transaction, string name, NodeId node)
    {
        if (transaction.FindVolume(node, name) is not { Phase: not VolumePhase.Removing } volume)
        {
            return ClusterError.NotFound($"volume {name} has no replicas");
        }

        if (volume.Move is not null)
        {
            return ClusterError.FailedPrecondition($"volume {name} is moving");
        }

        VolumeRecord next = volume.Enter(volume.Phase, transaction.Now);
        if (transaction.Cluster is { FeatureLevel: >= FeatureLevels.Third })
        {
            next = next with { RestoredEpoch = next.Epoch };
        }

        VolumeLoop.Save(transaction, next, new TransactionWriter(transaction));
        return transaction.GetVolume(volume.Id)!;
    }

    private static VolumeUser[] FindUsers(StoreView view, string volume, NodeId node) =>
        [
            .. from task in view.TasksOfNode(node)
            let service = view.GetService(task.ServiceId)
            where service is not null && VolumeGroup.NamesOf(view, service, task.Template, task.Slot).Contains(volume)
            select new VolumeUser(service, task),
        ];

    private static MemberWait? FindMemberWait(StoreView view, VolumeUser[] users)
    {
        VolumeUser[] current = Array.FindAll(users, static user => user.Task.IsCurrent());
        return MemberSet
            .Of(view, current.Select(static user => user.Service))
            .Select(set => set.FindWait([.. current.Select(static user => WorkQueue.SlotOf(user.Task))]))
            .FirstOrDefault(static wait => wait is not null);
    }

    /// <summary>A job is repeated only if its restart policy allows that. A service always continues.</summary>
    private static bool NeedsSuccessor(StoreView view, ServiceRecord service, TaskRecord stopped)
    {
        if (service.Removing || view.TasksOfSlot(service.Id, stopped.Slot).Any(IsSuccessor))
        {
            return false;
        }

        return !service.Spec.Mode.IsJob() || RestartPolicyRules.WantsSuccessor(service, stopped);

        bool IsSuccessor(TaskRecord other) => other.IsCurrent() && other.SlotNode == stopped.SlotNode;
    }

    /// <summary>It starts when its predecessor has ended.</summary>
    private static TaskRecord SuccessorOf(TaskRecord stopped, TaskId id, ClusterTime now) =>
        new()
        {
            Id = id,
            ServiceId = stopped.ServiceId,
            Slot = stopped.Slot,
            SlotNode = stopped.SlotNode,
            Template = stopped.Template,
            DesiredState = TaskState.Ready,
            WaitsForOthers = stopped.WaitsForOthers,
            StartAfter = now,
            Status = TaskStatus.New with { Since = now, Message = $"the volume of {stopped.Id} is replaced" },
        };

    private sealed record VolumeUser(ServiceRecord Service, TaskRecord Task);
}
