using System.Net;
using System.Net.Sockets;
using Cluster.Rpc;

namespace Cluster.Daemon.Wiring;

internal static class ListenAddress
{
    /// <summary>Returns why the address is malformed, or null if it is valid. The name need not resolve.</summary>
    public static string? WhyNone(string address)
    {
        const string Advice = "write HOST:PORT, such as 0.0.0.0:2376 or [::1]:2376";
        try
        {
            return RpcAddress.Parse(address).UnixPath is null ? null : $"'{address}' is the path of a socket: {Advice}";
        }
        catch (FormatException)
        {
            return $"'{address}' is not an address: {Advice}";
        }
    }

    /// <param name="address">An address that <see cref="WhyNone"/> has accepted.</param>
    /// <param name="ct">Cancels the lookup.</param>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public static Task<IPEndPoint> ResolveAsync(string address, CancellationToken ct) =>
        RpcAddress.Parse(address).ResolveAsync(ct);
}
