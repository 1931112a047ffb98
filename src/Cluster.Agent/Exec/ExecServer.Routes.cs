using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Routes;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Google.Protobuf;

namespace Cluster.Agent.Exec;

/// <summary>Serves <c>cluster forward</c>, and tells the managers how the node's proxy is.</summary>
internal sealed partial class ExecServer
{
    private const int ForwardedBytes = 32 << 10;

    public IRouteProxy? Proxy { get; init; }

    public Func<TaskId, Task<Socket>>? OpenSocketAsync { get; init; }

    public void Start(ManagerMessage.ProxyRequest request) =>
        Start(_work, request.ExecId, "reporting on the proxy", async (client, ct) =>
    {
        await client.WriteAsync(ContainerStream.Stdout, (Proxy?.Status ?? new()).ToByteArray(), ct);
        return 0;
    });

    public void Start(ManagerMessage.RouteLogRequest request) =>
        _searches.Start(request.ExecId, (others, ct) => ServeAsync(
            request.ExecId, "searching the access log",
            (client, token) => RouteLogs.RouteLogServer.ServeAsync(Proxy, request.Query, others, client, token), ct));

    /// <summary>Connections are counted apart from commands, so that a browser cannot block an exec.</summary>
    public void Start(ManagerMessage.ForwardRequest request) => Start(
        _forwards, request.ExecId, $"forwarding a connection to task {request.TaskId}", async (client, ct) =>
        {
            using Socket socket = await ConnectAsync(request, ct);
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
            Task sending = SendAsync(client, socket, ending.Token);
            try
            {
                byte[] buffer = new byte[ForwardedBytes];
                while (await socket.ReceiveAsync(buffer, ct) is > 0 and var count)
                    await client.WriteAsync(ContainerStream.Stdout, buffer.AsMemory(0, count), ct);
                return 0;
            }
            catch (SocketException e)
            {
                throw new RuntimeException(
                    $"the connection to port {request.Port} was interrupted: {e.Message}", IsTemporary: true, e);
            }
            finally
            {
                await ending.CancelAsync();
                await sending;
            }
        });

    private async Task<Socket> ConnectAsync(ManagerMessage.ForwardRequest request, CancellationToken ct)
    {
        if (OpenSocketAsync is null)
            throw new RuntimeException("this node cannot forward connections", IsTemporary: false);
        Socket? socket = null;
        try
        {
            socket = request.IsOnHost
                ? new Socket(SocketType.Stream, ProtocolType.Tcp)
                : await OpenSocketAsync(request.TaskId);
            socket.NoDelay = true;
            await socket.ConnectAsync(IPAddress.Loopback, request.Port, ct);
            (Socket connected, socket) = (socket, null);
            return connected;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            throw new RuntimeException(
                $"cannot connect to port {request.Port} in the container: {e.Message}", IsTemporary: true, e);
        }
        finally
        {
            socket?.Dispose();
        }
    }

    private static async Task SendAsync(IExecClient client, Socket socket, CancellationToken ct)
    {
        try
        {
            await foreach (ExecInput input in client.ReadAsync(ct))
            {
                if (input is ExecInput.Typed typed) await socket.SendAsync(typed.Data, ct);
                else if (input is ExecInput.End) socket.Shutdown(SocketShutdown.Send);
            }
        }
        catch (Exception e)
            when (e is SocketException or OperationCanceledException or IOException or Grpc.Core.RpcException)
        {
            // The other direction reports the end.
        }
    }
}
