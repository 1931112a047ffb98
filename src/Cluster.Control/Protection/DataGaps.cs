using Cluster.Control.Production;
using Cluster.Control.Scheduler;
using Cluster.Model.Audit;

namespace Cluster.Control.Protection;

/// <summary>Finds data that the loss of a node, or the next task, would do without, and mounts that do not say what they hold.</summary>
internal static class DataGaps
{
    public static IEnumerable<Gap> Find(StoreView view, DataInventory data, IEnumerable<ServiceRecord> services) =>
        [
            .. data.Places.Select(place => FindUnreplicated(view, place)).OfType<Gap>(),
            .. FindEphemeral(view, data).Distinct(),
            .. FindUndeclared(view, services),
        ];

    public static Gap OfMount(GapKind kind, StoreView view, ServiceRecord service, string target, string fix) =>
        Gap.OfService(kind, view, service, fix) with
        {
            Subject = $"{target} of service {service.Spec.Name}",
        };

    private static Gap? FindUnreplicated(StoreView view, DataPlace place)
    {
        if (place is not { Kind: PlaceKind.Volume, IsReadOnly: false })
        {
            return null;
        }

        // Each node has its own volume for a global service, and none of them can be replicated.
        ServiceRecord[] users = [.. place.Services.Select(view.FindServiceByName).OfType<ServiceRecord>()];
        if (users.Any(static user => user.Spec.Mode.IsGlobal()))
        {
            return null;
        }

        VolumeRecord? volume = view.FindVolume(place.NodeId, place.Name);
        NodeRecord[] replicas = [.. ReplicasOf(view, volume)];
        if (replicas.Length > 0)
        {
            return users.Select(user => FindNoFailover(view, place, user, replicas)).OfType<Gap>().FirstOrDefault();
        }

        if (AskedCopiesOf(view, place, volume) == 1)
        {
            return null;
        }

        return Gap.OfService(GapKind.SingleCopy, view, users[0], ReplicateCommand(view, place, volume)) with
        {
            Subject = $"volume {place.Name} on {place.Node}",
        };
    }

    /// <summary>A replica that falls behind is a problem.</summary>
    private static IEnumerable<NodeRecord> ReplicasOf(StoreView view, VolumeRecord? volume) =>
        from holder in volume?.CompleteReplicas() ?? []
        let node = view.GetNode(holder.NodeId)
        where node is not null
        select node;

    /// <summary>A replica goes to an unsuitable node if there is no other. It then keeps the data, but cannot take over.</summary>
    private static Gap? FindNoFailover(StoreView view, DataPlace place, ServiceRecord service, NodeRecord[] replicas)
    {
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        if (replicas.Any(constraints.Matches) || constraints.Unmet(replicas[0]).FirstOrDefault() is not { } unmet)
        {
            return null;
        }

        string fix = Gap.UpdateCommand(service, "--constraint-rm", unmet.Text);
        return Gap.OfService(GapKind.NoFailover, view, service, fix) with
        {
            Subject = $"volume {place.Name} on {place.Node}",
        };
    }

    /// <summary>Returns what a user has set for this volume or one of its mounts, or 0.</summary>
    private static int AskedCopiesOf(StoreView view, DataPlace place, VolumeRecord? volume)
    {
        IEnumerable<CopyPolicy> ofMounts =
            from user in place.Users
            from mount in view.FindServiceByName(user.Service)!.Spec.Container.Mounts
            where mount.Target == user.Target
            let policy = CopyPolicy.Of(mount.VolumeLabels)
            where policy.IsOk
            select policy.Value;
        return ofMounts.Aggregate(volume?.Asked ?? default, static (sum, next) => sum.Or(next)).Copies;
    }

    private static string ReplicateCommand(StoreView view, DataPlace place, VolumeRecord? volume)
    {
        if (view.Nodes.Count(static node => !node.Status.HasLeft) < 2)
        {
            return "cluster node add ssh://HOST";
        }

        // If a replica is wanted already, the details say what it waits for.
        string[] verb = volume is { HasCopies: true } ? ["inspect"] : ["update", "--copies", "2"];
        return AuditText.OfCommand(["cluster", "volume", .. verb, "--node", place.Node, place.Name]);
    }

    private static IEnumerable<Gap> FindEphemeral(StoreView view, DataInventory data) =>
        from place in data.Places
        where place.Kind is PlaceKind.Anonymous or PlaceKind.OfOneTask or PlaceKind.Layer
        from user in place.Users
        where !user.IsReadOnly
        select OfEphemeral(view, place, user);

    private static Gap OfEphemeral(StoreView view, DataPlace place, PlaceUser user)
    {
        ServiceRecord service = view.FindServiceByName(user.Service)!;
        bool isLayer = place.Kind == PlaceKind.Layer;
        Mount lasting = new()
        {
            Type = MountType.Volume,
            Source = "VOLUME",
            Target = isLayer ? "PATH" : user.Target,
        };
        string what = isLayer ? "the writable layer" : user.Target;
        return OfMount(GapKind.EphemeralData, view, service, what, DeclareCommand(service, lasting));
    }

    /// <summary>Leaves out what belongs to one task: that needs another source too.</summary>
    private static IEnumerable<Gap> FindUndeclared(StoreView view, IEnumerable<ServiceRecord> services) =>
        from service in services
        from mount in DataDeclarations.FindUndeclared(service.Spec)
        where !mount.IsAnonymousVolume() && !mount.IsOfOneTask()
        select OfMount(GapKind.UndeclaredData, view, service, mount.Target, DeclareCommand(service, mount));

    private static string DeclareCommand(ServiceRecord service, Mount mount) =>
        Gap.UpdateCommand(service, "--mount-add", $"{MountText.Of(mount)},data=USE");
}
