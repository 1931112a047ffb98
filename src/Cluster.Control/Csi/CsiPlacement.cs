using Cluster.Control.Scheduler;
using Cluster.Model.Csi;

namespace Cluster.Control.Csi;

/// <summary>
/// Finds the cluster volumes for the mounts of a task on a node, by their availability, scope, sharing and topology. It
/// reads the volumes at each question, because every placed task changes them.
/// </summary>
internal sealed class CsiPlacement(ContainerSpec container)
{
    /// <summary>The names of this filter's reasons begin with this.</summary>
    private const string Filter = "cluster volume";

    private const string Missing = "it does not exist";

    private readonly (int Index, Mount Mount)[] _mounts = [.. container.Mounts.Index().Where(static one => one.Item.Type == MountType.Cluster)];

    private readonly SortedSet<string> _details = new(StringComparer.Ordinal);

    public bool IsEmpty => _mounts.Length == 0;

    /// <summary>Describes the obstacles that were found so far, for the status of waiting tasks.</summary>
    /// <param name="on">The number of nodes that have one, in words.</param>
    public string Explain(string on) => $"cannot use a cluster volume {on}: {string.Join(", and ", _details.Take(3))}";

    /// <summary>Returns why the node cannot give a task its volumes, or null if it can.</summary>
    /// <param name="without">A task that is assumed to have ended.</param>
    public FilterReason? FindObstacle(StoreView view, NodeRecord node, TaskId without = default)
    {
        FilterReason? obstacle = IsEmpty ? null : Choose(view, node, without, []);
        if (obstacle is not null) _details.Add($"{obstacle.Filter[(Filter.Length + 1)..]}: {obstacle.Detail}");
        return obstacle;
    }

    /// <summary>Whether a deployment may itself remove the obstacle, by creating a volume or by replacing its user.</summary>
    public static bool IsPassing(FilterReason reason) =>
        reason.Filter.StartsWith(Filter, StringComparison.Ordinal) && reason.Detail != Missing;

    /// <summary>Records a task as a user of its volumes. The node must have no obstacle.</summary>
    public void Take(StoreView view, TaskId task, NodeRecord node, ReconcileContext context)
    {
        if (IsEmpty) return;
        List<Choice> chosen = [];
        Invariant.Check(Choose(view, node, default, chosen) is null, "the scheduler has checked the volumes");
        foreach ((CsiVolumeId id, int index, Mount mount) in chosen)
        {
            CsiVolume volume = view.GetCsiVolume(id)!;
            context.Put(volume, volume with { Users = [.. volume.Users, new CsiUser(task, node.Id, index, !mount.ReadOnly)] });
        }
    }

    private FilterReason? Choose(StoreView view, NodeRecord node, TaskId without, List<Choice> chosen)
    {
        foreach ((int index, Mount mount) in _mounts)
        {
            string? group = CsiVolumeSpecValidator.GroupOf(mount.Source);

            // Two mounts of a group get two volumes. A volume that the node has already needs no calls.
            CsiVolume[] candidates = group is null
                ? view.FindCsiVolumeByName(mount.Source) is { } named ? [named] : []
                : [.. view.CsiVolumesOfGroup(group).Where(volume => !chosen.Exists(other => other.Id == volume.Id))
                    .OrderBy(volume => volume.AttachmentOn(node.Id) is null).ThenBy(static volume => volume.Users.Count)
                    .ThenBy(static volume => volume.Name, StringComparer.Ordinal)];
            if (Array.Find(candidates, volume => Check(view, volume, mount, node, without, chosen) is null) is { } free)
            {
                chosen.Add(new(free.Id, index, mount));
                continue;
            }

            string filter = $"{Filter} {mount.Source}";
            if (candidates.Length == 0)
            {
                return group is null
                    ? new(filter, Missing, $"cluster volume create --driver DRIVER {mount.Source}")
                    : new(filter, "the group has too few volumes", $"cluster volume create --driver DRIVER --group {group} NAME");
            }

            // A volume without users has the more surprising reason.
            CsiVolume first = candidates.MinBy(static volume => volume.Users.Count)!;
            (string detail, string remedy) = Check(view, first, mount, node, without, chosen)!.Value;
            return new(filter, group is null ? detail : $"no volume of the group is free ({first.Name}: {detail})", remedy);
        }

        return null;
    }

    private static (string Detail, string Remedy)? Check(
        StoreView view, CsiVolume volume, Mount mount, NodeRecord node, TaskId without, List<Choice> chosen)
    {
        CsiVolumeSpec spec = volume.Spec;
        if (volume.Removing) return ("it is being removed", "create it again when it is gone");
        if (spec.Availability != CsiAvailability.Active)
            return ($"its availability is {spec.Availability.Word()}", $"cluster volume update --availability active {spec.Name}");
        if (volume.Info is not { } info)
        {
            string why = volume.Problem.Message.Length > 0 ? $": {volume.Problem.Message}" : "";
            return ($"it is not created yet{why}", $"cluster volume inspect {spec.Name}");
        }

        if (CheckUsers(view, volume, mount, node, without) is { } taken) return taken;
        if (CsiDriver.On(node, spec.Driver) is not { NodeHandle.Length: > 0 } driver)
            return ($"the driver {spec.Driver} does not respond on the node", "run the driver as a global service, and read its logs");
        if (!info.IsReachableFrom(driver.Topology))
            return ($"it is reachable only from {string.Join(" or ", info.Accessible.Select(CsiSyntax.Format))}", "let the service run there");
        if (driver.MaxVolumes <= 0) return null;
        int count = view.CsiVolumesOfNode(node.Id).Concat(chosen.Select(other => view.GetCsiVolume(other.Id)!)).Append(volume)
            .Where(other => other.Spec.Driver == spec.Driver).DistinctBy(static other => other.Id).Count();
        return count > driver.MaxVolumes ? ($"the driver attaches at most {driver.MaxVolumes} volumes to the node", "add nodes") : null;
    }

    private static (string Detail, string Remedy)? CheckUsers(StoreView view, CsiVolume volume, Mount mount, NodeRecord node, TaskId without)
    {
        CsiVolumeSpec spec = volume.Spec;
        if (spec.Sharing == CsiSharing.ReadOnly && !mount.ReadOnly) return ("its sharing is readonly", "mount it with readonly");
        foreach (CsiUser user in volume.Users.Where(user => user.TaskId != without))
        {
            string? rule = spec.Sharing == CsiSharing.None ? "its sharing is none, and a task uses it"
                : spec.Sharing == CsiSharing.OneWriter && user.IsWriter && !mount.ReadOnly ? "its sharing is onewriter, and a task writes to it"
                : !spec.IsMultiNode && user.NodeId != node.Id ? "its scope is single, and a task uses it"
                : null;
            if (rule is null) continue;
            NodeRecord? holder = view.GetNode(user.NodeId);
            string name = holder?.Name ?? "a removed node";
            return holder is { Status.State: NodeState.Down }
                ? ($"{rule} on {name}, which is down", $"bring {name} back, or power it off and run 'cluster node rm {name}'")
                : ($"{rule} on {name}", "wait for that task to end, or use a volume with another scope and sharing");
        }

        return null;
    }

    private readonly record struct Choice(CsiVolumeId Id, int Index, Mount Mount);
}
