using System.Net.Sockets;
using Cluster.Network.Bpf;

namespace Cluster.Network.FastPath;

/// <summary>
/// Finds the nodes to which this one can pass a client's packets. A probe goes there and back twice, and from its first
/// return on, each node sends it with the address of the other. So it arrives only if they share an Ethernet that lets both
/// send with the addresses of other machines. A probe is a VXLAN packet of network 0, which nodes without a fast path ignore.
/// </summary>
internal sealed class NeighbourProbes(FastPathMaps maps, Uplink uplink, TimeProvider time)
{
    /// <summary>A packet that arrives with so many hops left has passed no router (RFC 5082).</summary>
    private const int AllHops = 255;

    /// <summary>The hops with which a probe returns tell whether the node can answer clients beyond its subnet.</summary>
    private const int HopsWithDefaultRoute = 2, HopsWithout = 1;

    /// <summary>Each further crossing adds so many hops, which tells the nodes how far a probe has come.</summary>
    private const int HopsOfCrossing = 2, HopsAtEnd = 2 * HopsOfCrossing;

    /// <summary>Probes leave every 10 s, and one may get lost.</summary>
    private const int PatienceSeconds = 25;

    private readonly HashSet<IPAddress> _asked = [];

    private static ReadOnlySpan<byte> Signature => "fast"u8;

    private int Now => (int)(time.GetTimestamp() / time.TimestampFrequency);

    /// <summary>The next <see cref="Ask"/> asks every node again.</summary>
    public void BeginRound() => _asked.Clear();

    public void Ask(IEnumerable<IPAddress> nodes)
    {
        byte[] probe = [8, 0, 0, 0, 0, 0, 0, 0, .. Signature, .. BitConverter.GetBytes(Now)];
        foreach (IPAddress node in nodes.Where(_asked.Add))
        {
            try
            {
                // Each has its own socket, because probes for nodes that are down would fill the buffer of one.
                using Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { Ttl = AllHops };
                socket.Bind(new IPEndPoint(uplink.Address, 0));
                socket.SendTo(probe, new IPEndPoint(node, uplink.TunnelPort));
            }
            catch (SocketException)
            {
                // A node that cannot be asked is no neighbour.
            }
        }
    }

    /// <summary>Returns null if the node has never answered.</summary>
    public ProbeAnswer? AnswerOf(IPAddress node) => maps.Answers.Find(new(BpfRow.Address(node))) is { } row
        ? new ProbeAnswer(new(row.First, row.Second), IsRecent: Now - row.Third is >= 0 and <= PatienceSeconds, row.Fourth == HopsWithDefaultRoute)
        : null;

    /// <summary>The part of the <see cref="ArrivalProgram"/> that notes this node's probes, and sends back those of others.</summary>
    public static void Answer(BpfProgram program, Frame frame, FastPathMaps maps, Uplink uplink)
    {
        BpfField probe = program.Variable(8);
        program.PassUnless(program.Call(BpfFunction.SkbLoadBytes, BpfProgram.Packet, Frame.TunnelBytes, probe.Address, probe.Bytes).Is(0));
        program.PassUnless(probe.Word(0).Is(BitConverter.ToInt32(Signature)));
        program.If(uplink.IsOwn(frame.Source), () =>
        {
            NoteSender(frame.Destination);
            program.If(frame.TimeToLive.IsBelow(HopsAtEnd + HopsWithout), () =>
            {
                frame.SwapAddresses();
                frame.SetTimeToLive(frame.TimeToLive + HopsOfCrossing);
                frame.SendTo(frame.Sender);
            });
            program.Store(maps.Answers, [frame.Destination], frame.Sender, probe.Word(1), frame.TimeToLive - HopsAtEnd);
            program.Drop();
        });
        program.PassUnless(uplink.IsOwn(frame.Destination));
        program.PassUnless(frame.TimeToLive.Is(AllHops));
        NoteSender(frame.Source);
        frame.SetTimeToLive(uplink.HasDefaultRoute ? HopsWithDefaultRoute : HopsWithout);
        frame.SendTo(frame.Sender);

        void NoteSender(BpfField node)
        {
            program.PassUnless(program.Find(maps.Nodes, [node]));
            program.Store(maps.Senders, [frame.Sender], node);
        }
    }
}

/// <param name="Hardware">The node's hardware address. Open connections keep using it while the node is silent.</param>
/// <param name="IsRecent">Whether the node may get new connections.</param>
internal readonly record struct ProbeAnswer(BpfRow Hardware, bool IsRecent, bool HasDefaultRoute);
