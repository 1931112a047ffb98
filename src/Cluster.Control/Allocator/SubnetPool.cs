using Cluster.Model.Addresses;

namespace Cluster.Control.Allocation;

/// <summary>
/// Subnets of overlay networks. They are the cluster's own, so no two may overlap, and none may have a node's address in it, or overlap the bridge
/// of its containers: containers on the network could not reach what is there. What published ports need is kept free from the beginning, so that
/// the first one finds it.
/// </summary>
internal static class SubnetPool
{
    /// <summary>Swarm's ingress network is there: it stays free where the pool has it, as everybody is used to.</summary>
    private static readonly Subnet Former = Subnet.Parse("10.0.0.0/24");

    /// <summary>A pool that is smaller has no room to spare.</summary>
    private const int LongestWithRoom = 16;

    public static Subnet Ingress(StoreView view) => SettingsOf(view).Ingress;

    /// <param name="wanted">None: the next free one.</param>
    public static Result<Subnet> Choose(StoreView view, Subnet wanted)
    {
        OverlaySettings settings = SettingsOf(view);
        if (wanted.IsNone) return NextFree(view, settings);
        if (wanted.Overlaps(settings.Ingress))
            return Refusal.FailedPrecondition($"subnet {wanted} overlaps {settings.Ingress}, which is kept for published ports: give another one");
        if (view.FindNetworkOverlapping(wanted) is { } other)
            return Refusal.FailedPrecondition(
                $"subnet {wanted} overlaps {other.Subnet} of network {other.Spec.Name}: give another one, or none to get the next free one");
        if (view.Nodes.FirstOrDefault(node => node.Description.BridgeSubnet is { IsNone: false } bridge && bridge.Overlaps(wanted)) is { } bridged)
            return Refusal.FailedPrecondition(
                $"subnet {wanted} overlaps {bridged.Description.BridgeSubnet}, which node {bridged.Spec.Name} has for the bridge of its containers: "
                    + "give another one, or start clusterd there with another --bridge-subnet");
        return view.Nodes.FirstOrDefault(node => wanted.Contains(node.Status.NetworkAddress)) is { } within
            ? Refusal.FailedPrecondition(
                $"subnet {wanted} has the address of node {within.Spec.Name} ({within.Status.Address}) in it, which containers could not reach then: "
                + "give another one")
            : wanted;
    }

    /// <param name="v4">The network's IPv4 subnet.</param>
    /// <returns>None: the network is to have IPv4 only.</returns>
    public static Result<Subnet> ChooseIpv6(StoreView view, NetworkSpec spec, Subnet v4)
    {
        if (!spec.IsDualStack) return default(Subnet);
        Subnet wanted = spec.Ipv6Subnet.IsNone ? DualStack.Beside(v4) : spec.Ipv6Subnet;
        if (wanted.Overlaps(DualStack.Reserved))
            return Refusal.FailedPrecondition($"subnet {wanted} overlaps {DualStack.Reserved}, which nodes need themselves: give another one");
        return view.NetworksBySubnet.FirstOrDefault(network => !network.Ipv6Subnet.IsNone && network.Ipv6Subnet.Overlaps(wanted)) is { } other
            ? Refusal.FailedPrecondition($"subnet {wanted} overlaps {other.Ipv6Subnet} of network {other.Spec.Name}: give another one with --subnet")
            : wanted;
    }

    internal static OverlaySettings SettingsOf(StoreView view) => view.Cluster?.Spec.Overlays ?? OverlaySettings.Default;

    private static Result<Subnet> NextFree(StoreView view, OverlaySettings settings)
    {
        IEnumerable<Subnet> nodes = view.Nodes.Select(static node => node.Status.NetworkAddress).Where(static address => address.IsV4)
            .Select(static address => new Subnet(address, 32));
        IEnumerable<Subnet> bridges = view.Nodes.Select(static node => node.Description.BridgeSubnet).Where(static bridge => !bridge.IsNone);
        Subnet[] taken = [.. view.NetworksBySubnet.Select(static network => network.Subnet)
            .Concat(nodes).Concat(bridges.Distinct()).Append(settings.Ingress).Order()];
        Subnet[] kept = [.. taken.Append(Former).Order()];
        foreach (Subnet pool in settings.AddressPools)
        {
            Subnet free = FreeSubnet.In(pool, settings.SubnetPrefixLength, pool.PrefixLength > LongestWithRoom ? taken : kept);
            if (!free.IsNone) return free;
        }

        return Refusal.FailedPrecondition(
            $"no subnet of {string.Join(", ", settings.AddressPools)} is free: remove a network, or give a subnet of another range with --subnet");
    }
}
