using Cluster.Model.Csi;

namespace Cluster.Control.Csi;

/// <summary>Derives from the cluster volumes what a node learns about them, and which drivers it still needs.</summary>
internal static class CsiAssignments
{
    /// <summary>Returns the volume of each of the task's mounts of type cluster.</summary>
    public static ValueList<CsiMount> Of(StoreView view, TaskRecord task) => view.CountOf(Table.CsiVolumes) == 0 ? [] :
    [
        .. from volume in view.CsiVolumesOfTask(task.Id)
           from user in volume.Users
           where user.TaskId == task.Id
           select new CsiMount(user.Mount, volume.Id, volume.Name, volume.Spec.IsBlock, ObstacleOn(volume, user.NodeId)),
    ];

    /// <summary>Adds the nodes whose tasks learn something from the change of a volume.</summary>
    public static void AddConcerned(Change change, HashSet<NodeId> nodes)
    {
        var (before, after) = ((CsiVolume?)change.Before, (CsiVolume?)change.After);
        HashSet<CsiUser> changed = [.. before?.Users ?? []];
        changed.SymmetricExceptWith(after?.Users ?? []);
        nodes.UnionWith(changed.Select(static user => user.NodeId));
        if (before is null || after is null) return;
        nodes.UnionWith(after.Users.Select(static user => user.NodeId).Distinct().Where(node => ObstacleOn(before, node) != ObstacleOn(after, node)));
    }

    /// <summary>
    /// Whether the service is a driver, and the node has volumes. The driver must outlast the tasks of a drained node,
    /// because only it can unmount their volumes.
    /// </summary>
    public static bool KeepsDriver(StoreView view, ServiceRecord service, NodeId node) =>
        CsiDriver.IsDriver(service.Spec.Container) && view.CsiVolumesOfNode(node).Any();

    /// <summary>Whether a node has given up a volume, and so may no longer need its drivers.</summary>
    public static bool FreesNode(Change change) =>
        change.Before is CsiVolume before && NodesOf(before).Except(change.After is CsiVolume after ? NodesOf(after) : []).Any();

    private static IEnumerable<NodeId> NodesOf(CsiVolume volume) =>
        volume.Users.Select(static user => user.NodeId).Concat(volume.Attachments.Select(static one => one.NodeId));

    private static string ObstacleOn(CsiVolume volume, NodeId node) => volume.AttachmentOn(node) switch
    {
        { State: CsiAttachmentState.Mounted } => "",
        { Problem.Message: { Length: > 0 } problem } => problem,
        not null => "the driver is mounting it",
        _ when volume is { Spec.IsExclusive: true, Attachments: [var other] } =>
            "another node is still using it" + (other.Problem.Message.Length > 0 ? $": {other.Problem.Message}" : ""),
        _ => $"the driver {volume.Spec.Driver} does not respond on this node",
    };
}
