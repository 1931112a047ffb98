namespace Cluster.Network.Netlink;

/// <summary>Builds requests for the kernel's routing tables. Pure.</summary>
internal static class RouteMessages
{
    private const int RouteBytes = 12;
    private const byte MainTable = 254;
    private const byte Ipv4 = NetlinkFamily.Ipv4;
    private const byte AtOnce = 2; // IFA_F_NODAD
    private const byte LinkScope = 253; // RT_SCOPE_LINK
    private const uint Up = 1;
    private const int WithoutStatistics = 8; // RTEXT_FILTER_SKIP_STATS
    private const NetlinkFlags Change = NetlinkFlags.Request | NetlinkFlags.Acknowledge;
    private const NetlinkFlags Make = Change | NetlinkFlags.Create | NetlinkFlags.Exclude;

    private static readonly IPNetwork LinkLocal = IPNetwork.Parse("169.254.0.0/16");

    public static byte[] AddBridge(uint sequence, string name, ReadOnlySpan<byte> hardwareAddress) =>
        new NetlinkWriter(NetlinkType.NewLink, Make, sequence)
            .LinkHeader(flags: Up, changed: Up)
            .Text(NetlinkAttribute.LinkName, name)
            .Bytes(NetlinkAttribute.LinkAddress, hardwareAddress)
            .Nest(NetlinkAttribute.LinkInfo, info => info.Text(NetlinkAttribute.InfoKind, Link.Bridge))
            .Build();

    /// <summary>Creates a veth pair whose second end is in another network namespace.</summary>
    public static byte[] AddVeth(uint sequence, string name, string peerName, byte[] peerHardwareAddress, int peerNamespaceFile, int mtu = 0) =>
        WithMtu(new NetlinkWriter(NetlinkType.NewLink, Make, sequence).LinkHeader().Text(NetlinkAttribute.LinkName, name), mtu)
            .Nest(NetlinkAttribute.LinkInfo, info => info
                .Text(NetlinkAttribute.InfoKind, "veth")
                .Nest(NetlinkAttribute.InfoData, data => data.Nest(
                    NetlinkAttribute.VethPeer, peer => WithMtu(peer.LinkHeader().Text(NetlinkAttribute.LinkName, peerName), mtu)
                        .Bytes(NetlinkAttribute.LinkAddress, peerHardwareAddress)
                        .Number(NetlinkAttribute.LinkNamespaceFile, peerNamespaceFile))))
            .Build();

    /// <summary>Attaches a device to a bridge, sets its alias, and brings it up.</summary>
    public static byte[] Join(uint sequence, int index, int master, string alias) => new NetlinkWriter(NetlinkType.NewLink, Change, sequence)
        .LinkHeader(index, Up, Up)
        .Number(NetlinkAttribute.LinkMaster, master)
        .Text(NetlinkAttribute.LinkAlias, alias)
        .Build();

    /// <summary>Lets a bridge send a packet back out of the device on which it arrived.</summary>
    public static byte[] EnableHairpin(uint sequence, int index) =>
        new NetlinkWriter(NetlinkType.NewLink, Change, sequence)
            .LinkHeader(index)
            .Nest(NetlinkAttribute.LinkInfo, info => info
                .Text(NetlinkAttribute.InfoPortKind, Link.Bridge)
                .Nest(NetlinkAttribute.InfoPortData, port => port.Bytes(NetlinkAttribute.PortHairpin, [1])))
            .Build();

    public static byte[] SetAlias(uint sequence, int index, string alias) =>
        new NetlinkWriter(NetlinkType.NewLink, Change, sequence).LinkHeader(index).Text(NetlinkAttribute.LinkAlias, alias).Build();

    public static byte[] SetMtu(uint sequence, int index, int mtu) =>
        new NetlinkWriter(NetlinkType.NewLink, Change, sequence).LinkHeader(index).Number(NetlinkAttribute.LinkMtu, mtu).Build();

    public static byte[] SwitchOn(uint sequence, int index) =>
        new NetlinkWriter(NetlinkType.NewLink, Change, sequence).LinkHeader(index, Up, Up).Build();

    public static byte[] SwitchOff(uint sequence, int index) =>
        new NetlinkWriter(NetlinkType.NewLink, Change, sequence).LinkHeader(index, 0, Up).Build();

    public static byte[] DeleteLink(uint sequence, int index) =>
        new NetlinkWriter(NetlinkType.DeleteLink, Change, sequence).LinkHeader(index).Build();

    public static byte[] ListLinks(uint sequence) => AskForLinks(sequence, NetlinkFlags.Dump).Build();

    public static byte[] FindLink(uint sequence, string name) =>
        AskForLinks(sequence, NetlinkFlags.Acknowledge).Text(NetlinkAttribute.LinkName, name).Build();

    public static byte[] FindLink(uint sequence, int index) => AskForLinks(sequence, NetlinkFlags.Acknowledge, index).Build();

    /// <summary>
    /// Link-local addresses get link scope, so that the kernel does not use them for other routes. IPv6 addresses skip
    /// duplicate address detection, because the allocator knows that they are unique.
    /// </summary>
    public static byte[] AddAddress(uint sequence, int index, IPAddress address, int prefixLength) =>
        new NetlinkWriter(NetlinkType.NewAddress, Make, sequence)
            .AddressHeader(
                NetlinkFamily.Of(address),
                prefixLength,
                index,
                LinkLocal.Contains(address) ? LinkScope : (byte)0,
                NetlinkFamily.Of(address) == Ipv4 ? (byte)0 : AtOnce)
            .Bytes(NetlinkAttribute.AddressLocal, address.GetAddressBytes())
            .Bytes(NetlinkAttribute.AddressAddress, address.GetAddressBytes())
            .Build();

    public static byte[] ListAddresses(uint sequence, byte family) =>
        new NetlinkWriter(NetlinkType.GetAddress, NetlinkFlags.Request | NetlinkFlags.Dump, sequence).AddressHeader(family, 0, 0).Build();

    public static byte[] SetRoute(uint sequence, int index, RouteSettings route) =>
        Build(new NetlinkWriter(NetlinkType.NewRoute, Change | NetlinkFlags.Create | NetlinkFlags.Replace, sequence), index, route);

    /// <summary>
    /// The route ranks after other routes to the same address, and has a distinct metric for each device.
    /// </summary>
    public static byte[] SetLocal(uint sequence, int index, IPAddress address)
    {
        const int localTable = 255, last = 1 << 16;
        return new NetlinkWriter(NetlinkType.NewRoute, Change | NetlinkFlags.Create | NetlinkFlags.Replace, sequence)
            .RouteHeader(NetlinkFamily.Of(address), address.GetAddressBytes().Length * 8, type: RouteType.Local)
            .Bytes(NetlinkAttribute.RouteDestination, address.GetAddressBytes())
            .Number(NetlinkAttribute.RouteOutput, index)
            .Number(NetlinkAttribute.RoutePriority, last + index)
            .Number(NetlinkAttribute.RouteTable, localTable)
            .Build();
    }

    public static byte[] DeleteRoute(uint sequence, int index, RouteSettings route) =>
        Build(new NetlinkWriter(NetlinkType.DeleteRoute, Change, sequence), index, route);

    public static byte[] ListRoutes(uint sequence, byte family = Ipv4) =>
        new NetlinkWriter(NetlinkType.GetRoute, NetlinkFlags.Request | NetlinkFlags.Dump, sequence).RouteHeader(family, 0).Build();

    public static bool IsInTable(ReadOnlySpan<byte> payload, int table) =>
        NetlinkReader.Attribute(payload, RouteBytes, NetlinkAttribute.RouteTable).SequenceEqual(BitConverter.GetBytes(table));

    /// <summary>Whether a listed route is a default route of the main table through this device.</summary>
    public static bool IsDefault(ReadOnlySpan<byte> payload, int index) => payload is [_, 0, _, _, MainTable, ..]
        && NetlinkReader.Attribute(payload, RouteBytes, NetlinkAttribute.RouteOutput).SequenceEqual(BitConverter.GetBytes(index));

    /// <summary>
    /// Returns null for the default route, and for routes through other devices if a device is given.
    /// </summary>
    public static IPNetwork? ParseDestination(ReadOnlySpan<byte> payload, int? index)
    {
        if (payload.Length < RouteBytes || payload[0] != Ipv4) return null;
        ReadOnlySpan<byte> destination = NetlinkReader.Attribute(payload, RouteBytes, NetlinkAttribute.RouteDestination);
        ReadOnlySpan<byte> output = NetlinkReader.Attribute(payload, RouteBytes, NetlinkAttribute.RouteOutput);
        bool isWanted = index is null || (payload[4] == MainTable && output.Length == 4 && BinaryPrimitives.ReadInt32LittleEndian(output) == index);
        return isWanted && destination.Length == 4 ? Ipv4Subnet.Containing(new IPAddress(destination), payload[1]) : null;
    }

    /// <summary>Whether a listed route gives this source address to connections.</summary>
    public static bool HasSource(ReadOnlySpan<byte> payload, IPAddress source) =>
        NetlinkReader.Attribute(payload, RouteBytes, NetlinkAttribute.RouteSource).SequenceEqual(source.GetAddressBytes());

    private static byte[] Build(NetlinkWriter writer, int index, RouteSettings route)
    {
        const uint gatewayIsOnLink = 4; // RTNH_F_ONLINK
        writer.RouteHeader(NetlinkFamily.Of(route.Gateway), route.Destination.PrefixLength, route.IsOnLink ? gatewayIsOnLink : 0);
        if (route.Destination.PrefixLength > 0) writer.Bytes(NetlinkAttribute.RouteDestination, route.Destination.BaseAddress.GetAddressBytes());
        writer.Bytes(NetlinkAttribute.RouteGateway, route.Gateway.GetAddressBytes()).Number(NetlinkAttribute.RouteOutput, index);
        if (route.Source is { } source) writer.Bytes(NetlinkAttribute.RouteSource, source.GetAddressBytes());
        if (route.Table is { } table) writer.Number(NetlinkAttribute.RouteTable, table);
        return writer.Build();
    }

    private static NetlinkWriter WithMtu(NetlinkWriter writer, int mtu) => mtu > 0 ? writer.Number(NetlinkAttribute.LinkMtu, mtu) : writer;

    /// <summary>Omits the traffic statistics, which would be most of the response.</summary>
    private static NetlinkWriter AskForLinks(uint sequence, NetlinkFlags flags, int index = 0) =>
        new NetlinkWriter(NetlinkType.GetLink, NetlinkFlags.Request | flags, sequence).LinkHeader(index)
            .Number(NetlinkAttribute.LinkFilter, WithoutStatistics);
}
