using System.Net.Sockets;
using Cluster.Network.Bpf;
using Cluster.Network.Bridge;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.FastPath;

/// <summary>
/// The program on a task's device that sends its answers straight to the client (direct server return). They carry the
/// address of the node that the client asked. All other packets pass on to the <see cref="EndpointRules"/>.
/// </summary>
internal static class AnswerProgram
{
    public static SafeFileHandle Load(FastPathMaps maps, Uplink uplink)
    {
        BpfProgram program = new();
        Frame frame = new(program);
        program.PassUnless(frame.Is(ProtocolType.Tcp));
        program.PassUnless(!frame.Opens);

        // A task cannot forge packets to others: it may only answer a client that has asked it.
        BpfValue[] client = [BpfProgram.Device, frame.Destination, frame.Source, frame.SourcePort];
        program.If(!program.Find(maps.Clients, client), () => program.PassUnless(program.Find(maps.NewClients, client)));
        SilenceDeadPrograms(program, frame, maps.Accepted);
        program.If(uplink.IsInSubnet(frame.Destination), () =>
        {
            BpfField nextHop = program.Variable(20); // struct bpf_redir_neigh, which spares the search for a route
            program.SetRow(nextHop, NetlinkFamily.Ipv4, frame.Destination);
            program.Return(program.Call(BpfFunction.RedirectNeigh, uplink.Device.Index, nextHop.Address, nextHop.Bytes, 0));
        });
        program.Return(program.Call(BpfFunction.RedirectNeigh, uplink.Device.Index, 0, 0, 0));
        return program.Load();
    }

    /// <summary>Does what <see cref="DeadBackendRules"/> do on the usual path.</summary>
    private static void SilenceDeadPrograms(BpfProgram program, Frame frame, BpfMap accepted)
    {
        const int tickBits = 30, ticksOf30Seconds = 28;
        BpfValue[] port = [BpfProgram.Device, frame.SourcePort];
        BpfField last = program.Variable();
        program.If((frame.Flags & Frame.Syn).IsNot(0), () => program.Store(accepted, port, Now()));
        program.If(frame.Flags.Is(Frame.Reset | Frame.Ack), () => program.If(frame.Sequence.Is(0), DropRefusal));

        void DropRefusal() =>
            program.If(program.Find(accepted, port, last), () => program.If((Now() - last.Word(0)).IsBelow(ticksOf30Seconds), program.Drop));

        BpfValue Now() => program.Call(BpfFunction.KtimeGetNs) >> tickBits;
    }
}
