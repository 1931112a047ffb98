using System.Globalization;

namespace Cluster.Model.Addresses;

/// <summary>A range of addresses with a common prefix, such as <c>10.0.1.0/24</c>.</summary>
/// <param name="First">The lowest address; the bits after the prefix are zero.</param>
/// <param name="PrefixLength">0 to 32 for IPv4, 0 to 128 for IPv6.</param>
public readonly record struct Subnet(NetworkAddress First, int PrefixLength) : IComparable<Subnet>
{
    public bool IsNone => First.IsNone;

    /// <summary>The number of bits after the prefix.</summary>
    public int HostBits => (First.IsV4 ? 32 : 128) - PrefixLength;

    public NetworkAddress Last => new(First.Value | Mask(HostBits));

    public bool Contains(NetworkAddress address) => First.IsV4 == address.IsV4 && (address.Value & ~Mask(HostBits)) == First.Value;

    public bool Overlaps(Subnet other) => Contains(other.First) || other.Contains(First);

    /// <summary>Returns the address at an offset from the first one.</summary>
    public NetworkAddress At(UInt128 offset) => new(First.Value + offset);

    public int CompareTo(Subnet other)
    {
        int order = First.CompareTo(other.First);
        return order == 0 ? PrefixLength.CompareTo(other.PrefixLength) : order;
    }

    /// <summary>
    /// Parses <c>address/length</c>. Bits set after the prefix are an error. An empty string parses as "none".
    /// </summary>
    public static bool TryParse(string? text, out Subnet subnet)
    {
        subnet = default;
        if (string.IsNullOrEmpty(text)) return true;
        int slash = text.IndexOf('/', StringComparison.Ordinal);
        if (slash <= 0 || !NetworkAddress.TryParse(text[..slash], out NetworkAddress first)) return false;
        if (!int.TryParse(text.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int length)) return false;
        if (length > (first.IsV4 ? 32 : 128)) return false;
        subnet = new Subnet(first, length);
        if ((first.Value & Mask(subnet.HostBits)) == UInt128.Zero) return true;
        subnet = default;
        return false;
    }

    /// <summary>Returns the subnet of this size that contains the address.</summary>
    public static Subnet Around(NetworkAddress address, int prefixLength) =>
        new(new(address.Value & ~Mask((address.IsV4 ? 32 : 128) - prefixLength)), prefixLength);

    public static Subnet Parse(string text) =>
        TryParse(text, out Subnet subnet) ? subnet : throw new FormatException($"'{text}' is not a subnet such as 10.0.1.0/24");

    public override string ToString() => IsNone ? "" : $"{First}/{PrefixLength.ToString(CultureInfo.InvariantCulture)}";

    private static UInt128 Mask(int bits) => bits >= 128 ? UInt128.MaxValue : (UInt128.One << bits) - 1;
}
