using System.Net.Sockets;
using Cluster.Network.Bpf;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.FastPath;

/// <summary>The program on the device that has the node's address. It sorts the packets, and passes all that are not for the fast path.</summary>
internal static class ArrivalProgram
{
    public static SafeFileHandle Load(FastPathMaps maps, Uplink uplink)
    {
        const int toThisHost = 0;
        BpfProgram program = new();
        program.PassUnless(BpfProgram.PacketType.Is(toThisHost));
        Frame frame = new(program);
        program.If(frame.Is(ProtocolType.Udp), () =>
        {
            program.PassUnless(frame.DestinationPort.Is(BpfRow.Short(uplink.TunnelPort)));
            program.If(frame.Vni.Is(0), () => NeighbourProbes.Answer(program, frame, maps, uplink));
            program.PassUnless(uplink.IsOwn(frame.Destination));
            OverlayPrograms.Unwrap(program, frame, maps);
        });

        PortProgram ports = new(program, frame, maps, uplink);
        program.If(uplink.IsOwn(frame.Destination), ports.FromClient);
        ports.FromNeighbour();
        return program.Load();
    }
}
