namespace Cluster.Network.Ipvs;

/// <summary>Builds IPVS netlink requests (linux/ip_vs.h). Pure.</summary>
/// <param name="family">The family id that the kernel has assigned to IPVS since boot.</param>
internal sealed class IpvsMessages(ushort family)
{
    public const string FamilyName = "IPVS";

    private const byte Version = 1, NewService = 1, DeleteService = 3, GetService = 4, NewDestination = 5, SetDestination = 6, DeleteDestination = 7,
        GetDestination = 8;
    private const ushort Service = 1, Destination = 2; // IPVS_CMD_ATTR_*
    // IPVS_SVC_ATTR_*
    private const ushort ServiceFamily = 1, ServiceMark = 5, ServiceScheduler = 6, ServiceFlags = 7, ServiceTimeout = 8, ServiceNetmask = 9;
    private const ushort DestinationAddress = 1, DestinationPort = 2, DestinationMethod = 3, DestinationWeight = 4; // IPVS_DEST_ATTR_*
    private const ushort DestinationUpper = 5, DestinationLower = 6;
    private const byte Ipv4 = 2;
    private const int Masquerading = 0;
    private const NetlinkFlags Change = NetlinkFlags.Request | NetlinkFlags.Acknowledge, List = NetlinkFlags.Request | NetlinkFlags.Dump;

    public NetlinkType Type => (NetlinkType)family;

    /// <summary>Adds a service with round-robin scheduling.</summary>
    public byte[] AddService(uint sequence, uint mark) => Start(sequence, Change, NewService).Nest(Service, service => Mark(service, mark)
        .Text(ServiceScheduler, "rr")
        .Bytes(ServiceFlags, [0, 0, 0, 0, 0xff, 0xff, 0xff, 0xff])
        .Number(ServiceTimeout, 0)
        .Number(ServiceNetmask, -1)).Build();

    public byte[] RemoveService(uint sequence, uint mark) =>
        Start(sequence, Change, DeleteService).Nest(Service, service => Mark(service, mark)).Build();

    public byte[] ListServices(uint sequence) => Start(sequence, List, GetService).Build();

    public byte[] PutDestination(uint sequence, uint mark, IpvsDestination destination, bool isNew) =>
        Start(sequence, Change, isNew ? NewDestination : SetDestination)
            .Nest(Service, service => Mark(service, mark))
            .Nest(Destination, part => Place(part, destination)
                .Number(DestinationMethod, Masquerading)
                .Number(DestinationWeight, destination.Weight)
                .Number(DestinationUpper, 0)
                .Number(DestinationLower, 0)).Build();

    public byte[] RemoveDestination(uint sequence, uint mark, IpvsDestination destination) =>
        Start(sequence, Change, DeleteDestination).Nest(Service, service => Mark(service, mark))
            .Nest(Destination, part => Place(part, destination)).Build();

    public byte[] ListDestinations(uint sequence, uint mark) =>
        Start(sequence, List, GetDestination).Nest(Service, service => Mark(service, mark)).Build();

    /// <summary>Returns the mark of a listed service, or 0 for a service defined by address.</summary>
    public static uint ParseMark(ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> mark = NetlinkReader.Attribute(NetlinkReader.Attribute(payload, GenericMessages.HeaderBytes, Service), 0, ServiceMark);
        return mark.Length == 4 ? BinaryPrimitives.ReadUInt32LittleEndian(mark) : 0;
    }

    /// <summary>Returns null if the entry is not an IPv4 destination.</summary>
    public static IpvsDestination? ParseDestination(ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> part = NetlinkReader.Attribute(payload, GenericMessages.HeaderBytes, Destination);
        ReadOnlySpan<byte> address = NetlinkReader.Attribute(part, 0, DestinationAddress), port = NetlinkReader.Attribute(part, 0, DestinationPort);
        ReadOnlySpan<byte> weight = NetlinkReader.Attribute(part, 0, DestinationWeight);
        if (address.Length < 4 || port.Length != 2 || weight.Length != 4) return null;
        return new IpvsDestination(
            new IPAddress(address[..4]), BinaryPrimitives.ReadUInt16BigEndian(port), BinaryPrimitives.ReadInt32LittleEndian(weight));
    }

    private NetlinkWriter Start(uint sequence, NetlinkFlags flags, byte command) =>
        new NetlinkWriter(Type, flags, sequence).GenericHeader(command, Version);

    private static NetlinkWriter Mark(NetlinkWriter service, uint mark) =>
        service.Bytes(ServiceFamily, [Ipv4, 0]).Number(ServiceMark, unchecked((int)mark));

    private static NetlinkWriter Place(NetlinkWriter part, IpvsDestination destination)
    {
        byte[] address = new byte[16], port = new byte[2];
        destination.Address.GetAddressBytes().CopyTo(address, 0);
        BinaryPrimitives.WriteUInt16BigEndian(port, (ushort)destination.Port);
        return part.Bytes(DestinationAddress, address).Bytes(DestinationPort, port);
    }
}
