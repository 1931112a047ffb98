using System.Net.Sockets;

namespace Cluster.Network.Netlink;

/// <summary>Builds requests for the tunnels between nodes. Pure.</summary>
internal static class TunnelMessages
{
    public static byte[] AddVxlan(uint sequence, string name, VxlanSettings settings, int? namespaceFile)
    {
        bool isV4 = settings.Local.AddressFamily == AddressFamily.InterNetwork;
        byte[] port = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(port, (ushort)settings.Port);
        NetlinkWriter writer = new NetlinkWriter(
            NetlinkType.NewLink, NetlinkFlags.Request | NetlinkFlags.Acknowledge | NetlinkFlags.Create | NetlinkFlags.Exclude, sequence)
            .LinkHeader()
            .Text(NetlinkAttribute.LinkName, name)
            .Number(NetlinkAttribute.LinkMtu, settings.Mtu);
        if (settings.HardwareAddress is { } own) writer.Bytes(NetlinkAttribute.LinkAddress, own);
        if (namespaceFile is { } file) writer.Number(NetlinkAttribute.LinkNamespaceFile, file);
        return writer
            .Nest(NetlinkAttribute.LinkInfo, info => info
                .Text(NetlinkAttribute.InfoKind, "vxlan")
                .Nest(NetlinkAttribute.InfoData, data => data
                    .Number(NetlinkAttribute.VxlanId, settings.Vni)
                    .Bytes(isV4 ? NetlinkAttribute.VxlanLocal : NetlinkAttribute.VxlanLocalV6, settings.Local.GetAddressBytes())
                    .Bytes(NetlinkAttribute.VxlanPort, port)
                    .Bytes(NetlinkAttribute.VxlanLearning, [0])
                    .Bytes(NetlinkAttribute.VxlanProxy, [settings.AnswersForNeighbours ? (byte)1 : (byte)0])))
            .Build();
    }
}
