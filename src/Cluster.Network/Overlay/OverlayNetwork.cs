using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Overlay;

/// <summary>
/// One overlay network on this node: a bridge for the local tasks and a VXLAN device to the other nodes, both in a
/// separate namespace and without an address. Nothing is flooded to other nodes: the devices know each remote task, and
/// answer requests for its MAC address.
/// </summary>
internal sealed class OverlayNetwork(RouteSocket inside) : IDisposable
{
    private const string BridgeName = "bridge", TunnelName = "tunnel";

    /// <summary>Cannot collide with a task's MAC address, which contains an IPv4 address.</summary>
    private static readonly byte[] BridgeHardwareAddress = [0x02, 0x42, 0, 0, 0, 1];

    /// <summary>The remote tasks configured on the tunnel. Null if they must be listed from the kernel.</summary>
    private IReadOnlySet<RemoteTask>? _known;
    private bool _isDoubted;

    public RouteSocket Inside => inside;

    /// <summary>
    /// Prepares the network's new namespace so that no device gets an address. IPv6 stays enabled, or the devices could
    /// not have IPv6 neighbours.
    /// </summary>
    public static void Prepare()
    {
        DeviceSettings.SetIpv6("default", "addr_gen_mode", "1");
        DeviceSettings.LetBridgesPass();
    }

    public Link EnsureBridge()
    {
        if (inside.FindLink(BridgeName) is { } existing) return existing;
        inside.AddBridge(BridgeName, BridgeHardwareAddress);
        return inside.GetLink(BridgeName);
    }

    /// <summary>
    /// Sets up the tunnel to the other nodes, and the locations of remote tasks. Without an underlay no tunnel is
    /// created, and an existing one is kept.
    /// </summary>
    public void Connect(NetworkAssignment network, Underlay? underlay, IReadOnlySet<RemoteTask> wanted, RouteSocket node, SafeFileHandle ownNamespace)
    {
        if (underlay is null) return;
        Link tunnel = EnsureTunnel(network, underlay, node, ownNamespace);
        if (_known is not null && _known.SetEquals(wanted)) return; // most changes are of other networks
        _known = null; // until all is done
        if (_isDoubted) RemoveStrays(tunnel, [.. wanted.SelectMany(task => task.Entries(network.Ipv6Subnet))]);
        HashSet<RemoteTask> present = [.. inside.TunnelEntries(tunnel).Select(RemoteTask.From)];
        HashSet<IPAddress> addresses = [.. wanted.Select(task => task.Address)];
        foreach (RemoteTask task in present.Where(task => !addresses.Contains(task.Address)))
        {
            foreach (Neighbour entry in task.Entries(network.Ipv6Subnet)) inside.DeleteNeighbour(tunnel, entry);
        }

        // This includes tasks whose node has a new address. Their entries are replaced in place, so that no packet is
        // lost.
        foreach (RemoteTask task in wanted.Where(task => _isDoubted || !present.Contains(task)))
        {
            foreach (Neighbour entry in task.Entries(network.Ipv6Subnet)) inside.SetNeighbour(tunnel, entry);
        }

        (_known, _isDoubted) = (wanted, false);
    }

    /// <summary>Forces all entries to be rewritten, because only one entry per task is ever compared.</summary>
    public void Forget() => (_known, _isDoubted) = (null, true);

    /// <summary>
    /// Deletes the devices explicitly to free the VNI at once, because the kernel is slow to tear down a namespace.
    /// </summary>
    public void RemoveDevices()
    {
        foreach (string name in (string[])[TunnelName, BridgeName])
        {
            if (inside.FindLink(name) is { } link) inside.Delete(link);
        }
    }

    public void Dispose() => inside.Dispose();

    /// <summary>Removes entries that other programs added to the tables that are normally not compared.</summary>
    private void RemoveStrays(Link tunnel, HashSet<Neighbour> wanted)
    {
        foreach (Neighbour stray in inside.Neighbours(tunnel).Where(entry => entry.Table != NeighbourTable.Tunnel && !wanted.Contains(entry)))
            inside.DeleteNeighbour(tunnel, stray);
    }

    private Link EnsureTunnel(NetworkAssignment network, Underlay underlay, RouteSocket node, SafeFileHandle ownNamespace)
    {
        VxlanSettings settings = new(network.Vni, underlay.Source, underlay.Port, underlay.MtuOf(network), AnswersForNeighbours: true);
        if (inside.FindLink(TunnelName) is { } existing)
        {
            if (existing.Alias.Equals(settings.Alias, StringComparison.Ordinal))
            {
                inside.SwitchOn(existing);
                return existing;
            }

            inside.Delete(existing);
        }

        _known = null;
        node.AddVxlan(TunnelName, settings, ownNamespace);
        Link tunnel = inside.GetLink(TunnelName);
        inside.Join(tunnel, EnsureBridge(), settings.Alias);
        return tunnel;
    }
}
