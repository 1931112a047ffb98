using Cluster.Control.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Control.Orchestrator;

/// <summary>Decides which tasks of a silent node may keep serving (<see cref="TaskRecord.IsStandIn"/>).</summary>
internal static class StandInRules
{
    /// <summary>Whether a task that is given up now becomes a stand-in.</summary>
    public static bool MayBegin(StoreView view, TaskRecord task)
    {
        if (task is not { DesiredState: TaskState.Running, Status.State: TaskState.Running, SlotNode.IsNone: true })
        {
            return false;
        }

        bool isSilent = view.GetNode(task.NodeId) is { Status.State: NodeState.Down };
        bool canBeStored = view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };
        return isSilent && canBeStored && MayContinue(view, task);
    }

    /// <summary>Whether the task's node, service and volumes still allow it to run.</summary>
    public static bool MayContinue(StoreView view, TaskRecord task, bool outlastsDrain = false)
    {
        if (
            view.GetNode(task.NodeId) is not { Status.HasLeft: false } node
            || (node.Spec.Availability == NodeAvailability.Drain && !outlastsDrain)
        )
        {
            return false;
        }

        if (view.GetService(task.ServiceId) is not { Removing: false, IsHeld: false } service)
        {
            return false;
        }

        if (service.Spec.Mode.IsJob() || service.Update?.Withdrawn == task.Template)
        {
            return false;
        }

        return !MayLoseData(view, service, task);
    }

    public static bool HasCsiVolume(TaskTemplate? template) =>
        template is { Container.Mounts: { IsEmpty: false } mounts }
        && mounts.Any(static mount => mount.Type == MountType.Cluster);

    /// <summary>Such a task never serves beside its replacement, which has other data or shares it.</summary>
    public static bool WritesData(StoreView view, TaskRecord task) =>
        view.GetTemplate(task.Template)!
            .Container.Mounts.Any(static mount =>
                mount is { Type: MountType.Volume or MountType.Bind, Source.Length: > 0, ReadOnly: false }
            );

    /// <summary>Whether one of the task's volumes can go to another node now, or has gone there.</summary>
    private static bool MayLoseData(StoreView view, ServiceRecord service, TaskRecord task)
    {
        // A replicated volume stays until its lease has ended, and a restart of the daemon may take nearly as long.
        bool staysOnNode = VolumeGroup
            .RecordsOf(view, task)
            .All(volume =>
                volume is { Phase: VolumePhase.Settled, LostAt.IsNone: true } && volume.NodeId == task.NodeId
            );
        if (HasCsiVolume(view.GetTemplate(task.Template)) || !staysOnNode)
        {
            return true;
        }

        return VolumeGroup
            .NamesOf(view, service, task.Template, task.Slot)
            .Select(name => view.GetVolumeClaim(VolumeClaims.KeyOf(service, task.Slot, name)))
            .Any(claim => claim is not null && claim.NodeId != task.NodeId);
    }
}
