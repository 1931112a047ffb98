namespace Cluster.Network;

/// <summary>Arithmetic on IPv4 subnets. Pure.</summary>
internal static class Ipv4Subnet
{
    public static uint Number(IPAddress address) => BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes());

    public static IPAddress Address(uint number)
    {
        byte[] bytes = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, number);
        return new IPAddress(bytes);
    }

    public static IPNetwork Containing(IPAddress address, int prefixLength) => new(Address(Number(address) & Mask(prefixLength)), prefixLength);

    public static IPNetwork Of(Model.Addresses.Subnet subnet) => new(subnet.First.ToIPAddress(), subnet.PrefixLength);

    public static bool Overlap(IPNetwork one, IPNetwork other) => one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress);

    /// <summary>Returns the number of addresses in the subnet.</summary>
    public static uint Size(IPNetwork subnet) => subnet.PrefixLength == 0 ? uint.MaxValue : 1u << (32 - subnet.PrefixLength);

    /// <summary>
    /// Returns a locally administered MAC address, derived from the IPv4 address as in Docker, so that neighbour caches
    /// stay valid when the address is reused.
    /// </summary>
    public static byte[] HardwareAddress(IPAddress address) => [0x02, 0x42, .. address.GetAddressBytes()];

    /// <summary>The link-local IPv6 address that the kernel gives a device with the hardware address of this IPv4 address (RFC 4291, A).</summary>
    public static IPAddress LinkLocal(IPAddress address)
    {
        byte[] own = HardwareAddress(address);
        return new IPAddress([0xfe, 0x80, 0, 0, 0, 0, 0, 0, (byte)(own[0] ^ 2), own[1], own[2], 0xff, 0xfe, .. own[3..]]);
    }

    /// <summary>Formats the MAC address for use in rules.</summary>
    public static string HardwareAddressText(IPAddress address) => Text(HardwareAddress(address));

    public static string Text(byte[] hardwareAddress) => string.Join(':', hardwareAddress.Select(part => part.ToString("x2", null)));

    public static uint Mask(int prefixLength) => prefixLength == 0 ? 0 : uint.MaxValue << (32 - prefixLength);
}
