using System.Net;
using System.Net.Sockets;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Local;

/// <summary>Ports of this machine that no program has.</summary>
internal static class FreePorts
{
    /// <summary>With a port for each that the container listens on, and that nobody has named.</summary>
    /// <param name="ofImage">Such as <c>80/tcp</c>; what is none, nobody can publish.</param>
    public static LocalContainerSpec AddExposed(LocalContainerSpec spec, IEnumerable<string> ofImage)
    {
        HashSet<(int, PortProtocol)> known = [.. spec.Ports.Select(static port => (port.TargetPort, port.Protocol))];
        IEnumerable<PortSpec> exposed = spec.ExposedPorts.Concat(ofImage).Select(PortSyntax.Parse).Where(static port => port.IsOk)
            .SelectMany(static port => port.Value).Where(port => known.Add((port.TargetPort, port.Protocol)));
        return spec with { Ports = [.. spec.Ports, .. exposed.Select(static port => new LocalPort(port.Protocol, port.TargetPort, 0, default))] };
    }

    /// <summary>The kernel's choice where none was named.</summary>
    /// <param name="ports">As they were asked for.</param>
    /// <param name="others">Of containers that need not run now.</param>
    public static ValueList<LocalPort> Choose(ValueList<LocalPort> ports, IEnumerable<LocalPort> others)
    {
        HashSet<(int, PortProtocol)> taken = [.. others.Concat(ports).Select(static port => (port.PublishedPort, port.Protocol))];
        return ports.Select(port => port.PublishedPort > 0 ? port : port with { PublishedPort = FreeFor(port.Protocol, taken) }).ToValueList();
    }

    private static int FreeFor(PortProtocol protocol, HashSet<(int, PortProtocol)> taken)
    {
        List<Socket> held = []; // so that the kernel gives another one
        try
        {
            while (true)
            {
                Socket socket = protocol == PortProtocol.Udp
                    ? new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp)
                    : new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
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
