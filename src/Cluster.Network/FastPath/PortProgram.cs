using System.Net.Sockets;
using Cluster.Network.Bpf;

namespace Cluster.Network.FastPath;

/// <summary>The part of the <see cref="ArrivalProgram"/> that leads a client's packets from a published port to a task.</summary>
internal sealed class PortProgram(BpfProgram program, Frame frame, FastPathMaps maps, Uplink uplink)
{
    private const int Unknown = 0, Opening = 1, Established = 2, Closing = 3;

    private readonly BpfField _connection = program.Variable(), _place = program.Variable();

    private BpfValue[] Key => [frame.Source, frame.SourcePort, frame.DestinationPort];

    private BpfField Task => _connection.Word(0);

    private BpfField Tag => _connection.Word(1);

    private BpfField Stage => _connection.Word(2);

    private BpfField TasksNode => _place.Part(0, 6);

    private BpfField TasksDevice => _place.Word(2);

    private BpfCondition IsSameTask => (_place.Word(3) >> 1).Is(Tag);

    private BpfCondition TakesConnections => _place.Word(3).Is((Tag << 1) | 1);

    /// <summary>Between the nodes, the packet's destination names the task.</summary>
    public void FromClient()
    {
        program.SetRow(_connection);
        program.If(frame.Is(ProtocolType.Icmp), FindQuotedConnection);
        program.If(frame.Is(ProtocolType.Tcp), () =>
        {
            FindConnection(Key);
            program.If(frame.Opens, Open);
            program.If(!frame.Opens, Follow);
        });

        // Where the task has gone, the usual path refuses the packet.
        program.PassUnless(program.Find(maps.Tasks, [Task], _place));
        program.PassUnless(IsSameTask);
        program.If(TasksDevice.IsNot(0), Deliver);
        frame.SetDestination(Task);
        frame.SendTo(TasksNode);
    }

    /// <summary>The packet gets back the destination that the client wrote: the address of the node that has passed it on.</summary>
    public void FromNeighbour()
    {
        BpfField entry = program.Variable();
        program.If(!frame.Is(ProtocolType.Tcp), () => program.PassUnless(frame.Is(ProtocolType.Icmp)));
        program.PassUnless(program.Find(maps.Tasks, [frame.Destination], _place));
        program.PassUnless(TasksDevice.IsNot(0));
        program.PassUnless(program.Find(maps.Senders, [frame.Sender], entry));
        program.If(frame.Opens, () => program.PassUnless(program.Find(maps.Nodes, [entry.Word(0)])));
        frame.SetDestination(entry.Word(0));
        Deliver();
    }

    private void Deliver()
    {
        BpfValue[] client = [TasksDevice, frame.Source, frame.Destination, frame.DestinationPort];
        program.If(frame.Is(ProtocolType.Tcp), () => program.If(!program.Find(maps.Clients, client), () =>
        {
            program.If(frame.Opens, () => program.Store(maps.NewClients, client));
            program.If(!frame.Opens, () => program.Store(maps.Clients, client));
        }));
        program.Return(program.Call(BpfFunction.RedirectPeer, TasksDevice, 0));
    }

    private void FindConnection(BpfValue[] key) =>
        program.If(!program.Find(maps.Established, key, _connection), () => program.Find(maps.Passing, key, _connection));

    /// <summary>A router tells this node "fragmentation needed" when an answer was too large, and the task must hear it.</summary>
    private void FindQuotedConnection()
    {
        const int unreachable = 3, icmpBytes = 8, quotedBytes = 8;
        program.PassUnless(frame.IcmpType.Is(unreachable));
        Frame answer = new(program, Frame.TransportOffset + icmpBytes - Frame.IpOffset, Frame.TransportOffset + quotedBytes);
        program.PassUnless(answer.Is(ProtocolType.Tcp));
        FindConnection([answer.Destination, answer.DestinationPort, answer.SourcePort]);
    }

    /// <summary>A client that repeats its SYN stays with its task, as long as that one takes connections.</summary>
    private void Open()
    {
        BpfField port = program.Variable();
        program.SetRow(_place);
        program.If(Stage.IsNot(Unknown), () =>
        {
            program.If(Stage.IsNot(Closing), () => program.Find(maps.Tasks, [Task], _place));
            program.Delete(maps.Established, Key);
            program.Delete(maps.Passing, Key);
        });
        program.PassUnless(program.Find(maps.Ports, [frame.DestinationPort], port));
        program.If(port.Word(2).Is(0), () => program.PassUnless(uplink.IsInSubnet(frame.Source)));

        // The task may run on the node that asks, which would not get an answer that leaves its own device.
        program.PassUnless(!program.Find(maps.Senders, [frame.Sender]));
        PassToOwnPrograms();
        program.If(!TakesConnections, () =>
            program.PassUnless(program.Find(maps.Choices, [port.Word(0), program.Call(BpfFunction.GetPrandomU32) % port.Word(1)], _connection)));
        program.Store(maps.Passing, Key, Task, Tag, Opening);
    }

    /// <summary>A program of the node that listens on the port keeps it.</summary>
    private void PassToOwnPrograms()
    {
        const int addressesAndPorts = 12, thisNamespace = -1;
        BpfValue socket = program.Call(BpfFunction.SkcLookupTcp, BpfProgram.Packet, frame.Source.Address, addressesAndPorts, thisNamespace, 0);
        program.If(socket.IsNot(0), () =>
        {
            program.Call(BpfFunction.SkRelease, socket);
            program.Pass();
        });
    }

    /// <summary>This node sees no answers, so the client's packets alone tell the stage.</summary>
    private void Follow()
    {
        BpfCondition closes = (frame.Flags & (Frame.Fin | Frame.Reset)).IsNot(0);
        program.PassUnless(Stage.IsNot(Unknown));
        program.If(closes, () => Move(maps.Established, maps.Passing, Closing));
        program.If(!closes, () => program.If(Stage.Is(Opening), () => Move(maps.Passing, maps.Established, Established)));
    }

    private void Move(BpfMap from, BpfMap to, int stage)
    {
        program.Store(to, Key, Task, Tag, stage);
        program.Delete(from, Key);
    }
}
