using Cluster.Model.Addresses;

namespace Cluster.Network.Bridge;

/// <summary>
/// The node's bridge and its subnet. The bridge is created when the first task needs it, and its own address records
/// its subnet.
/// </summary>
internal sealed class NodeBridge(NetworkOptions options)
{
    /// <summary>Returns null if the bridge does not exist.</summary>
    public (Link Link, IPNetwork Subnet)? Find(RouteSocket routes)
    {
        if (routes.FindLink(options.BridgeName) is not { } link) return null;
        foreach ((int index, IPNetwork subnet, _) in routes.Addresses())
        {
            if (index == link.Index) return (link, subnet);
        }

        return null;
    }

    /// <summary>Returns the bridge's subnet, or the one that it will get.</summary>
    /// <exception cref="IOException">No subnet is free.</exception>
    public IPNetwork FindSubnet(RouteSocket routes) =>
        Find(routes)?.Subnet ?? BridgeSubnets.Choose(options.BridgeSubnet, routes.Destinations());

    /// <summary>
    /// Removes the bridge if its configured subnet has changed and no container is attached. The next container
    /// recreates it.
    /// </summary>
    public void RemoveOutdated(RouteSocket routes)
    {
        if (options.BridgeSubnet is { } given && Find(routes) is { } found && found.Subnet != BridgeSubnets.Parse(given)
            && routes.Links().All(link => link.Master != found.Link.Index)) routes.Delete(found.Link);
    }

    public (Link Link, IPNetwork Subnet) Ensure(RouteSocket routes)
    {
        if (Find(routes) is { } existing)
        {
            routes.SwitchOn(existing.Link);
            Configure(existing.Link, existing.Subnet, routes);
            return existing;
        }

        Link? unfinished = routes.FindLink(options.BridgeName);
        if (unfinished is not null) routes.Delete(unfinished);
        IPNetwork subnet = FindSubnet(routes);
        IPAddress gateway = AddressPool.Gateway(subnet);
        routes.AddBridge(options.BridgeName, Ipv4Subnet.HardwareAddress(gateway));
        Link link = routes.FindLink(options.BridgeName) ?? throw new IOException($"the bridge {options.BridgeName} is missing after it was created");
        Configure(link, subnet, routes);
        routes.AddAddress(link, gateway, subnet.PrefixLength); // the last: it says that all of this is there
        return (link, subnet);
    }

    public void Remove(RouteSocket routes)
    {
        if (routes.FindLink(options.BridgeName) is { } link) routes.Delete(link);
    }

    /// <summary>Allows packets from the node's loopback to go to the bridge (see the guard chain).</summary>
    private void Configure(Link link, IPNetwork subnet, RouteSocket routes)
    {
        DeviceSettings.Set(options.BridgeName, "route_localnet", "1");
        DeviceSettings.MakeRoomForNeighbours();
        if (!DeviceSettings.HasIpv6) return;
        LoopbackAnswers.Enable(link, routes);
        routes.AddAddress(link, DualStack.Bridge.AddressOf(AddressPool.Gateway(subnet)), DualStack.Bridge.PrefixLength);
    }
}
