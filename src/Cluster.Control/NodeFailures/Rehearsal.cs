using Cluster.Control.Dispatcher;
using Cluster.Control.Scheduler;
using Cluster.Control.Volumes;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.NodeFailures;

/// <summary>
/// Lets nodes fail in a private copy of the state. The real control loops make every decision, and this class stands in
/// for the agents, which do at once what they are told. The clock stands still where it can, so that schedules, the
/// scaler and timeouts add no changes of their own. An instance serves one run.
/// </summary>
internal sealed class Rehearsal(LeaderView leader, IReadOnlyList<NodeRecord> failed, CancellationToken ct)
{
    private readonly ControlLoops _loops = new(new() { ExplanationPeriod = TimeSpan.Zero });
    private readonly RehearsalIds _ids = new();
    private readonly Random _random = new(0);
    private readonly ImageSupply _images = new(leader.State, failed);

    /// <summary>It counts the leases from so long ago that all have expired.</summary>
    private readonly VolumeSupervisor _volumes = new(leader.Now + -VolumeLease.FailOverAfter);

    /// <summary>Agents act only on these, so a task that fails to start now is not assumed to recover.</summary>
    private readonly SortedSet<TaskId> _changedTasks = [];

    private StoreSnapshot _state = leader.State;
    private ClusterTime _now = leader.Now;

    /// <summary>Returns the state in which the cluster comes to rest.</summary>
    /// <param name="groups">The replicated volumes of the failed nodes, in the order in which they fail over.</param>
    /// <param name="overlap">Whether all failovers choose their targets before the first one has finished.</param>
    public StoreSnapshot Run(IReadOnlyList<VolumeGroup> groups, bool overlap)
    {
        // A real leader has read the state long before it misses the heartbeats.
        Settle();
        MarkDown();
        Settle();
        if (NodeReturn.EndOfAllWaits(_state, _now) is { } until)
        {
            _now = until;
            Settle();
        }

        foreach (VolumeGroup group in overlap ? groups : [])
        {
            FailOver(group, mayArrive: false);
        }

        foreach (VolumeGroup group in groups)
        {
            FailOver(group, mayArrive: true);
        }

        return _state;
    }

    /// <summary>Returns the state with the nodes down, and nothing else changed.</summary>
    public StoreSnapshot MarkDown()
    {
        foreach (NodeRecord node in failed)
        {
            Commit(transaction => NodeStatusUpdates.MarkDown(transaction, node.Id, "heartbeat failure"));
        }

        return _state;
    }

    private void Settle()
    {
        bool hasChanged;
        do
        {
            ct.ThrowIfCancellationRequested();
            hasChanged = Commit(transaction => _loops.Run(transaction, _ids, _random));
        } while (hasChanged || _loops.HasWork || Commit(ReportTasks));
    }

    private void FailOver(VolumeGroup group, bool mayArrive)
    {
        while (Commit(transaction => ReportVolumes(transaction, group, mayArrive)))
        {
            // The failure has aborted a move, and the next attempt has a back-off.
            if (group.Records(_state).Any(static volume => volume is { Phase: VolumePhase.Asking, Failures: > 0 }))
            {
                _now += MoveAndFailoverSteps.LongestRetry;
            }

            Settle();
        }
    }

    private void ReportTasks(WorkingTransaction transaction)
    {
        foreach (TaskRecord task in _changedTasks.Select(_state.GetTask).OfType<TaskRecord>())
        {
            if (task.HoldsNode() && _state.IsUp(task.NodeId) && NextStatus(task) is { } status)
            {
                TaskStatusUpdates.Apply(transaction, task.NodeId, [new(task.Id, status)]);
            }
        }

        _changedTasks.Clear();
    }

    private TaskStatus? NextStatus(TaskRecord task)
    {
        if (task.AssignedState >= TaskState.Shutdown)
        {
            return new() { State = TaskState.Shutdown };
        }

        if (task.Status.State < TaskState.Ready && _images.FindLack(_state, task) is { } lack)
        {
            return new() { State = TaskState.Rejected, Error = lack };
        }

        TaskState goal = task.DesiredState == TaskState.Running ? TaskState.Running : TaskState.Ready;
        return goal > task.Status.State ? new() { State = goal } : null;
    }

    private void ReportVolumes(WorkingTransaction transaction, VolumeGroup group, bool mayArrive)
    {
        foreach (VolumeRecord volume in group.Records(_state))
        {
            foreach (NodeId node in volume.Holders.Select(static holder => holder.NodeId).Where(_state.IsUp))
            {
                VolumeDuty duty = VolumeDuties.Of(volume, node)!.Duty;
                bool isDone = duty != VolumeDuty.Arrive || mayArrive;
                if (duty == VolumeDuty.Arrive && isDone)
                {
                    AddVolume(transaction, transaction.GetNode(node)!, volume);
                }

                VolumeCopy? copy = leader.Volumes.GetValueOrDefault(volume.Id)?.Volume.FindHolder(node)?.Copy;
                _volumes.Take(transaction, node, [new(volume.Id, volume.Epoch, duty) { IsDone = isDone, Copy = copy }]);
            }
        }
    }

    private static void AddVolume(WorkingTransaction transaction, NodeRecord node, VolumeRecord volume)
    {
        NodeInventory inventory = node.Description.Inventory.With(new HeldVolume(volume.Name, volume.Identity));
        transaction.Put(node with { Description = node.Description with { Inventory = inventory } });
    }

    /// <summary>Does the work of the sequencer. Returns whether anything has changed.</summary>
    private bool Commit(Action<WorkingTransaction> change)
    {
        WorkingTransaction transaction = new(_state, _now);
        change(transaction);
        if (transaction.IsEmpty)
        {
            return false;
        }

        _state = transaction.Seal();
        _loops.OnEvent(transaction.Version, _state.Version, transaction.Changes);
        IEnumerable<TaskRecord> tasks = transaction.Changes.Select(static one => one.After).OfType<TaskRecord>();
        _changedTasks.UnionWith(tasks.Select(static task => task.Id));
        return true;
    }

    /// <summary>Real ids are random, so they do not collide with these.</summary>
    private sealed class RehearsalIds : IIdSource
    {
        private UInt128 _last = UInt128.One << 127;

        public UInt128 Next() => ++_last;
    }
}
