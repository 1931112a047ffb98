using System.Net;
using System.Net.Sockets;
using Cluster.Rpc;

namespace Cluster.Client.Connection;

/// <summary>
/// Finds a manager that accepts connections. The caller's thread waits in the kernel: an asynchronous connect completes
/// on the thread pool, so a busy pool would make a healthy manager look unreachable.
/// </summary>
internal static class ManagerProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <exception cref="CliException">No manager accepts a connection.</exception>
    public static RpcAddress FirstReachable(IReadOnlyList<string> managers) =>
        managers.Select(RpcAddress.Parse).FirstOrDefault(IsReachable)
        ?? throw new CliException(
            $"no manager of the context responds ({string.Join(", ", managers)}): "
                + "is the network up, and their TCP port open?"
        );

    private static bool IsReachable(RpcAddress manager) =>
        Resolve(manager.Host).Any(address => Accepts(new IPEndPoint(address, manager.Port)));

    /// <summary>Returns no addresses if the name cannot be resolved.</summary>
    private static IPAddress[] Resolve(string host)
    {
        try
        {
            return IPAddress.TryParse(host, out IPAddress? address) ? [address] : Dns.GetHostAddresses(host);
        }
        catch (SocketException)
        {
            return [];
        }
    }

    private static bool Accepts(IPEndPoint endPoint)
    {
        try
        {
            using Socket probe = new(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            StartConnecting(probe, endPoint);
            return probe.Poll(Timeout, SelectMode.SelectWrite)
                && probe.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is 0;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static void StartConnecting(Socket probe, IPEndPoint endPoint)
    {
        try
        {
            probe.Connect(endPoint);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The kernel continues the handshake.
        }
    }
}
