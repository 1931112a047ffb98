using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Members;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>The limit on unavailable members and the addresses of their slots, at each commit. It shares no code with the loops.</summary>
internal sealed class MemberChecks(SimulationWorld world)
{
    public void Check(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        if (before.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            return;
        }

        foreach (Change change in batch.Changes)
        {
            if (change is { Before: null, After: AddressClaim claim })
            {
                CheckInheritance(state, claim);
            }

            if (
                change.After is TaskRecord task
                && (change.Before as TaskRecord)?.NodeId != task.NodeId
                && !task.NodeId.IsNone
            )
            {
                CheckAddresses(before, state, task);
            }
        }

        // Commands such as a restore stop tasks because the user says so.
        if (batch.Changes.Any(static change => change.After is RequestRecord))
        {
            return;
        }

        IEnumerable<ServiceRecord> touched = batch.Changes.Any(static change => change.Table == Table.Volumes)
            ? state.Services
            : batch
                .Changes.Select(static change => change.Row)
                .OfType<TaskRecord>()
                .Select(task => state.GetService(task.ServiceId))
                .OfType<ServiceRecord>();
        foreach (
            ServiceRecord service in touched
                .Where(static one => one is { Removing: false, IsHeld: false } && one.Spec.KeepsAddresses())
                .Distinct()
        )
        {
            CheckLimit(before, state, service);
        }
    }

    private static void CheckInheritance(StoreSnapshot state, AddressClaim claim)
    {
        string network = state.GetNetwork(claim.Key.NetworkId)!.Spec.Name;
        if (
            state.SlotAddresses.FirstOrDefault(one => one.Key.Network == network && one.Address == claim.Key.Address)
            is not { } reserved
        )
        {
            return;
        }

        bool isOfSlot =
            state.GetTask(new TaskId(claim.Owner)) is { } task
            && task.Slot == reserved.Key.Slot
            && state.GetService(task.ServiceId)!.Spec.Name == reserved.Key.Service;
        BreachException.Require(
            isOfSlot,
            Breach.AddressNotKept,
            $"v{state.Version}: another owner gets {claim.Key.Address} of {reserved.Key}"
        );
    }

    /// <summary>A task that gets its node must have the addresses of the task that it follows.</summary>
    private void CheckAddresses(StoreSnapshot before, StoreSnapshot state, TaskRecord task)
    {
        ServiceRecord service = state.GetService(task.ServiceId)!;
        TaskRecord? previous = before
            .TasksOfSlot(task.ServiceId, task.Slot)
            .Where(other =>
                other.Id != task.Id
                && !other.NodeId.IsNone
                && other.DesiredState is < TaskState.Remove and not TaskState.Complete
            )
            .MaxBy(static other => other.Meta.CreatedVersion);

        // An earlier spec may have kept no addresses, and the task may be from then.
        if (
            previous is null
            || service.Removing
            || !service.Spec.KeepsAddresses()
            || previous.Meta.CreatedVersion < service.SpecVersion
        )
        {
            return;
        }

        foreach (
            AttachedAddress address in task.Addresses.Where(static one => one.NetworkId != NetworkRecord.IngressId)
        )
        {
            if (
                previous.Addresses.FirstOrDefault(one => one.NetworkId == address.NetworkId) is
                { NetworkId.IsNone: false } former
            )
            {
                world.Counts.Add("member: address is kept");
                BreachException.Require(
                    former == address,
                    Breach.AddressNotKept,
                    $"v{state.Version}: {Short.Of(state, task)} has {address.Address}, and its predecessor had {former.Address}"
                );
            }
        }
    }

    private void CheckLimit(StoreSnapshot before, StoreSnapshot state, ServiceRecord service)
    {
        string group = service.Spec.Members.Group;
        ServiceRecord[] set =
        [
            .. state.Services.Where(other =>
                other.Id == service.Id
                || (
                    group.Length > 0
                    && !other.Removing
                    && other.Spec.Members.Group == group
                    && other.Spec.Labels.Get(StackRecord.Label) == service.Spec.Labels.Get(StackRecord.Label)
                )
            ),
        ];
        SlotKey[] slots =
        [
            .. set.SelectMany(one => state.TasksOfService(one.Id))
                .Where(static task => task.DesiredState < TaskState.Remove)
                .Select(static task => new SlotKey(task.ServiceId, task.Slot))
                .Distinct(),
        ];
        SlotKey[] unavailable = Array.FindAll(slots, slot =>
            !IsAvailable(state, slot) && before.TasksOfSlot(slot.ServiceId, slot.Slot).Any()
        );
        SlotKey[] stopped = Array.FindAll(unavailable, slot =>
            slot.ServiceId == service.Id && IsStoppedOnPurpose(before, state, slot)
        );
        int others =
            unavailable.Count(slot => !IsAvailable(before, slot) && !IsDone(before, slot))
            + slots.Except(unavailable).Count(slot => IsLate(before, slot) && IsLate(state, slot));
        if (stopped.Length == 0)
        {
            return;
        }

        world.Counts.Add("member: stopped within the limit");
        int limit = set.Max(static one => one.Spec.Members.MaxUnavailable) is > 0 and var given
            ? given
            : DefaultLimitOf(before, service);
        bool goTogether =
            others == 0
            && service.Spec.Container.Mounts.Any(static mount =>
                !mount.Source.Contains("Slot", StringComparison.Ordinal)
            );
        BreachException.Require(
            stopped.Length + others <= limit || goTogether || HasOneNode(state, set),
            Breach.TooManyUnavailable,
            $"v{state.Version} stops {stopped.Length} members of {service.Spec.Name} while {others} are unavailable, with a limit of {limit}"
        );
    }

    /// <summary>The update may have ended or turned into a rollback in the same transaction.</summary>
    private static int DefaultLimitOf(StoreSnapshot before, ServiceRecord service)
    {
        ServiceRecord[] versions = [service, before.GetService(service.Id) ?? service];
        return versions.Max(one => one.Update is { IsGoingOn: true } ? WidthOf(UpdateChecks.PolicyOf(before, one)) : 1);

        static int WidthOf(UpdatePolicy policy) => policy.Parallelism == 0 ? int.MaxValue : policy.Parallelism;
    }

    private static bool HasOneNode(StoreSnapshot state, ServiceRecord[] set) =>
        state.Nodes.Count(node => !node.Status.HasLeft && set.Any(service => UpdateChecks.Suits(node, service))) <= 1;

    private static bool IsStoppedOnPurpose(StoreSnapshot before, StoreSnapshot state, SlotKey slot) =>
        IsAvailable(before, slot)
        && !VolumesOf(state, slot).Any(static volume => !volume.LostAt.IsNone)
        && before
            .TasksOfSlot(slot.ServiceId, slot.Slot)
            .Where(task => Serves(before, task))
            .All(task => state.GetTask(task.Id) is { Status.IsReady: true } after && IsUp(state, after));

    private static bool IsAvailable(StoreSnapshot state, SlotKey slot) =>
        state.TasksOfSlot(slot.ServiceId, slot.Slot).Any(task => Serves(state, task))
        && !VolumesOf(state, slot).Any(static volume => volume.Phase == VolumePhase.Stopping);

    private static bool IsLate(StoreSnapshot state, SlotKey slot) =>
        IsAvailable(state, slot)
        && state
            .TasksOfSlot(slot.ServiceId, slot.Slot)
            .Where(task => Serves(state, task))
            .All(task => state.GetNode(task.NodeId)!.Status.IsLate);

    /// <summary>A program that has succeeded is not missed.</summary>
    private static bool IsDone(StoreSnapshot state, SlotKey slot) =>
        state.TasksOfSlot(slot.ServiceId, slot.Slot).Any(static task => task.Status.State == TaskState.Complete);

    private static bool Serves(StoreSnapshot state, TaskRecord task) => task.CanServe && IsUp(state, task);

    private static bool IsUp(StoreSnapshot state, TaskRecord task) =>
        state.GetNode(task.NodeId) is { Status.State: not NodeState.Down };

    private static IEnumerable<VolumeRecord> VolumesOf(StoreSnapshot state, SlotKey slot) =>
        state
            .VolumeClaimsOfService(state.GetService(slot.ServiceId)?.Spec.Name ?? "")
            .Where(claim => claim.Key.Slot == slot.Slot)
            .Select(claim => state.FindVolume(claim.NodeId, claim.Key.Volume))
            .OfType<VolumeRecord>();
}
