using Cluster.Model.Csi;

namespace Cluster.Control.Csi;

/// <summary>
/// Chooses the node whose controller is called for a volume. A volume stays with its controller while that is
/// available, so that its calls pass one node in order. Some drivers manage the disks of each node separately: a
/// controller that reports a topology is asked only about volumes there.
/// </summary>
internal static class CsiControllers
{
    public static IEnumerable<CsiController> All(StoreView view) =>
        from node in view.Nodes
        where node.Status.State == NodeState.Ready
        from driver in node.Description.CsiDrivers
        where driver.Has(CsiFeatures.Controller)
        select new CsiController(node, driver);

    /// <summary>Returns null if no suitable controller is available.</summary>
    public static CsiController? Choose(StoreView view, CsiVolume volume)
    {
        bool isBound = volume.Info is not null || volume.MayExist || volume.SourceHandle.Length > 0;
        if (isBound && view.GetNode(volume.Controller) is { Status.State: NodeState.Ready } last
            && CsiDriver.On(last, volume.Spec.Driver) is { } driver && driver.Has(CsiFeatures.Controller))
            return new(last, driver);
        IEnumerable<CsiController> running = All(view).Where(one => one.Driver.Name == volume.Spec.Driver);
        return isBound ? running.FirstOrDefault(one => Manages(one.Driver, volume)) : ChooseFirst(view, volume, [.. running]);
    }

    public static string ExplainNone(StoreView view, CsiVolume volume) => All(view).Any(one => one.Driver.Name == volume.Spec.Driver)
        ? $"no controller of the driver {volume.Spec.Driver} runs at {CsiSyntax.Format(volume.ControllerTopology)}"
        : $"no node runs a controller of the driver {volume.Spec.Driver}";

    /// <summary>Whether the driver's node service can expand volumes, which needs no support from its controller.</summary>
    public static bool ExpandsOnNodes(StoreView view, CsiVolume volume) =>
        view.Nodes.Any(node => CsiDriver.On(node, volume.Spec.Driver)?.Has(CsiFeatures.ExpandOnNode) == true);

    private static bool Manages(CsiDriver driver, CsiVolume volume) =>
        driver.Topology.Items.IsEmpty || (volume.Info is { } info
            ? info.IsReachableFrom(driver.Topology)
            : volume.ControllerTopology.Items.IsEmpty || volume.ControllerTopology.Equals(driver.Topology));

    /// <summary>
    /// Prefers the topologies that the user asks for, then active nodes, then those with few volumes. After a refusal
    /// the next node is asked, since it may have room.
    /// </summary>
    private static CsiController? ChooseFirst(StoreView view, CsiVolume volume, CsiController[] running)
    {
        CsiController[] within = Array.FindAll(running, one => volume.Spec.Requisite.Any(place => CsiDriver.IsWithin(one.Driver.Topology, place)));
        ILookup<NodeId, CsiVolume> load = view.CsiVolumes.Where(other => other.Id != volume.Id).ToLookup(static other => other.Controller);
        CsiController[] ranked =
        [
            .. (within.Length > 0 ? within : running)
                .OrderBy(one => volume.Spec.Preferred.TakeWhile(place => !CsiDriver.IsWithin(one.Driver.Topology, place)).Count())
                .ThenBy(static one => one.Node.Spec.Availability != NodeAvailability.Active)
                .ThenBy(one => load[one.Node.Id].Count()),
        ];
        return ranked.Length == 0 ? null : ranked[volume.Problem.Failures % ranked.Length];
    }
}

/// <summary>A node on which a driver's controller answers.</summary>
internal sealed record CsiController(NodeRecord Node, CsiDriver Driver);
