using System.Security.Cryptography;

namespace Cluster.Network.Encryption;

/// <summary>
/// A node's address inside the WireGuard tunnel. It is an IPv6 address derived from the public key, so it needs no
/// allocation and its owner need not be taken on trust. Pure.
/// </summary>
internal static class InnerAddress
{
    /// <summary>A unique local prefix (RFC 4193): "clust" in ASCII.</summary>
    public static readonly IPNetwork All = IPNetwork.Parse("fd63:6c75:7374::/48");

    /// <summary>
    /// The prefix of the device names. The names end with five digits of the address, because one machine may run
    /// several nodes.
    /// </summary>
    public const string DevicePrefix = Model.Addresses.NodeDevices.EncryptedPrefix;

    private const int PrefixBytes = 6, Bytes = 16, NameDigits = 5;

    public static IPAddress Of(TunnelKey key) =>
        new([.. All.BaseAddress.GetAddressBytes()[..PrefixBytes], .. SHA256.HashData(key.ToBytes())[..(Bytes - PrefixBytes)]]);

    public static string DeviceNameOf(TunnelKey key) => DevicePrefix + Convert.ToHexStringLower(Of(key).GetAddressBytes())[^NameDigits..];

    /// <summary>Also checks the length, because the name of a task's veth device may have the same prefix.</summary>
    public static bool IsDeviceName(string name) =>
        name.Length == DevicePrefix.Length + NameDigits && name.StartsWith(DevicePrefix, StringComparison.Ordinal);
}
