using Cluster.Network.Bpf;
using Cluster.Network.Bridge;
using Cluster.Network.Overlay;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.FastPath;

/// <summary>
/// Installs the <see cref="OverlayPrograms"/> for the networks that are not encrypted. A program can pass a packet into
/// another namespace only along a veth pair, so each network gets one to the node: its shortcut.
/// </summary>
internal sealed class OverlayShortcuts(RouteSocket node, OverlayNetworks overlays, FastPathMaps maps, Uplink uplink)
{
    private const string NamePrefix = "cluster-", NameInside = "shortcut";

    /// <summary>The devices that have a program of this process, each with the node's end of its network's shortcut.</summary>
    private HashSet<(int Shortcut, int Device)> _filtered = [];

    public static bool IsShortcut(Link link) => link is { Kind: "veth", Name.Length: 14 }
        && link.Name.StartsWith(NamePrefix, StringComparison.Ordinal) && link.Name[NamePrefix.Length..].All(char.IsAsciiHexDigit);

    /// <summary>Whether a device in a network's namespace is the other end of its shortcut.</summary>
    public static bool IsInnerEnd(Link link) => link.Name == NameInside;

    /// <summary>Returns the other nodes that run a task on one of the networks.</summary>
    public IEnumerable<IPAddress> NodesOfTasks(IEnumerable<NetworkAssignment> networks) =>
        networks.Where(IsSuited).SelectMany(network => overlays.RemoteTasksOf(network.Id)).Select(static task => task.Node);

    /// <param name="links">The devices of the node.</param>
    /// <param name="answers">What the <see cref="NodesOfTasks"/> have answered.</param>
    /// <param name="checks">Whether to look for changes by other programs.</param>
    public void Apply(
        IEnumerable<NetworkAssignment> networks, IReadOnlyList<Link> links, IReadOnlyDictionary<IPAddress, ProbeAnswer?> answers, bool checks)
    {
        Dictionary<string, Link> unused = links.Where(IsShortcut).ToDictionary(static link => link.Name, StringComparer.Ordinal);
        Dictionary<BpfRow, BpfRow> here = [], remote = [];
        HashSet<(int, int)> filtered = [];
        foreach (NetworkAssignment network in networks.Where(IsSuited))
        {
            RouteSocket inside = overlays.Find(network.Id)!.Inside;
            int vni = OverlayPrograms.VniOf(network);
            unused.Remove(NameOf(network), out Link? existing);
            (Link outer, Link inner) = EnsurePair(network, existing, inside);
            if (IsNew(outer, inner) || (checks && node.FindFilter(outer) is null)) Connect(outer, inner, inside);
            if (checks) node.SwitchOn(outer);
            foreach (Link link in inside.Links())
            {
                if (!TaskDevice.TryParse(link, out TaskDevice? task)) continue;
                if (IsNew(outer, link)) Attach(inside, link, OverlayPrograms.LoadWrap(maps, network, inner, uplink));
                here[HardwareOf(task.Address) with { Third = BpfRow.Address(task.Address), Fourth = vni }] = new(outer.Index, link.Index);
            }

            foreach (RemoteTask task in overlays.RemoteTasksOf(network.Id))
            {
                if (answers[task.Node] is { IsRecent: true } answer && remote.Count < FastPathMaps.MostRows)
                    remote[HardwareOf(task.Address) with { Third = vni }] = answer.Hardware with { Third = BpfRow.Address(task.Node) };
            }
        }

        maps.Endpoints.Replace(here);
        maps.RemoteEndpoints.Replace(remote);
        foreach (Link link in unused.Values) node.Delete(link);
        _filtered = filtered;

        bool IsNew(Link outer, Link device) => filtered.Add((outer.Index, device.Index)) && !_filtered.Contains((outer.Index, device.Index));
    }

    private static BpfRow HardwareOf(IPAddress task) => BpfRow.Hardware(Ipv4Subnet.HardwareAddress(task));

    private static string NameOf(NetworkAssignment network) => $"{NamePrefix}{network.Vni:x6}";

    private static void Attach(RouteSocket place, Link link, SafeFileHandle program)
    {
        try
        {
            using (program) place.SetFilter(link, program, FastPathMaps.Owner);
        }
        catch (NetlinkException e) when (e.Error == NetlinkException.NoSuchDevice)
        {
            // A container has deleted its end.
        }
    }

    private bool IsSuited(NetworkAssignment network) => !network.IsEncrypted && overlays.Find(network.Id) is not null;

    private (Link Outer, Link Inner) EnsurePair(NetworkAssignment network, Link? existing, RouteSocket inside)
    {
        if (existing is not null && inside.FindLink(NameInside) is { } inner) return (existing, inner);
        if (existing is not null) node.Delete(existing);
        using SafeFileHandle place = overlays.Namespaces.Open(network.Id.ToString());
        node.AddVeth(NameOf(network), NameInside, [0x02, 0x42, 0, 0, 0, 2], place);
        return (node.GetLink(NameOf(network)), inside.GetLink(NameInside));
    }

    private void Connect(Link outer, Link inner, RouteSocket inside)
    {
        DeviceSettings.SetIpv6(outer.Name, "disable_ipv6", "1");
        Attach(node, outer, OverlayPrograms.LoadOutward(uplink.Device));
        Attach(inside, inner, OverlayPrograms.LoadInward());
        node.SwitchOn(outer);
        inside.SwitchOn(inner);
    }
}
