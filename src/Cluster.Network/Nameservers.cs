using System.Net.Sockets;
using Cluster.Network.Dns;

namespace Cluster.Network;

/// <summary>The name servers of this node.</summary>
/// <param name="files">See <see cref="NetworkOptions.ResolverFiles"/>.</param>
internal sealed class Nameservers(IReadOnlyList<string> files)
{
    /// <summary>Returns the name servers that the node's own processes use.</summary>
    public IReadOnlyList<IPAddress> OfNode() => File.Exists(files[0]) ? [.. Parse(File.ReadLines(files[0]))] : [];

    /// <summary>
    /// Returns the name servers that a container can reach over the node's bridge: IPv4 servers that are not on a
    /// loopback address, which would be the container's own.
    /// </summary>
    public ValueList<string> ForContainers()
    {
        foreach (string file in files)
        {
            if (!File.Exists(file)) continue;
            ValueList<string> servers = Parse(File.ReadLines(file)).Where(IsReachable).Select(server => server.ToString()).ToValueList();
            if (!servers.IsEmpty) return servers;
        }

        return [];
    }

    /// <summary>
    /// Skips invalid addresses, and the embedded name server's own address, which would make it query itself.
    /// </summary>
    public static ValueList<IPAddress> FromSpec(ValueList<string> given) =>
        given.Select(server => IPAddress.TryParse(server, out IPAddress? address) ? address : null).OfType<IPAddress>()
            .Where(server => !server.Equals(DnsListener.Address)).ToValueList();

    internal static IEnumerable<IPAddress> Parse(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            string[] words = line.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            if (words.Length >= 2 && words[0].Equals("nameserver", StringComparison.Ordinal) && IPAddress.TryParse(words[1], out IPAddress? address))
                yield return address;
        }
    }

    internal static bool IsReachable(IPAddress server) => server.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(server);
}
