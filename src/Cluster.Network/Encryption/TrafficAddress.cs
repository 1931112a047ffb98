namespace Cluster.Network.Encryption;

/// <summary>
/// The IPv4 address that a node's packets have inside WireGuard while all traffic is encrypted. WireGuard accepts a
/// source address from one key only, and a node has up to three keys, so each key needs an address of its own. Rules
/// translate it on both ends; no device has it. Pure.
/// </summary>
internal static class TrafficAddress
{
    /// <summary>
    /// The address of the WireGuard devices on every node. Without one, reverse path filtering would drop all their
    /// IPv4 packets.
    /// </summary>
    public static readonly IPAddress OfDevices = IPAddress.Parse("169.254.77.3");

    /// <summary>240.0.0.0/4 is reserved, so no node has an address there.</summary>
    private const uint Prefix = 0xf000_0000;

    private const int NodeBits = 26;

    /// <summary>Returns the prefix, two bits for the key's port, and the last 26 bits of the node's address.</summary>
    public static IPAddress Of(IPAddress node, TunnelKey key)
    {
        uint slot = (uint)(key.Port % WireGuardKeys.Ports);
        uint host = BinaryPrimitives.ReadUInt32BigEndian(node.GetAddressBytes()) & ((1u << NodeBits) - 1);
        byte[] address = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(address, Prefix | (slot << NodeBits) | host);
        return new IPAddress(address);
    }
}
