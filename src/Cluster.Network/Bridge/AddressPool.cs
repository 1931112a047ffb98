namespace Cluster.Network.Bridge;

/// <summary>
/// Allocates addresses from the bridge's subnet. It picks the first free address after an offset derived
/// deterministically from the task's id.
/// </summary>
internal static class AddressPool
{
    /// <summary>The network address, the broadcast address, and the bridge's own address, which is the first.</summary>
    private const uint Reserved = 3;

    public static IPAddress Gateway(IPNetwork subnet) => Ipv4Subnet.Address(Ipv4Subnet.Number(subnet.BaseAddress) + 1);

    /// <summary>Returns null if all addresses are taken.</summary>
    public static IPAddress? Choose(IPNetwork subnet, TaskId taskId, IReadOnlySet<IPAddress> taken)
    {
        uint first = Ipv4Subnet.Number(subnet.BaseAddress) + 2, count = Ipv4Subnet.Size(subnet) - Reserved;
        uint start = (uint)(taskId.Value % count);
        for (uint i = 0; i < count; i++)
        {
            IPAddress address = Ipv4Subnet.Address(first + (start + i) % count);
            if (!taken.Contains(address)) return address;
        }

        return null;
    }
}
