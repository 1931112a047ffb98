using Cluster.Agent.Networking;

namespace Cluster.Network.Encryption;

/// <summary>Another node's key, and the address at which that node receives packets for it. Pure.</summary>
internal readonly record struct WireGuardPeer(TunnelKey Key, IPAddress Node)
{
    /// <summary>Returns all keys that the managers report, except this node's own.</summary>
    public static HashSet<WireGuardPeer> In(NetworkTable table, IReadOnlyCollection<TunnelKey> own) =>
    [
        .. from node in table.Nodes
           where !node.Address.IsNone
           from key in node.TunnelKeys
           where !own.Contains(key)
           select new WireGuardPeer(key, node.Address.ToIPAddress()),
    ];

    /// <summary>
    /// Returns the arguments for <c>wg set DEVICE</c>, peer by peer. Sessions with unchanged peers continue. A peer may
    /// send only from the address derived from its key.
    /// </summary>
    /// <param name="known">The keys that the device has, in base64.</param>
    /// <param name="given">The peers that were configured before, as far as they are known.</param>
    public static IEnumerable<string[]> Changes(IReadOnlySet<string> known, IReadOnlySet<WireGuardPeer> given, IReadOnlySet<WireGuardPeer> wanted)
    {
        HashSet<string> keys = [.. wanted.Select(peer => peer.Key.ToString())];
        return known.Except(keys).Order(StringComparer.Ordinal).Select(key => (string[])["peer", key, "remove"])
            .Concat(wanted.Except(given).OrderBy(peer => peer.Key.High).Select(peer => peer.Settings()));
    }

    private string[] Settings() =>
        ["peer", Key.ToString(), "endpoint", new IPEndPoint(Node, Key.Port).ToString(), "allowed-ips", $"{InnerAddress.Of(Key)}/128"];
}
