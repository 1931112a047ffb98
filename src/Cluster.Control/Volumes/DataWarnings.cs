namespace Cluster.Control.Volumes;

/// <summary>Says how a service's mounts put its data at risk, and what to do instead.</summary>
internal static class DataWarnings
{
    /// <summary>Names the data that an old and a new task write to at once.</summary>
    public static IEnumerable<string> OfTwoWriters(StoreView view, ServiceSpec service)
    {
        if (!MountData.StartsFirst(service) || service.Mode.IsJob())
        {
            return [];
        }

        return MountData
            .FindSingleWriters(service)
            .Where(mount => !view.Nodes.Any(node => node.Description.Inventory.IsShare(mount.Source)))
            .Select(mount =>
                $"service {service.Name} starts a new task before it stops the old one, so two tasks write to "
                + $"{MountData.Describe(mount.Source)} at once, which corrupts a database. Use stop-first, or declare the "
                + "mount shared or scratch (x-cluster-data, or data= in --mount)"
            );
    }

    /// <summary>Names the other services that write to the same source, if one of the two mounts is exclusive.</summary>
    public static IEnumerable<string> OfOtherWriters(StoreView view, ServiceSpec service) =>
        from mount in WrittenBy(service)
        from other in view.Services
        where other.Spec.Name != service.Name && DataInventory.MayHaveData(other)
        where
            WrittenBy(other.Spec)
                .Any(same =>
                    same.Source == mount.Source && (same.Data == DataUse.Exclusive || mount.Data == DataUse.Exclusive)
                )
        select $"services {string.Join(" and ", new[] { service.Name, other.Spec.Name }.Order(StringComparer.Ordinal))} both write to "
            + $"{MountData.Describe(mount.Source)}, which is exclusive. Make one mount read-only, or keep them on different nodes";

    /// <summary>Names the bind mounts that keep a replicated volume from failing over.</summary>
    public static IEnumerable<string> OfFailover(StoreView view, ServiceSpec service)
    {
        CopyPolicy defaults = view.Cluster?.Spec.VolumeCopies ?? default;
        bool isReplicated = service.Container.Mounts.Any(mount =>
            mount.IsNamedVolume()
            && CopyPolicy.Of(mount.VolumeLabels) is { IsOk: true } policy
            && policy.Value.Or(defaults).Copies > 1
        );
        return service
            .Container.Mounts.Where(mount => isReplicated && MountData.HoldsTasks(service, mount))
            .Select(mount =>
                $"service {service.Name} fails over only to a node that has its data in directory {mount.Source}. "
                + "Use a volume there too, or declare the mount read-only or scratch (x-cluster-data, or data= in --mount)"
            );
    }

    /// <summary>Says that the service's tasks have written much outside their mounts.</summary>
    public static IEnumerable<string> OfLayers(StoreView view, ServiceSpec service)
    {
        if (
            view.FindServiceByName(service.Name) is { } record
            && view.DataOf(record).Places.Any(static place => place.Kind == PlaceKind.Layer)
        )
        {
            yield return $"service {service.Name} has large files outside its mounts, and each new task starts without them. "
                + "If they are data, mount a volume there";
        }
    }

    /// <summary>Names the anonymous volumes of the service's current tasks.</summary>
    public static IEnumerable<string> OfAnonymousVolumes(StoreView view, ServiceSpec service)
    {
        IEnumerable<TaskData> reported =
            from task in view.TasksOfService(view.FindServiceByName(service.Name)?.Id ?? default)
            where task.IsCurrent()
            from data in view.GetNode(task.NodeId)?.Description.Inventory.TaskData ?? []
            where data.TaskId == task.Id
            select data;
        return AnonymousData.Warnings(service, reported);
    }

    private static IEnumerable<Mount> WrittenBy(ServiceSpec service) =>
        service
            .Container.Mounts.Select(MountData.AsBind)
            .Where(static mount => mount is { ReadOnly: false, Source.Length: > 0 });
}
