using Cluster.Backups.Catalog;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Restoring;

/// <summary>Finds the volume name or path under which the services on a new node look for saved data. Pure.</summary>
internal sealed class RestoredNames(SavedState state)
{
    public string Of(SavedVolume volume, NodeRecord node)
    {
        if (volume.Kind == PlaceKind.Anonymous)
        {
            return RestoredVolumes.NameOf(volume.Services[0], volume.Slot, volume.Path);
        }

        IEnumerable<string?> renamed =
            from service in state.Services
            where volume.Services.Contains(service.Spec.Name)
            from mount in service.Spec.Container.Mounts
            where mount.IsOfEachNode()
            from slot in FindSlots(volume, service, mount)
            select DataInventory.SourceOf(mount, service, slot, node);
        return renamed.FirstOrDefault() ?? volume.Name;
    }

    /// <summary>Returns the slots for which the mount's placeholders gave the name of the saved data.</summary>
    public IEnumerable<int> FindSlots(SavedVolume volume, ServiceRecord service, Mount mount)
    {
        NodeRecord? old = state.Nodes.FirstOrDefault(node => node.Id.ToString() == volume.NodeId);
        return Enumerable
            .Range(1, Math.Max(1, service.Spec.Replicas))
            .Union(state.RunningTasksOf(service.Id).Select(static task => task.Slot))
            .Where(slot => old is not null && DataInventory.SourceOf(mount, service, slot, old) == volume.Name);
    }
}
