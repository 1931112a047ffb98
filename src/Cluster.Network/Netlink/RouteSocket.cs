using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Netlink;

/// <summary>Manages the devices, addresses, routes and neighbours of one network namespace.</summary>
internal sealed class RouteSocket() : NetlinkSocket(NetlinkProtocol.Route)
{
    public void AddBridge(string name, byte[] hardwareAddress) =>
        Change($"add the bridge {name}", RouteMessages.AddBridge(NextSequence(), name, hardwareAddress));

    /// <summary>
    /// Creates a veth pair whose second end is in another namespace. An MTU of 0 means the kernel's default.
    /// </summary>
    public void AddVeth(string name, string peerName, byte[] peerHardwareAddress, SafeFileHandle peerNamespace, int mtu = 0) =>
        Change(
            $"add the device {name}",
            RouteMessages.AddVeth(NextSequence(), name, peerName, peerHardwareAddress, (int)peerNamespace.DangerousGetHandle(), mtu));

    /// <summary>
    /// Creates a VXLAN device. Its packets leave through this socket's namespace, wherever the device itself is.
    /// </summary>
    public void AddVxlan(string name, VxlanSettings settings, SafeFileHandle? target = null) =>
        Change(
            $"add the device {name}",
            TunnelMessages.AddVxlan(NextSequence(), name, settings, target is null ? null : (int)target.DangerousGetHandle()));

    public void Join(Link link, Link bridge, string alias) =>
        Change($"attach {link.Name} to {bridge.Name}", RouteMessages.Join(NextSequence(), link.Index, bridge.Index, alias));

    /// <summary>Lets the bridge send a packet back out of this device if it arrived on it.</summary>
    public void EnableHairpin(Link link) => Change($"enable hairpin mode on {link.Name}", RouteMessages.EnableHairpin(NextSequence(), link.Index));

    public void SetAlias(Link link, string alias) =>
        Change($"set the alias of {link.Name}", RouteMessages.SetAlias(NextSequence(), link.Index, alias));

    public void SetMtu(Link link, int mtu) => Change($"set the MTU of {link.Name}", RouteMessages.SetMtu(NextSequence(), link.Index, mtu));

    public void SwitchOn(Link link) => Change($"bring up {link.Name}", RouteMessages.SwitchOn(NextSequence(), link.Index));

    /// <summary>Succeeds if the device is already gone.</summary>
    public void SwitchOff(Link link) =>
        Change($"bring down {link.Name}", RouteMessages.SwitchOff(NextSequence(), link.Index), NetlinkException.NoSuchDevice);

    /// <summary>Succeeds if the device is already gone.</summary>
    public void Delete(Link link) =>
        Change($"delete {link.Name}", RouteMessages.DeleteLink(NextSequence(), link.Index), NetlinkException.NoSuchDevice);

    /// <summary>Succeeds if the address already exists.</summary>
    public void AddAddress(Link link, IPAddress address, int prefixLength) =>
        Change($"add {address} to {link.Name}", RouteMessages.AddAddress(NextSequence(), link.Index, address, prefixLength), NetlinkException.Exists);

    /// <summary>Returns false if IPv6 is disabled on the device, which a container may do.</summary>
    public bool TryAddIpv6Address(Link link, IPAddress address, int prefixLength)
    {
        try
        {
            AddAddress(link, address, prefixLength);
            return true;
        }
        catch (NetlinkException e) when (e.Error == NetlinkException.NoPermission)
        {
            return false;
        }
    }

    public void SetRoute(Link link, RouteSettings route) =>
        Change($"route {route.Destination} via {route.Gateway}", RouteMessages.SetRoute(NextSequence(), link.Index, route));

    /// <summary>
    /// Adds a local route for packets to this address that arrive on this device. It ranks after all other routes to
    /// the address.
    /// </summary>
    public void SetLocal(Link link, IPAddress address) =>
        Change($"take packets for {address} from {link.Name}", RouteMessages.SetLocal(NextSequence(), link.Index, address));

    /// <summary>Succeeds if there is nothing to remove.</summary>
    public void DeleteRoute(Link link, RouteSettings route) =>
        Change(
            $"delete the route to {route.Destination}", RouteMessages.DeleteRoute(NextSequence(), link.Index, route), NetlinkException.NoSuchProcess);

    /// <summary>Succeeds if the rule already exists.</summary>
    public void AddRule(RoutingRule rule) =>
        Change($"add the routing rule {rule.Priority}", RuleMessages.Add(NextSequence(), rule), NetlinkException.Exists);

    /// <summary>Succeeds if there is nothing to remove.</summary>
    public void DeleteRule(RoutingRule rule) =>
        Change($"delete the routing rule {rule.Priority}", RuleMessages.Delete(NextSequence(), rule), NetlinkException.NoSuchFile);

    /// <summary>Whether an IPv4 routing rule leads to this table.</summary>
    public bool HasRuleFor(int table) => Ask("list routing rules", RuleMessages.List(NextSequence(), NetlinkFamily.Ipv4), NetlinkType.NewRule)
        .Exists(rule => RuleMessages.LeadsTo(rule.Span, table));

    /// <summary>Lets a BPF program see the packets that arrive on the device. It replaces the previous one without a gap.</summary>
    public void SetFilter(Link link, SafeFileHandle program, string name)
    {
        Change($"add the qdisc clsact to {link.Name}", FilterMessages.AddHooks(NextSequence(), link.Index), NetlinkException.Exists);
        Change($"add a BPF filter to {link.Name}", FilterMessages.Set(NextSequence(), link.Index, (int)program.DangerousGetHandle(), name));
    }

    public void DeleteFilter(Link link) =>
        Change($"delete the BPF filter of {link.Name}", FilterMessages.Delete(NextSequence(), link.Index), NetlinkException.NoSuchDevice);

    /// <summary>Returns the filter's name.</summary>
    public string? FindFilter(Link link)
    {
        try
        {
            byte[] request = FilterMessages.List(NextSequence(), link.Index);
            return List($"list the filters of {link.Name}", request, NetlinkType.NewFilter, FilterMessages.ParseName) is [var name, ..] ? name : null;
        }
        catch (NetlinkException e) when (e.Error == NetlinkException.NotSupported)
        {
            return null;
        }
    }

    public void SetNeighbour(Link link, Neighbour neighbour) =>
        Change($"add neighbor {neighbour} to {link.Name}", NeighbourMessages.Set(NextSequence(), link.Index, neighbour));

    /// <summary>Succeeds if there is nothing to remove.</summary>
    public void DeleteNeighbour(Link link, Neighbour neighbour) =>
        Change(
            $"delete neighbor {neighbour} from {link.Name}",
            NeighbourMessages.Delete(NextSequence(), link.Index, neighbour), NetlinkException.NoSuchFile);

    /// <summary>Returns a VXLAN device's static forwarding entries, without those that it learned.</summary>
    public IReadOnlyList<Neighbour> TunnelEntries(Link link) =>
        [.. Neighbours(link, NetlinkFamily.Bridge).Where(entry => entry.Table == NeighbourTable.Tunnel)];

    /// <summary>Returns the static entries of all the device's neighbour tables.</summary>
    public IReadOnlyList<Neighbour> Neighbours(Link link) => [.. Neighbours(link, NetlinkFamily.Any), .. Neighbours(link, NetlinkFamily.Bridge)];

    private IReadOnlyList<Neighbour> Neighbours(Link link, byte family) =>
        List($"list the neighbors of {link.Name}", NeighbourMessages.List(NextSequence(), family), NetlinkType.NewNeighbour, payload =>
            NeighbourMessages.Parse(payload, link.Index));

    public IReadOnlyList<Link> Links() => List("list devices", RouteMessages.ListLinks(NextSequence()), NetlinkType.NewLink, Link.Parse);

    public Link? FindLink(string name) => AskForLink($"find the device {name}", RouteMessages.FindLink(NextSequence(), name));

    public Link? FindLink(int index) => AskForLink("find a device by its index", RouteMessages.FindLink(NextSequence(), index));

    private Link? AskForLink(string operation, byte[] request)
    {
        try
        {
            return List(operation, request, NetlinkType.NewLink, Link.Parse).Single();
        }
        catch (NetlinkException e) when (e.Error == NetlinkException.NoSuchDevice)
        {
            return null;
        }
    }

    /// <summary>Returns a device that was just created, and so must exist.</summary>
    public Link GetLink(string name) => FindLink(name) ?? throw new IOException($"the device {name} is missing after it was created");

    /// <summary>Returns the IPv4 and IPv6 addresses of all devices.</summary>
    public IReadOnlySet<IPAddress> OwnAddresses() => AddressesOfDevices().Select(static own => own.Address).ToHashSet();

    /// <summary>IPv4 and IPv6 addresses with the index of their device.</summary>
    public IReadOnlyList<(int Index, IPAddress Address)> AddressesOfDevices()
    {
        List<(int, IPAddress)> addresses = [];
        byte[] request = RouteMessages.ListAddresses(NextSequence(), NetlinkFamily.Any);
        foreach (ReadOnlyMemory<byte> payload in Ask("list addresses", request, NetlinkType.NewAddress))
        {
            // On a point-to-point link, the other attribute is the peer's address.
            ReadOnlySpan<byte> own = NetlinkReader.Attribute(payload.Span, 8, NetlinkAttribute.AddressLocal);
            if (own.IsEmpty) own = NetlinkReader.Attribute(payload.Span, 8, NetlinkAttribute.AddressAddress);
            if (own.Length is 4 or 16) addresses.Add((BinaryPrimitives.ReadInt32LittleEndian(payload.Span[4..]), new IPAddress(own)));
        }

        return addresses;
    }

    /// <summary>IPv4 addresses with the index of their device.</summary>
    public IReadOnlyList<(int Index, IPNetwork Address, IPAddress Own)> Addresses()
    {
        List<(int, IPNetwork, IPAddress)> addresses = [];
        byte[] request = RouteMessages.ListAddresses(NextSequence(), NetlinkFamily.Ipv4);
        foreach (ReadOnlyMemory<byte> payload in Ask("list addresses", request, NetlinkType.NewAddress))
        {
            ReadOnlySpan<byte> local = NetlinkReader.Attribute(payload.Span, 8, NetlinkAttribute.AddressLocal);
            if (payload.Span[0] != 2 || local.Length != 4) continue;
            IPAddress own = new(local);
            addresses.Add((BinaryPrimitives.ReadInt32LittleEndian(payload.Span[4..]), Ipv4Subnet.Containing(own, payload.Span[1]), own));
        }

        return addresses;
    }

    public bool HasDefaultRoute(Link link) => Ask("list routes", RouteMessages.ListRoutes(NextSequence()), NetlinkType.NewRoute)
        .Exists(route => RouteMessages.IsDefault(route.Span, link.Index));

    /// <summary>Whether this IPv4 routing table has a route.</summary>
    public bool HasRouteIn(int table) => Ask("list routes", RouteMessages.ListRoutes(NextSequence()), NetlinkType.NewRoute)
        .Exists(route => RouteMessages.IsInTable(route.Span, table));

    /// <summary>Returns the destinations of the IPv4 routes, except the default route.</summary>
    /// <param name="by">Limits the result to this device's routes in the main table. Null means all devices and
    /// tables.</param>
    public IReadOnlyList<IPNetwork> Destinations(Link? by = null) => Destinations(by, source: null);

    /// <param name="source">Limits the result to routes with this source address.</param>
    public IReadOnlyList<IPNetwork> Destinations(Link? by, IPAddress? source)
    {
        List<IPNetwork> destinations = [];
        foreach (ReadOnlyMemory<byte> payload in Ask("list routes", RouteMessages.ListRoutes(NextSequence()), NetlinkType.NewRoute))
        {
            if (source is not null && !RouteMessages.HasSource(payload.Span, source)) continue;
            if (TrafficRouteSocket.IsOwn(payload.Span)) continue; // these lead to nodes, not to subnets of the machine
            if (RouteMessages.ParseDestination(payload.Span, by?.Index) is { } destination) destinations.Add(destination);
        }

        return destinations;
    }
}
