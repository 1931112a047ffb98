using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Cluster.Network.Encryption;

/// <summary>
/// One of this node's key pairs, with its WireGuard device. The private key is only in <see cref="Secret"/>.
/// </summary>
internal sealed class NodeKey
{
    public NodeKey(byte[] secret, int port, DateTimeOffset since)
    {
        byte[] key = new byte[X25519.PointSize];
        X25519.ScalarMultBase(secret, 0, key, 0);
        (Secret, Public, Since) = (Convert.ToBase64String(secret), TunnelKey.From(key, port), since);
    }

    /// <summary>The private key, in the format that WireGuard's tools read.</summary>
    public string Secret { get; }

    public TunnelKey Public { get; }

    public DateTimeOffset Since { get; }

    public string DeviceName => InnerAddress.DeviceNameOf(Public);

    public static NodeKey Create(int port, DateTimeOffset now) => new(RandomNumberGenerator.GetBytes(X25519.ScalarSize), port, now);

    public override string ToString() => "***";
}
