using Cluster.Control.Members;
using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;

namespace Cluster.Control.Volumes;

/// <summary>
/// The state machine of a group of volumes: takes the next step of a move or a failover, for all of them in one
/// transaction. The home changes only in <see cref="Commit"/>, when the target has the complete volumes, so whatever
/// breaks before leaves the old home as the one that counts. An instance serves one step.
/// </summary>
internal sealed class MoveAndFailoverSteps(WorkingTransaction view, NodeSet load, VolumeGroup group, ReconcileContext context)
{
    public static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(5), LongestRetry = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long the move of one replica holds back that of the next, if its task does not come to run.
    /// </summary>
    private static readonly TimeSpan Turn = TimeSpan.FromMinutes(2);

    private readonly NodeRecord? _home = view.GetNode(group.Home);
    private readonly VolumeRecord[] _volumes = group.Records(view);
    private VolumeTargets? _targets;

    /// <summary>The time at which the next step is due without any change.</summary>
    public ClusterTime? Due { get; private set; }

    private VolumeTargets Targets => _targets ??= new(view, load, group);

    private bool IsHomeUp => _home is { Status.State: not NodeState.Down };

    private bool IsLost => _volumes.Length == group.Names.Count && _volumes.All(static volume => !volume.LostAt.IsNone);

    private string HomeName => _home?.Name ?? _volumes[0].NodeName;

    private NodeId Wanted =>
        _volumes.Select(static volume => volume.WantedNode).FirstOrDefault(static id => !id.IsNone);

    public void Take()
    {
        if (Array.Find(_volumes, static volume => volume.Move is not null) is { Move: { } move } first)
        {
            bool areTogether = _volumes.Length == group.Names.Count
                && _volumes.All(volume => volume.Phase == first.Phase && volume.Move?.Target == move.Target);
            if (areTogether) Continue(first.Phase, move);
            else Abort("its services now use other volumes", isFailure: false);
        }
        else if (IsLost && (IsWaitedFor() || _volumes.Any(static volume => volume.Phase == VolumePhase.Asking)))
        {
            FailOver();
        }
        else if (_volumes.Any(static volume => volume.IsClosed))
        {
            foreach (VolumeRecord volume in _volumes)
                if (volume is { Phase: VolumePhase.Asking } or { Phase: VolumePhase.Returning, IsDone: true })
                    Save(Settle(volume.Phase == VolumePhase.Returning ? volume with { SealedEpoch = 0 } : volume));
        }
        else if (group.FindMissing(view) is { } missing)
        {
            // A fenced volume fails over, to the wanted node if there is one.
            foreach (VolumeRecord volume in _volumes.Where(static volume => !volume.WantedNode.IsNone && !volume.IsGuarded))
                Save(Tell(volume with { WantedNode = default }, VolumeEvent.Failed, $"cannot move: {HomeName} lacks the data of {missing}"));
        }
        else if (_home is { Status.State: NodeState.Ready })
        {
            Begin(_home);
        }
    }

    private void Begin(NodeRecord home)
    {
        if (!Wanted.IsNone)
        {
            string? obstacle = Targets.FindPin() ?? Targets.FindObstacle(Wanted);
            if (obstacle is null) Copy(Wanted, "it was requested");
            else Change(
                volume => Tell(volume with { WantedNode = default }, VolumeEvent.Failed, $"cannot move: {obstacle}"));
        }
        else if (VolumeTargets.FindReason(view, group, home) is { } reason)
        {
            Result<NodeId> target = Targets.Choose();
            if (target.Error is { } error) Block($"cannot leave {home.Name}: {error.Message}");
            else if (MayRetry()) Copy(target.Value, reason);
            else Change(volume => volume with { KeepsTasks = home.Spec.Availability == NodeAvailability.Drain });
        }
        else if (_volumes.Any(static volume => volume is { NeedsRestart: true, WasRestarted: false }) && MayStop())
        {
            const string Reason = "its tasks restart once, so that the node can take snapshots of it";
            Change(volume => Tell(volume.Enter(VolumePhase.Stopping, context.Now), VolumeEvent.Moving, Reason) with
            {
                Move = new(group.Home, Reason),
                WasRestarted = true,
            });
        }
        else
        {
            foreach (VolumeRecord volume in _volumes)
                Save(volume with { Failures = 0, Event = volume.Event is { Action: VolumeEvent.Blocked }
                    ? null : volume.Event });
        }
    }

    private void Copy(NodeId target, string reason) => Change(volume =>
        Tell(volume.Enter(VolumePhase.Copying, context.Now), VolumeEvent.Moving,
            $"moves from {_home!.Name} to {NameOf(target)}, because {reason}").With(AsTarget(volume, target)) with
        {
            Move = new(target, reason) { Source = group.Home },
            KeepsTasks = _home.Spec.Availability == NodeAvailability.Drain,
        });

    private void Continue(VolumePhase phase, VolumeMove move)
    {
        bool isDone = _volumes.All(static volume => volume.IsDone);
        if (phase == VolumePhase.Copying && (Wanted.IsNone
            ? _home is null || VolumeTargets.FindReason(view, group, _home) is null
            : Wanted != move.Target))
        {
            Abort("it is no longer needed", isFailure: false);
        }
        else if (move.IsFailover && !IsLost)
        {
            Abort($"{HomeName} is back", isFailure: false);
        }
        else if (FindFailure(phase, move) is { } failure)
        {
            Abort(failure, isFailure: true);
        }
        else if (phase == VolumePhase.Stopping)
        {
            StopTasks();
            if (group.Tasks.Count > 0) return;
            if (move.Target == group.Home) Change(volume => volume.Enter(VolumePhase.Preparing, context.Now));
            else Change(Seal);
        }
        else if (isDone)
        {
            if (phase == VolumePhase.Arriving) Commit(move);
            else if (phase == VolumePhase.Sealing) Change(volume => volume.Enter(VolumePhase.Arriving, context.Now));
            else if (phase == VolumePhase.Preparing) Change(volume => Settle(volume with { NeedsRestart = false }));
            else if (MayStop()) Change(volume => volume.Enter(VolumePhase.Stopping, context.Now));
        }
    }

    private string? FindFailure(VolumePhase phase, VolumeMove move)
    {
        // A target that has the last snapshot needs the home no longer.
        if (phase != VolumePhase.Arriving)
        {
            if (!IsHomeUp) return $"{HomeName} is down";
            if (group.FindMissing(view) is { } missing) return $"{HomeName} lacks the data of {missing}";
            if (Array.Find(_volumes, static volume => volume.Error.Length > 0) is { } failed)
                return $"{HomeName}: {failed.Error}";
        }

        if (move.Target == group.Home) return null;
        string? error = _volumes.Select(volume => volume.FindHolder(move.Target)?.Error)
            .FirstOrDefault(static text => text is { Length: > 0 });
        return Targets.FindAbsence(move.Target) ?? (error is null ? null : $"{NameOf(move.Target)}: {error}")
            ?? (phase == VolumePhase.Copying
                ? Targets.FindPin() ?? Targets.FindObstacle(move.Target)
                : Targets.FindNamesake(move.Target, isRestoring: phase == VolumePhase.Arriving));
    }

    /// <summary>All volumes get the same epoch, by which a failover knows that their snapshots belong together.</summary>
    private VolumeRecord Seal(VolumeRecord volume)
    {
        VolumeRecord next = volume.Enter(VolumePhase.Sealing, context.Now) with { Epoch = _volumes.Max(static one => one.Epoch) + 1 };
        return next with { SealedEpoch = next.Epoch,
            Move = volume.Move! with { Snapshot = new(new(next.Epoch, 0), context.Now) } };
    }

    /// <summary>Each slot keeps one successor, which the scheduler places when the volumes are open again.</summary>
    private void StopTasks()
    {
        foreach (TaskRecord known in group.Tasks.OrderBy(static task => (task.Meta.CreatedVersion, task.Id.Value)))
        {
            if (view.GetTask(known.Id) is not { } task) continue;
            if (task.IsPrePull()) PrePull.End(task, context);
            if (!task.IsCurrent()) continue;
            if (view.GetService(task.ServiceId) is { Removing: false } service
                && !view.TasksOfSlot(task.ServiceId, task.Slot).Any(other => other.Id != task.Id && other.IsCurrent()))
                TaskReplacement.AwayFromNode(service, task, waitForEnd: true, $"volume of {task.Id} moves", context);
            else
                TaskReplacement.Retire(task, context);
        }
    }

    /// <summary>Members obey their limit. The replicas of another service stop for their moves one after the other.</summary>
    private bool MayStop()
    {
        if (MemberSet.Of(view, group.Services(view)).Any(set => set.FindWait(group.Slots) is not null)) return false;
        foreach (ServiceRecord service in group.Services(view).Where(service => MemberSet.ServicesOf(view, service).Count == 0))
        {
            foreach (VolumeClaim claim in view.VolumeClaimsOfService(service.Spec.Name))
            {
                if (group.Slots.Contains(new(service.Id, claim.Key.Slot))
                    || view.FindVolume(claim.NodeId, claim.Key.Volume) is not { Event: not null } other
                    || other.Phase == VolumePhase.Copying || other.Since + Turn <= context.Now) continue;
                if (!other.IsClosed && view.TasksOfSlot(service.Id, claim.Key.Slot)
                    .All(static task => !task.IsCurrent() || task.Status.State == TaskState.Running)) continue;
                if (other.Event.Action == VolumeEvent.Blocked) continue;
                Due = other.Since + Turn;
                return false;
            }
        }

        return true;
    }

    /// <summary>A volume that no task waits for stays with its node, which may return with everything.</summary>
    private bool IsWaitedFor() => !Wanted.IsNone || _home is null or { Spec.Availability: NodeAvailability.Drain }
        || group.Slots.Any(slot => view.TasksOfSlot(slot.ServiceId, slot.Slot).Any(static task => task.IsCurrent()));

    private void FailOver()
    {
        StopTasks();
        if (_volumes.Any(static volume => volume.Phase != VolumePhase.Asking))
        {
            Change(volume => volume.Enter(VolumePhase.Asking, context.Now));
            return;
        }

        // Every holder that is up has to answer, because it may have the newest copy.
        if (_volumes.Any(volume => volume.Holders.Any(holder => IsUp(holder) && holder.Answered != volume.Epoch)))
            return;
        if (Array.Find(_volumes, volume => NewestOf(volume, default) is null) is { } without)
        {
            Block($"cannot fail over from {HomeName}: no node that is up has a complete copy of {without.Name}");
            return;
        }

        // Removing the primary's node is the user's statement that it is off.
        if (_home is { Status.HasLeft: false } && _volumes.Any(WitnessRules.MayBeExtended))
        {
            Block($"cannot fail over from {HomeName}: {WitnessRules.Explain(HomeName)}");
            return;
        }

        Result<NodeId> target = Targets.Choose();
        if (target.Error is { } error) Block($"cannot fail over from {HomeName}: {error.Message}");
        if (!target.IsOk || !MayRetry()) return;
        foreach (VolumeRecord volume in _volumes)
        {
            if (FailoverRules.FindStaleness(volume, NewestOf(volume, default)!.Copy!, NameOf(target.Value)) is not { } why) continue;
            Block(why);
            return;
        }

        Change(volume =>
        {
            VolumeHolder source = NewestOf(volume, target.Value)!;
            return volume.Enter(VolumePhase.Arriving, context.Now).With(AsTarget(volume, target.Value)) with
            {
                Move = new(target.Value, $"{HomeName} is lost") { Source = source.NodeId, Snapshot = source.Copy,
                    IsFailover = true },
                Event = volume.Event is { Action: VolumeEvent.Blocked } ? null : volume.Event,
            };
        });
    }

    /// <summary>Prefers a round of which all volumes have a replica: a database does not start with a log of another instant.</summary>
    private VolumeHolder? NewestOf(VolumeRecord volume, NodeId preferred) =>
        ReplicasOf(volume).MaxBy(holder => (IsWholeRound(volume, holder.Copy!), holder.Copy!.Stamp, holder.NodeId == preferred));

    private bool IsWholeRound(VolumeRecord volume, VolumeCopy copy) => !volume.Group.IsNone
        && _volumes.All(other => other.Group != volume.Group || ReplicasOf(other).Any(holder => copy.IsSameRound(holder.Copy!)));

    private IEnumerable<VolumeHolder> ReplicasOf(VolumeRecord volume) =>
        volume.Holders.Where(holder => IsUp(holder) && holder.Copy?.Stamp.Epoch >= volume.RestoredEpoch);

    private bool IsUp(VolumeHolder holder) => view.GetNode(holder.NodeId) is { Status.State: not NodeState.Down };

    private void Commit(VolumeMove move)
    {
        string from = HomeName, to = NameOf(move.Target);
        NodeRecord target = view.GetNode(move.Target)!;

        // Until the target has described the new volumes, they would count as missing.
        bool describesAll = target.Description is { IdentifiesVolumes: true, Inventory.IsIncomplete: false };
        if (describesAll && group.Names.Any(name => target.LiveVolume(name) is null)) return;
        VolumeIdentity IdentityOf(string name) => target.LiveVolume(name)?.Identity ?? default;
        foreach (VolumeClaim claim in view.VolumeClaimsOfNode(group.Home)
            .Where(claim => group.Names.Contains(claim.Key.Volume)))
        {
            context.Put(claim, claim with { NodeId = move.Target, Since = context.Now, FormerNode = from, Identity = IdentityOf(claim.Key.Volume) });
        }

        Change(volume =>
        {
            VolumeCopy copy = volume.Move!.Snapshot!;
            VolumeLoss? loss = move.IsFailover
                ? FailoverRules.LossOf(volume, from, Dated("lost")) : null;
            VolumeHolder former =
                new(group.Home) { Copy = loss is null ? copy : null, RetireAs = loss?.Snapshot ?? "" };
            VolumeRecord next = new()
            {
                Id = volume.Id,
                Name = volume.Name,
                NodeId = move.Target,
                NodeName = to,
                Identity = IdentityOf(volume.Name),
                Epoch = volume.Epoch + 1,
                Since = context.Now,
                Asked = volume.Asked,
                Policy = volume.Policy,
                Images = volume.Images,
                Group = volume.Group,
                RestoredEpoch = volume.RestoredEpoch,
                Holders = volume.Without(move.Target).With(former).Holders,
                IsGuarded = volume.HasCopies, // no task starts there before the node has this assignment
                Loss = loss ?? volume.Loss,
            };
            bool isApart = loss is { IsNothingLost: false } && _volumes.Any(other => !copy.IsSameRound(other.Move!.Snapshot!));
            string caveat = isApart ? "; the replicas of the task's other volumes were not all from the same instant" : "";
            return loss is null
                ? Tell(next, VolumeEvent.Moved, $"has moved from {from} to {to}")
                : Tell(next, VolumeEvent.Failover, $"has failed over from {from} to {to}; {VolumeTexts.Of(loss)}{caveat}");
        });
    }

    private void Abort(string why, bool isFailure)
    {
        foreach (VolumeRecord known in _volumes)
        {
            if (known.Move is not { } move) continue;
            VolumeRecord volume = known;

            // The target may have restored the snapshot already.
            if (volume.Phase == VolumePhase.Arriving && volume.FindHolder(move.Target) is { } target)
                volume = volume.With(target with { RetireAs = Dated("unused") });
            if (isFailure) volume = volume with { Failures = volume.Failures + 1, FailedNode = move.Target };
            if (isFailure || volume.WantedNode == move.Target) volume = volume with { WantedNode = default };
            string what = move.Target == group.Home
                ? "was not prepared for snapshots" : $"has not moved to {NameOf(move.Target)}";
            Save(Tell(Settle(volume), VolumeEvent.Failed, $"{what}: {why}"));
        }
    }

    /// <summary>Opens the volume on its home, which first has to restore it if it may have sealed it.</summary>
    private VolumeRecord Settle(VolumeRecord volume) =>
        volume.Enter(volume.SealedEpoch > 0 ? VolumePhase.Returning : VolumePhase.Settled, context.Now)
            with { Move = null };

    private bool MayRetry()
    {
        foreach (VolumeRecord volume in _volumes.Where(static volume => volume.Failures > 0))
        {
            ClusterTime due = volume.Since + BackOff.After(volume.Failures, FirstRetry, LongestRetry);
            if (due > context.Now) Due = due;
        }

        return Due is null;
    }

    private void Block(string why) => Change(volume =>
        volume.Event is { Action: VolumeEvent.Blocked } told && told.Message == why
            ? volume : Tell(volume, VolumeEvent.Blocked, why));

    private static VolumeHolder AsTarget(VolumeRecord volume, NodeId target) =>
        (volume.FindHolder(target) ?? new(target)) with { IsLeaving = false, Error = "" };

    private VolumeRecord Tell(VolumeRecord volume, string action, string message) =>
        volume with { Event = new(action, message, context.Now) };

    private string NameOf(NodeId node) => VolumeTexts.NameOf(view, node);

    private string Dated(string reason) => VolumeSnapshotNames.Dated(reason, context.Now.ToUtc());

    /// <summary>Changes all volumes of the group, and creates the records that they lack.</summary>
    private void Change(Func<VolumeRecord, VolumeRecord> change)
    {
        foreach (string name in group.Names) Save(change(group.RecordOf(view, name)));
    }

    private void Save(VolumeRecord volume) => VolumeLoop.Save(view, volume, context);
}
