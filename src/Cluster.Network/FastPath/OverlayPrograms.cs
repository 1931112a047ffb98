using System.Net.Sockets;
using Cluster.Network.Bpf;
using Cluster.Network.Bridge;
using Cluster.Network.Overlay;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.FastPath;

/// <summary>The programs that do the work of a network's bridge and VXLAN device. The packets between the nodes stay ordinary VXLAN.</summary>
internal static class OverlayPrograms
{
    private const int BehindEthernet = 1, KeepSegmentSize = 1;

    /// <summary>Returns a network's number as a packet holds it.</summary>
    public static int VniOf(NetworkAssignment network) => BinaryPrimitives.ReverseEndianness(network.Vni << 8);

    /// <summary>The part of the <see cref="ArrivalProgram"/> for VXLAN packets. It trusts whom <see cref="TunnelRules"/> trust.</summary>
    public static void Unwrap(BpfProgram program, Frame outer, FastPathMaps maps)
    {
        const int keepChecked = 32, oneChecksumLess = 2;
        BpfField way = program.Variable();
        program.PassUnless(!outer.MetCongestion); // the VXLAN device copies that mark inwards
        program.PassUnless(program.Find(maps.Nodes, [outer.Source]));
        Frame inner = new(program, Frame.TunnelBytes, Frame.TransportOffset);
        program.PassUnless(inner.IsIpv4);
        program.PassUnless(program.Find(maps.Endpoints, [inner.Receiver, inner.Destination, outer.Vni], way));
        program.PassUnless(
            program.Call(BpfFunction.SkbAdjustRoom, BpfProgram.Packet, -Frame.TunnelBytes, BehindEthernet, KeepSegmentSize | keepChecked).Is(0));
        program.Call(BpfFunction.CsumLevel, BpfProgram.Packet, oneChecksumLess);
        program.Write(0, inner.Ethernet);
        program.Set(BpfProgram.Mark, way.Word(1));
        program.Return(program.Call(BpfFunction.RedirectPeer, way.Word(0), 0));
    }

    /// <summary>For the network's end of its shortcut. The packet's mark names the task's device.</summary>
    public static SafeFileHandle LoadInward()
    {
        BpfProgram program = new();
        BpfValue verdict = program.Call(BpfFunction.RedirectPeer, BpfProgram.Mark, 0);
        program.Set(BpfProgram.Mark, 0);
        program.Return(verdict);
        return program.Load();
    }

    /// <summary>For the node's end of a shortcut.</summary>
    public static SafeFileHandle LoadOutward(Link uplink)
    {
        BpfProgram program = new();
        program.Return(program.Call(BpfFunction.Redirect, uplink.Index, 0));
        return program.Load();
    }

    /// <summary>
    /// For the devices of a network's tasks. It leaves packets with a forged sender to the <see cref="EndpointRules"/>, and
    /// those from which they learn whether a program lives.
    /// </summary>
    /// <param name="shortcut">The network's end.</param>
    public static SafeFileHandle LoadWrap(FastPathMaps maps, NetworkAssignment network, Link shortcut, Uplink uplink)
    {
        const int inIpv4 = 2, inUdp = 16, inEthernet = 64;
        BpfProgram program = new();
        BpfField own = program.Variable(), node = program.Variable();
        Frame inner = new(program);
        program.PassUnless(inner.Is(ProtocolType.Tcp));
        program.If(!inner.Opens, () => program.PassUnless((inner.Flags & (Frame.Syn | Frame.Reset)).Is(0)));
        program.PassUnless(program.Find(maps.RemoteEndpoints, [inner.Receiver, VniOf(network)], node));
        program.PassUnless(program.Find(maps.Endpoints, [inner.Sender, inner.Source, VniOf(network)], own));
        program.PassUnless(own.Word(1).Is(BpfProgram.Device));
        BpfValue how = ((BpfValue)Frame.IpOffset << 56) | (KeepSegmentSize | inIpv4 | inUdp | inEthernet);
        program.PassUnless(program.Call(BpfFunction.SkbAdjustRoom, BpfProgram.Packet, Frame.TunnelBytes, BehindEthernet, how).Is(0));

        byte[] template = [
            .. new byte[6], .. Convert.FromHexString(uplink.Device.HardwareAddress), 8, 0,
            0x45, 0, 0, 0, 0, 0, 0x40, 0, 64, (byte)ProtocolType.Udp, 0, 0, .. uplink.Address.GetAddressBytes(), 0, 0, 0, 0,
            0, 0, (byte)(uplink.TunnelPort >> 8), (byte)uplink.TunnelPort, 0, 0, 0, 0,
            8, 0, 0, 0, .. BitConverter.GetBytes(VniOf(network))];
        Frame outer = new(program, template);
        program.Set(outer.Receiver, node.Part(0, 6));
        program.Set(outer.Destination, node.Word(2));
        program.Set(outer.SourcePort, (inner.SourcePort - inner.DestinationPort) | BpfRow.Short(0xc000)); // spreads connections over processors
        outer.WriteAsDatagram();
        program.Write(Frame.TunnelBytes, inner.Ethernet);
        program.Return(program.Call(BpfFunction.RedirectPeer, shortcut.Index, 0));
        return program.Load();
    }
}
