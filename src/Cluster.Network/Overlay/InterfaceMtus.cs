using Cluster.Agent.Networking;
using Cluster.Network.Bridge;
using Cluster.Network.Namespaces;

namespace Cluster.Network.Overlay;

/// <summary>
/// Changes the MTU of running containers when traffic encryption is turned on or off. Used under the network driver's
/// lock.
/// </summary>
/// <param name="overlays">The networks on this node.</param>
/// <param name="tasks">The namespaces of the tasks.</param>
internal sealed class InterfaceMtus(OverlayNetworks overlays, NamespaceStore tasks)
{
    /// <summary>Whether the interfaces were last fitted to WireGuard. Null until this process has looked.</summary>
    private bool? _isInWireGuard;

    public async Task ApplyAsync(NetworkTable table, Underlay? underlay)
    {
        if (underlay is null || underlay.IsInWireGuard == _isInWireGuard)
            return;
        _isInWireGuard = null;
        Underlay opposite = underlay with { IsInWireGuard = !underlay.IsInWireGuard };
        foreach (NetworkAssignment network in table.Networks.Where(static network => !network.IsEncrypted))
        {
            int mtu = underlay.MtuOf(network);
            if (overlays.Find(network.Id) is { } overlay)
                await ChangeAsync(overlay.Inside, opposite.Fit(mtu), underlay.Fit(mtu));
        }

        _isInWireGuard = underlay.IsInWireGuard;
    }

    private async Task ChangeAsync(RouteSocket network, int before, int after)
    {
        if (before == after)
            return;
        foreach (Link link in network.Links().Where(link => link.Mtu == before))
        {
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
