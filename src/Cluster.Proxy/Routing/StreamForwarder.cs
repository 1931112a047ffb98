using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Cluster.Proxy.Http;
using Cluster.Proxy.RouteLogs;
using Microsoft.AspNetCore.Connections;

namespace Cluster.Proxy.Routing;

/// <summary>Connects a client with a task, and passes bytes on without reading them.</summary>
internal static class StreamForwarder
{
    private const int MaxAttempts = 3;

    /// <summary>A reset discards what has yet to be sent, and some servers reset right after their last message.</summary>
    private static readonly TimeSpan MinSilenceForReset = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(ConnectionContext connection, LiveRoute route, LoggedConnection logged)
    {
        if (!route.Admits(RequestHandler.Unmapped(((IPEndPoint)connection.RemoteEndPoint!).Address)))
        {
            logged.Refuse(route.Spec.IsClosed ? "the route is closed: 'cluster route ls' says why" : "the client's address is not allowed");
            return;
        }

        string reason = "the service has no healthy task";
        route.Tasks.Counters.Connection();
        for (int attempt = 0; attempt < MaxAttempts
            && await route.Tasks.Waiting.PassAsync(route.Spec.Port, connection.ConnectionClosed)
            && route.Tasks.Acquire(route.Spec.Port, cookie: null) is { } task; attempt++)
        {
            logged.Backend = task;
            try
            {
                using Socket socket = await task.ConnectAsync(route.Spec.Port, isSmall: false, CancellationToken.None);
                task.Counters.Connection();
                await CarryAsync(connection, socket, route.Spec.SendsProxyHeader, logged);
                return;
            }
            catch (SocketException e)
            {
                reason = $"cannot connect to port {route.Spec.Port} of the task: {e.Message}";
                task.Counters.Error();
            }
            finally
            {
                task.Release();
            }
        }

        route.Tasks.Counters.Error();
        logged.Fail(reason);
    }

    /// <summary>Ends with the connection, and logs it. If the task is lost, the client gets a reset instead of an orderly end.</summary>
    public static async Task CarryAsync(ConnectionContext connection, Socket socket, bool sendsHeader, LoggedConnection logged)
    {
        await using NetworkStream stream = new(socket);
        using CancellationTokenSource ending = new();
        Task sending = SendAsync();
        long heardAt = logged.Time.GetTimestamp();
        CountingWriter output = new(connection.Transport.Output) { Written = () => heardAt = logged.Time.GetTimestamp() };
        bool isComplete = await CopyAsync(() => stream.CopyToAsync(output, ending.Token));
        bool hasClientLeft = connection.ConnectionClosed.IsCancellationRequested;
        await ending.CancelAsync();
        await sending;
        if (isComplete || hasClientLeft || logged.Time.GetElapsedTime(heardAt) < MinSilenceForReset)
        {
            logged.Complete(output.Bytes);
            return;
        }

        logged.Fail("the connection to the task was reset or timed out", output.Bytes);
        connection.Abort();

        async Task SendAsync()
        {
            bool isWhole = await CopyAsync(async () =>
            {
                if (sendsHeader) await stream.WriteAsync(HeaderOf(connection), ending.Token);
                await connection.Transport.Input.CopyToAsync(stream, ending.Token);
                socket.Shutdown(SocketShutdown.Send);
            });
            if (!isWhole) await ending.CancelAsync();
        }
    }

    /// <summary>Returns false if one side has broken the connection.</summary>
    private static async Task<bool> CopyAsync(Func<Task> copy)
    {
        try
        {
            await copy();
            return true;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Version 1 of the PROXY protocol, which all servers that know the protocol read.</summary>
    private static byte[] HeaderOf(ConnectionContext connection)
    {
        (IPEndPoint client, IPEndPoint own) =
            ((IPEndPoint)connection.RemoteEndPoint!, (IPEndPoint)connection.LocalEndPoint!);
        (IPAddress from, IPAddress to) =
            (RequestHandler.Unmapped(client.Address), RequestHandler.Unmapped(own.Address));

        // A balancer's own header can name an IPv4 client of an IPv6 address.
        if (from.AddressFamily != to.AddressFamily) (from, to) = (from.MapToIPv6(), to.MapToIPv6());
        string family = from.AddressFamily == AddressFamily.InterNetwork ? "TCP4" : "TCP6";
        return Encoding.ASCII.GetBytes($"PROXY {family} {from} {to} {client.Port} {own.Port}\r\n");
    }
}
