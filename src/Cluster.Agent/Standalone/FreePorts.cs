using System.Net;
using System.Net.Sockets;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Standalone;

/// <summary>Finds unused ports on this machine.</summary>
internal static class FreePorts
{
    /// <summary>Returns the spec with a published port added for each exposed port that has none.</summary>
    /// <param name="ofImage">The image's exposed ports, such as <c>80/tcp</c>. Invalid entries are skipped.</param>
    public static StandaloneSpec AddExposed(StandaloneSpec spec, IEnumerable<string> ofImage)
    {
        HashSet<(int, PortProtocol)> known = [.. spec.Ports.Select(static port => (port.TargetPort, port.Protocol))];
        IEnumerable<PortSpec> exposed = spec.ExposedPorts.Concat(ofImage).Select(PortSyntax.Parse).Where(static port => port.IsOk)
            .SelectMany(static port => port.Value).Where(port => known.Add((port.TargetPort, port.Protocol)));
        return spec with { Ports = [.. spec.Ports, .. exposed.Select(static port => new LocalPort(port.Protocol, port.TargetPort, 0, default))] };
    }

    /// <summary>Lets the kernel choose each published port that was not specified.</summary>
    /// <param name="ports">The requested ports.</param>
    /// <param name="others">The ports of other containers, running or not.</param>
    public static ValueList<LocalPort> Choose(ValueList<LocalPort> ports, IEnumerable<LocalPort> others)
    {
        HashSet<(int, PortProtocol)> taken = [.. others.Concat(ports).Select(static port => (port.PublishedPort, port.Protocol))];
        return ports.Select(port => port.PublishedPort > 0 ? port : port with { PublishedPort = FreeFor(port.Protocol, taken) }).ToValueList();
    }

    /// <summary>Gives each port with a range the one that it had, or else the first free one.</summary>
    /// <param name="ports">Of a container that is about to start.</param>
    /// <param name="held">Of containers that run.</param>
    public static Result<ValueList<LocalPort>> ChooseInRanges(ValueList<LocalPort> ports, IEnumerable<LocalPort> held)
    {
        if (ports.All(static port => port.Range is null)) return ports;
        HashSet<(int, PortProtocol)> taken =
        [
            .. held.Concat(ports.Where(static port => port.Range is null))
                .Select(static port => (port.PublishedPort, port.Protocol)),
        ];
        List<LocalPort> chosen = [];
        foreach (LocalPort port in ports)
        {
            if (port.Range is not var (first, last))
            {
                chosen.Add(port);
                continue;
            }

            int free = Enumerable.Range(first, last - first + 1).Prepend(port.PublishedPort).FirstOrDefault(
                number => taken.Add((number, port.Protocol)) && !HasProgram(port.Protocol, number));
            if (free == 0)
            {
                return ClusterError.FailedPrecondition(
                    $"all ports of {first}-{last}/{PortSyntax.Name(port.Protocol)} are allocated: give a larger range");
            }

            chosen.Add(port with { PublishedPort = free });
        }

        return chosen.ToValueList();
    }

    private static bool HasProgram(PortProtocol protocol, int port)
    {
        using Socket socket = Open(protocol);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Any, port));
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.AddressAlreadyInUse;
        }
    }

    private static Socket Open(PortProtocol protocol) => protocol == PortProtocol.Udp
        ? new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp)
        : new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    private static int FreeFor(PortProtocol protocol, HashSet<(int, PortProtocol)> taken)
    {
        List<Socket> held = []; // so that the kernel gives another one
        try
        {
            while (true)
            {
                Socket socket = Open(protocol);
                held.Add(socket);
                socket.Bind(new IPEndPoint(IPAddress.Any, 0));
                int port = ((IPEndPoint)socket.LocalEndPoint!).Port;
                if (taken.Add((port, protocol))) return port;
            }
        }
        finally
        {
            foreach (Socket socket in held) socket.Dispose();
        }
    }
}
