using System.Net.Sockets;
using Cluster.Proxy.RouteLogs;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Connections;

namespace Cluster.Proxy.Login;

/// <summary>
/// Passes a TLS connection for the dashboard to this node's daemon, which has the node's certificate and so can relay
/// it to a manager.
/// </summary>
internal static class DashboardForwarder
{
    public static async Task RunAsync(ConnectionContext connection, string relaySocket, LoggedConnection logged)
    {
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(relaySocket), connection.ConnectionClosed);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // The daemon is restarting. The closed connection lets the browser try again, or try another node.
            logged.Fail($"cannot connect to clusterd on this node: {Http.ForwardingFailure.CauseOf(e)}");
            return;
        }

        await StreamForwarder.CarryAsync(connection, socket, sendsHeader: true, logged);
    }
}
