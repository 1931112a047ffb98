using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Cluster.Rpc.Server.Listening;
using Cluster.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cluster.UnitTests.Routes.Isolation;

/// <summary>
/// Records each complete request, responds with 200, and keeps the connection open. It reads HTTP/1.1 straight from the
/// socket, so it also records what a real server would reject. Header names are recorded in lower case.
/// </summary>
internal sealed class RecordingServer : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, bool> _connections = new(StringComparer.Ordinal);
    private readonly WebApplication _server;

    private RecordingServer(bool isHttp2)
    {
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(TimeSpan.Zero);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.RequestHeaderEncodingSelector = static _ => Encoding.Latin1;
            kestrel.Limits.MinRequestBodyDataRate = null;
            if (isHttp2)
            {
                kestrel.Listen(IPAddress.Loopback, Port, static listen => listen.Protocols = HttpProtocols.Http2);
            }
            else
            {
                kestrel.Listen(IPAddress.Loopback, Port, listen => listen.Run(RecordHttp1Async));
            }
        });
        _server = builder.Build();
        _server.Run(RecordHttp2Async);
    }

    public int Port { get; } = FreePorts.Next();

    public ConcurrentQueue<RawRequest> Requests { get; } = new();

    /// <summary>The number of connections that have carried a complete request.</summary>
    public int Connections => _connections.Count;

    public static async Task<RecordingServer> StartAsync(bool isHttp2 = false)
    {
        RecordingServer server = new(isHttp2);
        await server._server.StartAsync();
        return server;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task RecordHttp2Async(HttpContext context)
    {
        using MemoryStream body = new();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        string target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        RawRequest request = new(context.Request.Method, target)
        {
            Headers =
            [
                .. context.Request.Headers.Select(static header => new RawHeader(
                    header.Key.ToLowerInvariant(),
                    header.Value.ToString()
                )),
            ],
            Body = Encoding.Latin1.GetString(body.ToArray()),
        };
        Record(context.Connection.Id, request);
    }

    private async Task RecordHttp1Async(ConnectionContext connection)
    {
        Http1RequestReader reader = new(connection.Transport.Input.AsStream());
        try
        {
            while (true)
            {
                Record(connection.ConnectionId, await reader.ReadAsync());
                await connection.Transport.Output.WriteAsync(
                    "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray()
                );
            }
        }
        catch (IOException)
        {
            // The client has closed the connection.
        }
    }

    private void Record(string connection, RawRequest request)
    {
        _connections[connection] = true;
        ILookup<bool, RawHeader> isHost = request.Headers.ToLookup(static header => header.Name == "host");
        string hosts = string.Join(", ", isHost[true].Select(static header => header.Value));
        Requests.Enqueue(request with { Host = hosts, Headers = [.. isHost[false]] });
    }
}
