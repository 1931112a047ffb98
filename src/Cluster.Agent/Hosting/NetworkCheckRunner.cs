using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Makes one HTTP or TCP check. It connects only to the loopback address of the container's network namespace, and
/// follows no redirect, so a spec cannot make the agent reach anything that the container could not.
/// </summary>
internal sealed class NetworkCheckRunner(AgentHostOptions options, TaskId task, HealthCheckConfig plan)
{
    private const int FailedCode = 1;

    /// <exception cref="RuntimeException">The node could not make the check, which says nothing about the container.</exception>
    public async Task<HealthResult> RunAsync(NetworkCheck target, CancellationToken ct)
    {
        using Socket socket = await OpenSocketAsync();
        using CancellationTokenSource timeout = new(plan.Timeout, options.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        string subject = target.Path is null ? $"TCP port {target.Port}" : $"GET {target.Path} on port {target.Port}";
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, target.Port, either.Token);
            if (target.Path is null)
            {
                return HealthResult.Healthy;
            }

            int status = await GetStatusAsync(socket, target, either.Token);
            return status is >= 200 and < 400 ? HealthResult.Healthy : new(FailedCode, $"{subject}: status {status}");
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return new(null, subject);
        }
        catch (Exception e) when (e is SocketException or HttpRequestException or IOException)
        {
            return new(FailedCode, $"{subject}: {e.GetBaseException().Message}");
        }
    }

    private static async Task<int> GetStatusAsync(Socket socket, NetworkCheck target, CancellationToken ct)
    {
        using SocketsHttpHandler handler = new()
        {
            AllowAutoRedirect = false,
            UseProxy = false,

            // The handler cancels a request by disposing the stream, which ends a read only if it closes the socket.
            ConnectCallback = (_, _) => ValueTask.FromResult<Stream>(new NetworkStream(socket, ownsSocket: true)),
        };
        using HttpMessageInvoker client = new(handler, disposeHandler: false);
        using HttpRequestMessage request = new(HttpMethod.Get, $"http://localhost:{target.Port}{target.Path}");
        request.Headers.ConnectionClose = true;
        request.Headers.Add("User-Agent", "cluster-check");
        request.Headers.Add("Accept", "*/*");
        using HttpResponseMessage response = await client.SendAsync(request, ct);
        return (int)response.StatusCode;
    }

    private async Task<Socket> OpenSocketAsync()
    {
        if (plan.IsOnHost)
        {
            return new Socket(SocketType.Stream, ProtocolType.Tcp);
        }

        try
        {
            return await (options.OpenSocketAsync ?? throw new IOException("this node has no container networks"))(
                task
            );
        }
        catch (IOException e)
        {
            throw new RuntimeException($"check task {task}: {e.Message}", IsTemporary: true, e);
        }
    }
}
