using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Cluster.Testing.Connections;

/// <summary>An HTTP server that records each request, and responds as a test says. Each connection serves one request.</summary>
public sealed class RecordingServer : IAsyncDisposable
{
    private readonly ConcurrentQueue<RecordedRequest> _requests = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly TcpListener _listener;
    private readonly Task _running;

    /// <summary>Listens on a free port, in the network namespace of the calling thread.</summary>
    public RecordingServer(IPAddress address)
    {
        _listener = new TcpListener(address, 0);
        _listener.Start();
        Url = $"http://{_listener.LocalEndpoint}";
        _running = Task.Run(() => AcceptAsync(_stopping.Token));
    }

    /// <summary>Without a path.</summary>
    public string Url { get; }

    /// <summary>Returns the whole response, as <see cref="Response"/> makes it, or null to leave the client waiting.</summary>
    public Func<RecordedRequest, string?> Respond { get; set; } = static _ => Response(200, "ok");

    /// <summary>In the order of their arrival, whatever the response was.</summary>
    public IReadOnlyList<RecordedRequest> Requests => [.. _requests];

    public static string Response(int status, string body = "", string headers = "") =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"HTTP/1.1 {status} Said\r\n{headers}Content-Length: {Encoding.UTF8.GetByteCount(body)}\r\n\r\n{body}"
        );

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync(CancellationToken ct)
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ServeAsync(await _listener.AcceptTcpClientAsync(ct), ct));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(TcpClient client, CancellationToken ct)
    {
        try
        {
            NetworkStream stream = client.GetStream();
            RecordedRequest request = await ReadAsync(stream, ct);
            string? response = Respond(request);
            _requests.Enqueue(request);
            await stream.WriteAsync(Encoding.UTF8.GetBytes(response ?? ""), ct);

            // The client closes the connection, so an incomplete response keeps it waiting.
            await stream.CopyToAsync(Stream.Null, ct);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The client has gone, or the server stops.
        }
        finally
        {
            client.Dispose();
        }
    }

    private static async Task<RecordedRequest> ReadAsync(NetworkStream stream, CancellationToken ct)
    {
        // Latin-1 has one character for each byte, as Content-Length counts them.
        using StreamReader reader = new(
            stream,
            Encoding.Latin1,
            detectEncodingFromByteOrderMarks: false,
            leaveOpen: true
        );
        string[] start = (await reader.ReadLineAsync(ct))?.Split(' ') ?? throw new EndOfStreamException();
        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
        while ((await reader.ReadLineAsync(ct))?.Split(": ", 2) is [var name, var value])
        {
            headers[name] = value;
        }

        char[] body = new char[
            int.Parse(headers.GetValueOrDefault("Content-Length", "0"), CultureInfo.InvariantCulture)
        ];
        if (body.Length > 0 && await reader.ReadBlockAsync(body, ct) < body.Length)
        {
            throw new EndOfStreamException();
        }

        return new(start[0], start[1], headers, Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(body)));
    }
}

public sealed record RecordedRequest(
    string Method,
    string Path,
    IReadOnlyDictionary<string, string> Headers,
    string Body
)
{
    public JsonNode Json => JsonNode.Parse(Body)!;
}
