using Cluster.Model.Backups;
using Cluster.Model.Csi;
using Cluster.Model.Templates;

namespace Cluster.Model.Volumes;

/// <summary>
/// Finds every place in which services keep data, from what the nodes report and the claims. Backups, drills, clones,
/// snapshots and forecasts all ask it, and differ only in the kinds that they can handle. Scratch mounts, system paths and
/// read-only bind mounts are no data. Pure.
/// </summary>
public sealed class DataInventory
{
    private readonly Dictionary<NodeId, NodeRecord> _nodes;
    private readonly Dictionary<string, ServiceRecord[]> _services;
    private readonly ILookup<string, VolumeClaim> _claims;
    private readonly ILookup<ServiceId, TaskRecord> _tasks;
    private readonly HashSet<string> _shares;
    private readonly Lazy<ILookup<string, TaskData>> _taskData;

    /// <param name="services">Those whose data is wanted. A name may occur twice, with a present and a planned spec.</param>
    /// <param name="claims">At least those of the services.</param>
    /// <param name="tasks">At least those of the services.</param>
    public DataInventory(
        IEnumerable<NodeRecord> nodes,
        IEnumerable<ServiceRecord> services,
        IEnumerable<VolumeClaim> claims,
        IEnumerable<TaskRecord> tasks
    )
    {
        ServiceRecord[] owners = [.. services.Where(MayHaveData)];
        _nodes = nodes.ToDictionary(static node => node.Id);
        _services = owners
            .GroupBy(static one => one.Spec.Name)
            .ToDictionary(static one => one.Key, static one => one.ToArray());
        _claims = claims.Where(static claim => !claim.NodeId.IsNone).ToLookup(static claim => claim.Key.Volume);
        _tasks = tasks.Where(task => _nodes.ContainsKey(task.NodeId)).ToLookup(static task => task.ServiceId);
        _shares = [.. _nodes.Values.SelectMany(static node => node.Description.Inventory.ShareNames)];
        _taskData = new(() =>
            _nodes
                .Values.SelectMany(static node => node.Description.Inventory.TaskData)
                .ToLookup(static data => data.Service)
        );
        IEnumerable<DataPlace> others = owners
            .SelectMany(service =>
                FindPaths(service)
                    .Concat(FindTaskData(service))
                    .Concat(FindStoppedData(service))
                    .Concat(FindUnmanaged(service))
            )
            .GroupBy(static place =>
                (place.Kind, place.Name, place.NodeId, place.Name.Length == 0 ? place.Users[0] : null)
            )
            .Select(static same =>
                same.First() with
                {
                    Users = [.. same.SelectMany(static place => place.Users).Distinct()],
                }
            );
        Places =
        [
            .. FindVolumes(owners)
                .Concat(others)
                .OrderBy(static place => place.Kind)
                .ThenBy(static place => place.Name, StringComparer.Ordinal)
                .ThenBy(static place => place.Node, StringComparer.Ordinal),
        ];
    }

    /// <summary>Sorted by kind, name and node. It includes data that a claim expects, although its node may lack it.</summary>
    public IReadOnlyList<DataPlace> Places { get; }

    /// <summary>Returns null if the place belongs to no node, or its node was removed.</summary>
    public NodeRecord? NodeOf(DataPlace place) => _nodes.GetValueOrDefault(place.NodeId);

    /// <summary>The mounts of backup jobs, one-off tasks and CSI drivers are not their own data.</summary>
    public static bool MayHaveData(ServiceSpec service) =>
        !BackupLabels.IsTemporary(service)
        && !BackupLabels.IsBackup(service)
        && BackupLabels.DrillOf(service) is null
        && !CsiDriver.IsDriver(service.Container);

    public static bool MayHaveData(ServiceRecord service) => !service.Removing && MayHaveData(service.Spec);

    /// <summary>Returns the spec's mount at a path that a node has reported, or null.</summary>
    public static Mount? MountAt(ServiceSpec service, string target) =>
        service.Container.Mounts.FirstOrDefault(mount => mount.Target.TrimEnd('/') == target);

    /// <summary>Fills in the placeholders of a mount's source for a slot on a node. Null if they are invalid.</summary>
    public static string? SourceOf(Mount mount, ServiceRecord service, int slot, NodeRecord node)
    {
        PlaceholderValues values = new(
            default,
            service.Spec.Mode.IsGlobal() ? 0 : slot,
            service.Id,
            service.Spec.Name,
            service.Spec.Labels,
            node.Id,
            node.Spec.Name,
            node.Description.Os,
            node.Description.Architecture
        );
        return values.Expand(mount.AsBind().Source)?.TrimEnd('/');
    }

    private static bool IsRunning(TaskRecord task) =>
        task is { Status.State: TaskState.Starting or TaskState.Running, DesiredState: <= TaskState.Running };

    private static PlaceUser UserOf(ServiceRecord service, Mount mount) =>
        new(service.Spec.Name, mount.Target, mount.ReadOnly);

    private string NameOf(VolumeClaim claim) => _nodes.GetValueOrDefault(claim.NodeId)?.Name ?? claim.FormerNode;

    private IEnumerable<DataPlace> FindVolumes(ServiceRecord[] services)
    {
        ServiceVolumeNames mounted = new(services, static mount => mount.IsNamedVolume() && !mount.IsOfOneTask());
        ILookup<string, NodeRecord> holders = _nodes
            .Values.Where(static node => !node.Status.HasLeft)
            .SelectMany(static node => node.Description.Inventory.LocalNames.Select(name => (Name: name, Node: node)))
            .Concat(services.SelectMany(FindRunningVolumes))
            .ToLookup(static held => held.Name, static held => held.Node);
        IEnumerable<string> names = holders
            .Select(static held => held.Key)
            .Union(_claims.Select(static claimed => claimed.Key))
            .Where(name => !HostPaths.IsPath(name) && !_shares.Contains(name));
        return names.SelectMany(name =>
            FindVolume(name, mounted.UsersOf(name), [.. holders[name].DistinctBy(static node => node.Id)])
        );
    }

    /// <summary>A node reports a new volume a moment after its task, and a global service has no claims.</summary>
    private IEnumerable<(string Name, NodeRecord Node)> FindRunningVolumes(ServiceRecord service) =>
        from task in _tasks[service.Id]
        where service.Spec.Mode.IsGlobal() && IsRunning(task) && task.Template == service.Template
        from mount in service.Spec.Container.Mounts
        where mount.IsNamedVolume() && !mount.IsOfOneTask()
        let name = SourceOf(mount, service, task.Slot, _nodes[task.NodeId])
        where name is not null
        select (name, _nodes[task.NodeId]);

    private IEnumerable<DataPlace> FindVolume(string name, ValueList<PlaceUser> users, NodeRecord[] holders)
    {
        if (users.IsEmpty)
        {
            yield break;
        }

        // Claims outlive their service and its mounts.
        VolumeClaim[] claims = [.. _claims[name].Where(claim => users.Any(user => user.Service == claim.Key.Service))];

        // Beside a claimed volume, another of its name is a leftover, unless each node has its own.
        bool areAllUsed = claims.Length == 0 || users.Any(user => _services[user.Service][0].Spec.Mode.IsGlobal());
        IEnumerable<NodeId> present = holders
            .Select(static node => node.Id)
            .Where(node => areAllUsed || claims.Any(claim => claim.NodeId == node));
        foreach (NodeId id in present.Union(claims.Where(IsNeeded).Select(static claim => claim.NodeId)))
        {
            VolumeClaim? claim = Array.Find(claims, one => one.NodeId == id);
            NodeRecord? node = _nodes.GetValueOrDefault(id);
            VolumeIdentity reported = node?.Description.Inventory.Live(name)?.Identity ?? default;
            yield return new DataPlace(PlaceKind.Volume, name, id, node?.Name ?? NameOf(claim!), users)
            {
                Identity = claim is { Identity.IsNone: false } ? claim.Identity : reported,
            };
        }
    }

    /// <summary>A stopped service needs its data, but a slot that was scaled away does not.</summary>
    private bool IsNeeded(VolumeClaim claim) =>
        _services[claim.Key.Service].Any(service => claim.Key.Slot <= Math.Max(1, service.Spec.Replicas));

    private IEnumerable<DataPlace> FindPaths(ServiceRecord service)
    {
        foreach (
            Mount mount in service
                .Spec.Container.Mounts.Select(MountData.AsBind)
                .Where(static mount => mount.MayBeDataPath() && !mount.IsOfOneTask())
        )
        {
            foreach ((string path, NodeId id, string nodeName) in LocatePath(service, mount))
            {
                HostPath? found = _nodes.GetValueOrDefault(id)?.Description.Inventory.FindPath(path);
                if (!mount.IsDataPath() && found is not { State: HostPathState.Filled or HostPathState.Empty })
                {
                    continue;
                }

                if (found is { IsRemote: true })
                {
                    yield return new DataPlace(PlaceKind.Share, path, default, "", [UserOf(service, mount)]);
                }
                else if (found is not { State: HostPathState.Special })
                {
                    yield return new DataPlace(PlaceKind.Path, path, id, nodeName, [UserOf(service, mount)]);
                }
            }
        }
    }

    /// <summary>A path is where it is claimed. Otherwise it is where tasks run, or else where they have left files.</summary>
    private IEnumerable<(string Path, NodeId NodeId, string Node)> LocatePath(ServiceRecord service, Mount mount)
    {
        IEnumerable<VolumeClaim> claims = MountData.HoldsTasks(service.Spec, mount)
            ? FindPathClaims(service, mount)
            : [];
        TaskRecord[] started = [.. _tasks[service.Id].Where(static task => task.Status.State >= TaskState.Starting)];
        bool countsLeftFiles = service.Spec.Mode.IsGlobal() || (!claims.Any() && !started.Any(IsRunning));
        IEnumerable<(string, NodeId, string)> ofTasks =
            from task in started
            let node = _nodes[task.NodeId]
            let path = SourceOf(mount, service, task.Slot, node)
            where path is not null && !claims.Any(claim => claim.Key.Volume == path)
            where
                IsRunning(task)
                || (countsLeftFiles && node.Description.Inventory.FindPath(path) is { State: HostPathState.Filled })
            select (path, node.Id, node.Name);
        return claims.Select(claim => (claim.Key.Volume, claim.NodeId, NameOf(claim))).Union(ofTasks);
    }

    private VolumeClaim[] FindPathClaims(ServiceRecord service, Mount mount)
    {
        NodeRecord? any = _nodes.Values.FirstOrDefault();
        IEnumerable<int> slots = mount.IsOfEachTask()
            ? Enumerable
                .Range(1, Math.Max(1, service.Spec.Replicas))
                .Union(_tasks[service.Id].Where(IsRunning).Select(static task => task.Slot))
            : [1];
        return
        [
            .. slots
                .SelectMany(slot => _claims[any is null ? "" : SourceOf(mount, service, slot, any) ?? ""])
                .Where(claim => claim.Key.Service == service.Spec.Name),
        ];
    }

    /// <summary>Only running tasks count, because the next task starts without the data of the others. So does a job's.</summary>
    private IEnumerable<DataPlace> FindTaskData(ServiceRecord service)
    {
        foreach (TaskRecord task in _tasks[service.Id].Where(task => IsRunning(task) && !service.Spec.Mode.IsJob()))
        {
            NodeRecord node = _nodes[task.NodeId];
            int slot = service.Spec.Mode.IsGlobal() ? 0 : task.Slot;
            TaskData[] reported = [.. node.Description.Inventory.TaskData.Where(data => data.TaskId == task.Id)];
            foreach (
                TaskData data in reported.Where(data =>
                    MountAt(service.Spec, data.Target) is not { Data: DataUse.Scratch }
                )
            )
            {
                PlaceKind kind = data.Kind == TaskDataKind.Layer ? PlaceKind.Layer : PlaceKind.Anonymous;
                PlaceUser user = new(service.Spec.Name, data.Target, IsReadOnly: false) { Slot = slot };
                yield return new DataPlace(kind, data.Name, node.Id, node.Name, [user]);
            }

            // An older node reports none, so at least those of the spec are named.
            IEnumerable<Mount> unreported = service.Spec.Container.Mounts.Where(mount =>
                mount is { Data: DataUse.Unspecified, ReadOnly: false }
                && mount.IsAnonymousVolume()
                && reported.All(data => data.Target != mount.Target.TrimEnd('/'))
            );
            foreach (Mount mount in unreported)
            {
                yield return new DataPlace(
                    PlaceKind.Anonymous,
                    "",
                    node.Id,
                    node.Name,
                    [UserOf(service, mount) with { Slot = slot }]
                );
            }
        }
    }

    /// <summary>The anonymous volumes of a service that is scaled to 0 are still on its nodes, for a named volume to take over.</summary>
    private IEnumerable<DataPlace> FindStoppedData(ServiceRecord service)
    {
        if (service.Spec is not { Mode: ServiceMode.Replicated, Replicas: 0 })
        {
            return [];
        }

        return from data in _taskData.Value[service.Spec.Name]
            where data.Kind != TaskDataKind.Layer
            where MountAt(service.Spec, data.Target) is null or { Source: "", Data: DataUse.Unspecified }
            let user = new PlaceUser(service.Spec.Name, data.Target, IsReadOnly: false)
            select new DataPlace(PlaceKind.OfOneTask, "", default, "", [user]);
    }

    private IEnumerable<DataPlace> FindUnmanaged(ServiceRecord service)
    {
        foreach (Mount mount in service.Spec.Container.Mounts.Where(static mount => mount.Data != DataUse.Scratch))
        {
            if (KindOfUnmanaged(mount.AsBind()) is { } kind)
            {
                yield return new DataPlace(kind, mount.Source, default, "", [UserOf(service, mount)]);
            }
        }
    }

    private PlaceKind? KindOfUnmanaged(Mount mount) =>
        mount switch
        {
            { Type: MountType.Cluster } => PlaceKind.Csi,
            { Type: MountType.Volume, Storage.FileSystem: "tmpfs" } => null,
            { Type: MountType.Volume } when mount.Storage is not null || _shares.Contains(mount.Source) =>
                PlaceKind.Share,
            _ when (mount.IsNamedVolume() || mount.IsDataPath()) && mount.IsOfOneTask() => PlaceKind.OfOneTask,
            _ => null,
        };
}
