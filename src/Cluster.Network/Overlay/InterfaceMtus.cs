using Cluster.Agent.Networking;
using Cluster.Network.Bridge;
using Cluster.Network.Namespaces;

namespace Cluster.Network.Overlay;

/// <summary>
/// Changes the MTU of running containers when the link's has changed, or traffic encryption is turned on or off. Used
/// under the network driver's lock.
/// </summary>
/// <param name="overlays">The networks on this node.</param>
/// <param name="tasks">The namespaces of the tasks.</param>
internal sealed class InterfaceMtus(OverlayNetworks overlays, NamespaceStore tasks)
{
    /// <summary>What the interfaces were last fitted to. Null until this process has looked.</summary>
    private Underlay? _fitted;

    public async Task ApplyAsync(NetworkTable table, Underlay? underlay)
    {
        if (underlay is null || underlay == _fitted)
            return;
        _fitted = null;

        // While no device has the node's address, as during the restart of a VPN, the link's MTU is only assumed.
        bool isAssumed = underlay.Source.Equals(underlay.Ip.Any);
        Underlay opposite = underlay with { IsInWireGuard = !underlay.IsInWireGuard };
        foreach (NetworkAssignment network in table.Networks)
        {
            if (overlays.Find(network.Id) is not { } overlay)
                continue;
            int? before = isAssumed ? opposite.InterfaceMtuOf(network) : null;
            await ChangeAsync(overlay.Inside, before, underlay.InterfaceMtuOf(network));
        }

        _fitted = underlay;
    }

    /// <summary>Changes the interfaces that have the MTU <paramref name="before"/>, or all if that is null.</summary>
    private async Task ChangeAsync(RouteSocket network, int? before, int after)
    {
        foreach (Link link in network.Links().Where(link => link.Mtu != after))
        {
            if (before is not null && link.Mtu != before)
                continue;
            if (!TaskDevice.TryParse(link, out TaskDevice? device))
                continue;

            // The network's end goes last, because it says whether the pair is done.
            await tasks.RunAsync(device.TaskId.ToString(), () => ChangeTaskEnd(device, after));
            network.SetMtu(link, after);
        }
    }

    private static void ChangeTaskEnd(TaskDevice device, int mtu)
    {
        using RouteSocket task = new();
        string hardwareAddress = Convert.ToHexString(Ipv4Subnet.HardwareAddress(device.Address));
        if (task.Links().FirstOrDefault(link => link.HardwareAddress == hardwareAddress) is { } end)
            task.SetMtu(end, mtu);
    }
}
