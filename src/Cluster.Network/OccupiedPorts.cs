using System.Globalization;
using Cluster.Network.Forwarding;

namespace Cluster.Network;

/// <summary>Finds the ports on which this node's programs listen.</summary>
public static class OccupiedPorts
{
    /// <summary>The limit per protocol, because the managers store the ports for every node.</summary>
    private const int Limit = 256;

    private const string ClientPorts = "/proc/sys/net/ipv4/ip_local_port_range";

    /// <summary>
    /// Ephemeral UDP ports are excluded, because a client's UDP socket cannot be told from a listener.
    /// </summary>
    public static (ValueList<int> Tcp, ValueList<int> Udp) Read()
    {
        int firstOfClients = int.Parse(
            File.ReadAllText(ClientPorts).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[0], CultureInfo.InvariantCulture);
        return Of(Listener.ReadAll(), firstOfClients);
    }

    internal static (ValueList<int> Tcp, ValueList<int> Udp) Of(IEnumerable<Listener> listeners, int firstOfClients)
    {
        SortedSet<int> tcp = [], udp = [];
        foreach (Listener listener in listeners.Where(listener => !IPAddress.IsLoopback(listener.Address)))
        {
            if (listener.Protocol == PortProtocol.Tcp) tcp.Add(listener.Port);
            else if (listener.Port < firstOfClients) udp.Add(listener.Port);
        }

        return (tcp.Take(Limit).ToValueList(), udp.Take(Limit).ToValueList());
    }
}
