using System.Net;
using System.Net.Sockets;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Divides a resource among unauthenticated clients by source address: an address gets at most as much as it leaves for
/// others. A single address thus gets half, a newcomer always finds some, and many clients behind one address are held
/// up only when little is left. Safe on any thread.
/// </summary>
public sealed class FairShare(long total)
{
    private const int NetworkBytes = 8;

    private readonly Dictionary<IPAddress, long> _taken = [];
    private long _free = total;

    /// <summary>With IPv6 each machine has a whole network of addresses, which counts as one address.</summary>
    public static IPAddress NetworkOf(EndPoint? remote)
    {
        if (remote is not IPEndPoint { Address: var address }) return IPAddress.None;
        if (address.IsIPv4MappedToIPv6) return address.MapToIPv4();
        return address.AddressFamily == AddressFamily.InterNetworkV6
            ? new IPAddress([.. address.GetAddressBytes().AsSpan(0, NetworkBytes), .. new byte[NetworkBytes]])
            : address;
    }

    public bool TryTake(IPAddress network, long amount)
    {
        lock (_taken)
        {
            long taken = _taken.GetValueOrDefault(network) + amount;
            if (taken > _free - amount) return false;
            _taken[network] = taken;
            _free -= amount;
            return true;
        }
    }

    public void GiveBack(IPAddress network, long amount)
    {
        lock (_taken)
        {
            _free += amount;
            if ((_taken[network] -= amount) == 0) _taken.Remove(network);
        }
    }
}
