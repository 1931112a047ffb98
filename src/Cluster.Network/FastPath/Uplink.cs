using Cluster.Network.Bpf;
using Cluster.Network.Overlay;

namespace Cluster.Network.FastPath;

/// <summary>The device that has the node's address. The programs contain these values, and are loaded again when one changes.</summary>
/// <param name="Subnet">The machines that it reaches without a router.</param>
/// <param name="HasDefaultRoute">Whether it reaches all others.</param>
internal sealed record Uplink(Link Device, IPAddress Address, int TunnelPort, IPNetwork Subnet, bool HasDefaultRoute)
{
    /// <summary>Tasks send answers of this size.</summary>
    private const int TaskMtu = 1500;

    /// <exception cref="IOException">The fast path cannot use the device.</exception>
    public static Uplink Find(Underlay underlay, RouteSocket routes)
    {
        if (Underlay.DeviceOf(underlay.Address, routes) is not { Name: not "lo" } device)
            throw new IOException($"no network device has the node's address {underlay.Address}");
        if (WhyUnsuited(device) is { } reason) throw new IOException($"{device.Name}, which has the node's address, {reason}");
        IPNetwork subnet = routes.Addresses().FirstOrDefault(known => known.Own.Equals(underlay.Address)).Address;
        return new(device, underlay.Address, underlay.Port, subnet, routes.HasDefaultRoute(device));
    }

    public BpfCondition IsOwn(BpfField address) => address.Is(BpfRow.Address(Address));

    public BpfCondition IsInSubnet(BpfField address) =>
        (address & BinaryPrimitives.ReverseEndianness((int)Ipv4Subnet.Mask(Subnet.PrefixLength))).Is(BpfRow.Address(Subnet.BaseAddress));

    private static string? WhyUnsuited(Link device) => device switch
    {
        { HardwareAddress.Length: not 12 } => "is not an Ethernet device",
        { Kind: Link.Bridge } => "is a bridge", // the node may track its packets before a program sees them
        { Kind: "bond" } when File.ReadLines($"/proc/thread-self/net/bonding/{device.Name}").Any(ChangesSenders) =>
            "is a bond in mode balance-tlb or balance-alb",
        { Mtu: < TaskMtu } => $"has an MTU of {device.Mtu}, and the fast path needs {TaskMtu}",
        _ => null,
    };

    /// <summary>Neighbours know a node by one hardware address.</summary>
    private static bool ChangesSenders(string line) => line is "Bonding Mode: transmit load balancing" or "Bonding Mode: adaptive load balancing";
}
