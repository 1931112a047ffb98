using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Cluster.UnitTests.Routes.Edge;

/// <summary>Writes headers of the PROXY protocol.</summary>
internal static class ProxyHeaders
{
    public const string Signature = "0D0A0D0A000D0A515549540A";

    public static byte[] Of(int version, string source, string destination = "198.51.100.1:443") =>
        Of(version, IPEndPoint.Parse(source), IPEndPoint.Parse(destination), padding: 5);

    /// <summary>Version 2 gets a TLV with this much padding.</summary>
    public static byte[] Of(int version, IPEndPoint from, IPEndPoint to, int padding)
    {
        bool isIpv4 = from.AddressFamily == AddressFamily.InterNetwork;
        if (version == 1)
        {
            return Encoding.ASCII.GetBytes(
                $"PROXY TCP{(isIpv4 ? 4 : 6)} {from.Address} {to.Address} {from.Port} {to.Port}\r\n"
            );
        }

        string addresses = Convert.ToHexString([.. from.Address.GetAddressBytes(), .. to.Address.GetAddressBytes()]);
        string body = $"{addresses}{from.Port:X4}{to.Port:X4}04{padding:X4}{new string('0', 2 * padding)}";
        return Convert.FromHexString($"{Signature}21{(isIpv4 ? "11" : "21")}{body.Length / 2:X4}{body}");
    }
}
