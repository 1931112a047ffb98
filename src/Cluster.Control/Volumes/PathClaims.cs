using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;
using Cluster.Model.Backups;
using Cluster.Model.Placement;

namespace Cluster.Control.Volumes;

/// <summary>A bind mount whose files hold a slot, and the key of its claim.</summary>
internal sealed record ClaimedPath(VolumeClaimKey Key, Mount Mount)
{
    public string Path => Key.Volume;
}

/// <summary>
/// Keeps tasks with the data in their bind mounts. The claim names the node on which the service last ran. A directory has
/// no identity, so another node qualifies by reporting files at the same path. Stored from
/// <see cref="FeatureLevels.Fourth"/> on.
/// </summary>
public static class PathClaims
{
    /// <summary>All slots of a service have one claim for a path that is the same for all.</summary>
    private const int CommonSlot = 1;

    /// <summary>Returns the paths at which the nodes are to look, the claimed ones of existing services first.</summary>
    public static ValueList<WatchedPath> Watched(StoreView view)
    {
        if (!AreKept(view))
        {
            return [];
        }

        VolumeClaim[] claims = [.. view.VolumeClaims.Where(static claim => claim.Key.IsPath && !claim.NodeId.IsNone)];
        ILookup<string, NodeId> homes = claims.ToLookup(static claim => claim.Key.Volume, static claim => claim.NodeId);
        ILookup<bool, string> claimed = claims.ToLookup(
            claim => view.FindServiceByName(claim.Key.Service) is not null,
            static claim => claim.Key.Volume
        );
        IEnumerable<string> mounted =
            from service in view.Services
            where DataInventory.MayHaveData(service)
            from mount in service.Spec.Container.Mounts
            where mount.MayBeDataPath()
            select SourceOf(mount, service, slot: 0);
        return claimed[true]
            .Union(mounted.OfType<string>())
            .Union(view.Services.Select(RepositoryOf).OfType<string>())
            .Union(claimed[false])
            .Where(NodeInventory.IsPath)
            .Take(NodeInventory.MaxPaths)
            .Order(StringComparer.Ordinal)
            .Select(path => new WatchedPath(path, [.. homes[path].Distinct().Order()]))
            .ToValueList();
    }

    /// <summary>Whether the change may alter <see cref="Watched"/>.</summary>
    public static bool ChangesWatched(Change change) =>
        change switch
        {
            { Row: VolumeClaim claim } => claim.Key.IsPath,
            { Before: ClusterRecord before, After: ClusterRecord after } => before.FeatureLevel != after.FeatureLevel,
            { Row: ServiceRecord } when RepositoryOf(change.Before) != RepositoryOf(change.After) => true,
            { Row: ServiceRecord } => !DataMountsOf(change.Before).SequenceEqual(DataMountsOf(change.After)),
            _ => false,
        };

    internal static bool AreKept(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };

    /// <param name="mounts">Those of the task's template.</param>
    internal static IEnumerable<ClaimedPath> Of(ServiceRecord service, IEnumerable<Mount> mounts, int slot) =>
        from mount in mounts.Select(MountData.AsBind)
        where MountData.HoldsTasks(service.Spec, mount) && DataInventory.MayHaveData(service)
        let path = SourceOf(mount, service, slot)
        where path is not null
        select new ClaimedPath(new(service.Spec.Name, mount.IsOfEachTask() ? slot : CommonSlot, path), mount);

    /// <summary>Returns the claim, unless there is none or the user has released it.</summary>
    internal static VolumeClaim? Find(StoreView view, ClaimedPath path) =>
        view.GetVolumeClaim(path.Key) is { NodeId.IsNone: false } claim ? claim : null;

    /// <summary>Returns the claims to write for a task that has run on its node.</summary>
    internal static IEnumerable<VolumeClaim> FindChanges(
        StoreView view,
        ServiceRecord service,
        TaskRecord task,
        ClusterTime now
    )
    {
        ValueList<Mount> mounts = AreKept(view) ? view.GetTemplate(task.Template)?.Container.Mounts ?? [] : [];
        foreach (ClaimedPath path in Of(service, mounts, task.Slot).DistinctBy(static path => path.Key))
        {
            VolumeClaim? known = view.GetVolumeClaim(path.Key);
            if (known is null)
            {
                yield return new VolumeClaim(path.Key, task.NodeId, now);
            }
            else if (Supersedes(view, task, known, path))
            {
                yield return new VolumeClaim(path.Key, task.NodeId, now, VolumeClaims.LastNodeOf(view, known))
                {
                    PendingGeneration = known.PendingGeneration,
                };
            }
        }
    }

    /// <summary>Returns the nodes on which a task finds the data. If there are none, it is the node of the claim.</summary>
    internal static NodeId[] NodesWith(StoreView view, ClaimedPath path, VolumeClaim claim)
    {
        NodeRecord? home = view.GetNode(claim.NodeId);
        bool isLost = !home.IsMember() || StateOn(home!, path) == HostPathState.Missing;
        NodeId[] others =
        [
            .. view
                .Nodes.Where(node =>
                    node.Id != claim.NodeId && node.IsMember() && !HasOtherData(view, node, path, claim)
                )
                .Where(node => HasData(node, path, claim, node.Name == VolumeClaims.LastNodeOf(view, claim)))
                .Select(static node => node.Id),
        ];
        return isLost && others.Length > 0 ? others : [claim.NodeId, .. others];
    }

    /// <summary>Whether the claim's node can run the service, and has files of its own that other nodes' may differ from.</summary>
    internal static bool PrefersHome(StoreView view, ServiceRecord service, ClaimedPath path, VolumeClaim claim) =>
        view.GetNode(claim.NodeId) is { } home
        && home.IsAvailable()
        && PlacementConstraints.Of(service.Spec.Placement).Matches(home)
        && home.Description.Inventory.FindPath(path.Path) is not { IsRemote: true };

    /// <summary>Returns the paths that the node must not create for the task, because they are expected to have data.</summary>
    internal static IEnumerable<ExpectedVolume> ExpectedOn(
        StoreView view,
        NodeRecord node,
        IEnumerable<ClaimedPath> paths
    ) =>
        from path in paths
        let claim = Find(view, path)
        where claim is not null && node.Description.FeatureLevel >= FeatureLevels.Fourth
        where claim.NodeId != node.Id || path.Mount.Data != DataUse.Unspecified || HasRun(view, claim)
        select new ExpectedVolume(path.Path, default);

    /// <summary>Returns the path whose data a slot would lack on the node, or null.</summary>
    internal static string? FindMissing(StoreView view, ServiceRecord service, int slot, NodeId node) =>
        Of(service, service.Spec.Container.Mounts, slot)
            .FirstOrDefault(path => Find(view, path) is { } claim && !NodesWith(view, path, claim).Contains(node))
            ?.Path;

    /// <summary>Whether the directory is gone, and no service mounts it any more.</summary>
    internal static bool IsObsolete(StoreView view, VolumeClaim claim, NodeRecord node)
    {
        if (node.Description.Inventory.FindPath(claim.Key.Volume) is not { State: HostPathState.Missing })
        {
            return false;
        }

        return view.FindServiceByName(claim.Key.Service) is not { } service
            || Of(service, service.Spec.Container.Mounts, claim.Key.Slot).All(path => path.Key != claim.Key);
    }

    /// <summary>A service that is created anew may start without the directory, which is how users reset a stack.</summary>
    private static bool HasRun(StoreView view, VolumeClaim claim) =>
        view.FindServiceByName(claim.Key.Service) is { } service
        && (
            claim.Since >= service.Meta.CreatedAt
            || view.TasksOfService(service.Id)
                .Any(static task => task.Status.State == TaskState.Running || task.Status.ExitCode is not null)
        );

    /// <summary>Only the nodes know whether the directory of the scheduled backups is a share.</summary>
    private static string? RepositoryOf(object? row) =>
        row is ServiceRecord job && BackupLabels.IsScheduledJob(job) ? BackupScope.Of(job.Spec).Directory : null;

    private static IEnumerable<Mount> DataMountsOf(object? row) =>
        row is ServiceRecord { Removing: false } service
            ? service.Spec.Container.Mounts.Where(MountData.MayBeDataPath)
            : [];

    private static string? SourceOf(Mount mount, ServiceRecord service, int slot) =>
        ServiceVolumes.NameOf(mount.AsBind(), service, slot)?.TrimEnd('/') is { Length: > 0 } path ? path : null;

    private static HostPathState? StateOn(NodeRecord node, ClaimedPath path) =>
        node.Description.Inventory.FindPath(path.Path)?.State;

    private static bool Supersedes(StoreView view, TaskRecord task, VolumeClaim known, ClaimedPath path)
    {
        if (known.NodeId == task.NodeId || !task.IsCurrent())
        {
            return false;
        }

        if (known.NodeId.IsNone)
        {
            // A task that has run since before the release does not undo it.
            return task.Status.Since >= known.Since;
        }

        // Replicas on a network file system run on several nodes, and any of them will do.
        return path.Mount.IsOfEachTask()
            || !view.TasksOfService(task.ServiceId)
                .Any(other => other.Slot != task.Slot && other.NodeId == known.NodeId && other.IsCurrent());
    }

    /// <summary>Whether the files at the path belong to another service, which has not brought them from this claim's node.</summary>
    private static bool HasOtherData(StoreView view, NodeRecord node, ClaimedPath path, VolumeClaim claim) =>
        node.Description.Inventory.FindPath(path.Path) is { IsRemote: false, State: not HostPathState.Special }
        && view.VolumeClaimsOf(node.Id, path.Path)
            .Any(other => other.FormerNode != VolumeClaims.LastNodeOf(view, claim));

    /// <param name="hasRejoined">Whether the node has the name of the claim's.</param>
    private static bool HasData(NodeRecord node, ClaimedPath path, VolumeClaim claim, bool hasRejoined)
    {
        HostPath? found = node.Description.Inventory.FindPath(path.Path);
        if (found is { IsRemote: true } or { State: HostPathState.Special })
        {
            return true;
        }

        if ((claim.IsAdoptedPath || path.Mount.Data != DataUse.Unspecified) && !hasRejoined)
        {
            // Files at the same path on another disk are not this data.
            return false;
        }

        if (found is null)
        {
            // An older node reports no paths. If it does not create the source either, the task fails there at worst.
            return node.Description.FeatureLevel < FeatureLevels.Fourth && !path.Mount.CreatesSource;
        }

        bool isProvided = hasRejoined || path.Mount is { CreatesSource: false, Data: DataUse.Unspecified };
        return found.State == HostPathState.Filled || (found.State == HostPathState.Empty && isProvided);
    }
}
