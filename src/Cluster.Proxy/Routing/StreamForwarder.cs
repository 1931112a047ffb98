using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Cluster.Proxy.Http;
using Cluster.Proxy.RouteLogs;
using Cluster.Rpc;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.Routing;

/// <summary>Connects a client with a task, and passes bytes on without reading them.</summary>
internal static class StreamForwarder
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DeliveryCheckInterval = TimeSpan.FromMilliseconds(20);

    private enum CopyResult
    {
        Ended,
        ClientLost,
        TaskLost,
    }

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

    /// <summary>Ends with the connection, and logs it. If the task is lost, the client gets all its data and then a reset.</summary>
    public static async Task CarryAsync(ConnectionContext connection, Socket socket, bool sendsHeader, LoggedConnection logged)
    {
        await using NetworkStream stream = new(socket);
        using CancellationTokenSource ending = new();
        Task<CopyResult> sending = SendAsync();
        CountingWriter output = new(connection.Transport.Output);
        CopyResult received = await CopyAsync(() => stream.CopyToAsync(output, ending.Token));
        bool hasClientClosed = connection.ConnectionClosed.IsCancellationRequested;
        await ending.CancelAsync();

        // The kernel reports a reset only once, to whichever direction asks first.
        if (await sending != CopyResult.TaskLost && received != CopyResult.TaskLost)
        {
            logged.Complete(output.Bytes);
            return;
        }

        // Many servers answer a client's goodbye with a reset, because they do not read the end of its TLS session.
        if (hasClientClosed) logged.Complete(output.Bytes, "the task reset the connection after the client had closed its side");
        else logged.Fail("the connection to the task was reset or timed out", output.Bytes);
        await WaitForDeliveryAsync(connection, output.Bytes, logged.Time);
        connection.Abort();

        async Task<CopyResult> SendAsync()
        {
            CopyResult sent = await CopyAsync(async () =>
            {
                if (sendsHeader) await stream.WriteAsync(HeaderOf(connection), ending.Token);
                await connection.Transport.Input.CopyToAsync(stream, ending.Token);
                socket.Shutdown(SocketShutdown.Send);
            });
            if (sent == CopyResult.ClientLost) await ending.CancelAsync();
            return sent;
        }
    }

    private static async Task<CopyResult> CopyAsync(Func<Task> copy)
    {
        try
        {
            await copy();
            return CopyResult.Ended;
        }
        catch (IOException e) when (e is not ConnectionResetException && e.InnerException is SocketException cause)
        {
            // A write fails with EPIPE if the task had closed the connection in order.
            return cause.SocketErrorCode == SocketError.Shutdown ? CopyResult.Ended : CopyResult.TaskLost;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            return CopyResult.ClientLost;
        }
    }

    /// <summary>A reset discards what has yet to be sent, and some servers reset right after their last message.</summary>
    private static async Task WaitForDeliveryAsync(ConnectionContext connection, long bytes, TimeProvider time)
    {
        Socket client = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
        long began = time.GetTimestamp();
        while (TcpCounters.Of(client) is { IsClosed: false } counters
            && counters.BytesAcknowledged < bytes
            && time.GetElapsedTime(began) < DeliveryTimeout)
        {
            await Task.Delay(DeliveryCheckInterval, time);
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
