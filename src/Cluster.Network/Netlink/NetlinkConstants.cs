namespace Cluster.Network.Netlink;

/// <summary>NETLINK_*: the kernel subsystem that a socket talks to.</summary>
internal enum NetlinkProtocol
{
    Route = 0,
    SocketDiagnostics = 4,
    Netfilter = 12,
    Generic = 16,
}

/// <summary>AF_*: the address family of a message.</summary>
internal static class NetlinkFamily
{
    public const byte Any = 0, Ipv4 = 2, Bridge = 7, Ipv6 = 10;

    public static byte Of(IPAddress address) => address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? Ipv6 : Ipv4;
}

/// <summary>RTN_*: whether a route leads onward, to the machine itself, or nowhere.</summary>
internal enum RouteType : byte
{
    Unicast = 1,
    Local = 2,
    Unreachable = 7,
}

/// <summary>Message types of linux/rtnetlink.h and linux/netlink.h.</summary>
internal enum NetlinkType : ushort
{
    Error = 2,
    Done = 3,
    NewLink = 16,
    DeleteLink = 17,
    GetLink = 18,
    NewAddress = 20,
    GetAddress = 22,
    NewRoute = 24,
    DeleteRoute = 25,
    GetRoute = 26,
    NewNeighbour = 28,
    DeleteNeighbour = 29,
    GetNeighbour = 30,
    NewRule = 32,
    DeleteRule = 33,
    GetRule = 34,
    NewQueue = 36,
    NewFilter = 44,
    DeleteFilter = 45,
    GetFilter = 46,
}

/// <summary>
/// NLM_F_*. Replace and Exclude share their values with the two bits of Dump, and apply only to requests that change
/// something.
/// </summary>
[Flags]
internal enum NetlinkFlags : ushort
{
    None = 0,
    Request = 1,
    Acknowledge = 4,
    Replace = 0x100,
    Exclude = 0x200,
    Dump = 0x300,
    Create = 0x400,
}

/// <summary>
/// Attribute numbers, each specific to its message type: IFLA_*, IFLA_INFO_*, VETH_INFO_*, IFLA_BRPORT_*, IFLA_VXLAN_*,
/// IFA_*, RTA_*, NDA_*, FRA_*.
/// </summary>
internal static class NetlinkAttribute
{
    public const ushort LinkAddress = 1, LinkName = 3, LinkMtu = 4, LinkMaster = 10, LinkInfo = 18, LinkAlias = 20;
    public const ushort LinkNamespaceFile = 28, LinkFilter = 29;
    public const ushort InfoKind = 1, InfoData = 2, InfoPortKind = 4, InfoPortData = 5, VethPeer = 1, PortHairpin = 4;
    public const ushort VxlanId = 1, VxlanLocal = 4, VxlanLearning = 7, VxlanProxy = 11, VxlanPort = 15, VxlanLocalV6 = 17;
    public const ushort AddressAddress = 1, AddressLocal = 2, AddressBroadcast = 4;
    public const ushort RouteDestination = 1, RouteOutput = 4, RouteGateway = 5, RoutePriority = 6, RouteSource = 7, RouteTable = 15;
    public const ushort NeighbourDestination = 1, NeighbourHardwareAddress = 2;
    public const ushort RuleInput = 3, RulePriority = 6, RuleMark = 10, RuleTable = 15, RuleMarkMask = 16, RuleProtocol = 21;
}
