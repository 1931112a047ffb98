using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cluster.DockerApi.Streams;

/// <summary>
/// A hijacked HTTP connection that carries raw bytes in both directions, as Docker clients require for interactive
/// input. A client that has sent all its input half-closes the connection and keeps reading. An HTTP server would treat
/// that as a disconnect, so the half-close is hidden from it.
/// </summary>
internal sealed class RawConnection : IDisposable
{
    /// <summary>The interval between checks on a client that has finished sending.</summary>
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Longer than a client needs to close its side after reading the end.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);

    private readonly HttpContext _http;
    private readonly TimeProvider _clock;
    private readonly PipeReader _input;

    /// <summary>
    /// Data written to this socket has left the process, whereas the server's own output path would lose it when the
    /// connection ends.
    /// </summary>
    private readonly Socket _output;

    private RawConnection(HttpContext http, TimeProvider clock)
    {
        _http = http;
        _clock = clock;
        _input = http.Features.GetRequiredFeature<IConnectionTransportFeature>().Transport.Input;
        _output = http.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
    }

    /// <summary>Prepares a listener so that its connections can be hijacked.</summary>
    public static void Allow(ListenOptions listener) => listener.Use(static next => async connection =>
    {
        using CancellationTokenSource closed = new();
        await using CancellationTokenRegistration closing = connection.ConnectionClosed.Register(() =>
        {
            if (!connection.Items.ContainsKey(typeof(RawConnection))) closed.Cancel();
        });
        connection.ConnectionClosed = closed.Token;
        await next(connection);
    });

    /// <summary>Hijacks the connection. The request must have been read, and no response begun.</summary>
    public static async Task<RawConnection> TakeAsync(HttpContext http, string type, TimeProvider clock)
    {
        http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items[typeof(RawConnection)] = true;
        RawConnection connection = new(http, clock);
        string status = http.Request.Headers.Upgrade.Count > 0 ? "101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp" : "200 OK";
        await connection.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Type: {type}\r\n\r\n"), CancellationToken.None);
        return connection;
    }

    /// <summary>Reads until the client has finished sending or has gone.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync([EnumeratorCancellation] CancellationToken ct)
    {
        while (true)
        {
            ReadResult read;
            try
            {
                read = await _input.ReadAsync(ct);
            }
            catch (IOException)
            {
                yield break;
            }

            byte[] part = read.Buffer.ToArray();
            _input.AdvanceTo(read.Buffer.End);
            if (part.Length > 0) yield return part;
            if (read.IsCompleted) yield break;
        }
    }

    /// <summary>
    /// Completes when the client has stopped reading. A Unix socket then fails even an empty send; over TCP this shows
    /// only after a send has failed.
    /// </summary>
    public async Task WhenGoneAsync(CancellationToken ct)
    {
        try
        {
            while (true)
            {
                await _output.SendAsync(ReadOnlyMemory<byte>.Empty, ct);
                await Task.Delay(LookPeriod, _clock, ct);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The client has gone.
        }
    }

    /// <exception cref="IOException">The client has gone.</exception>
    public async Task WriteAsync(ReadOnlyMemory<byte> data, CancellationToken ct)
    {
        try
        {
            while (data.Length > 0) data = data[await _output.SendAsync(data, SocketFlags.None, ct)..];
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            throw new IOException("the client has disconnected", e);
        }
    }

    /// <summary>
    /// Signals the end of the output, and waits for the client to close. Its remaining input is read and dropped,
    /// because closing earlier would make the kernel reset the connection, and the client would lose the last output.
    /// </summary>
    public async Task EndAsync()
    {
        using CancellationTokenSource timeout = new(EndTimeout, _clock);
        try
        {
            _output.Shutdown(SocketShutdown.Send);
            await foreach (ReadOnlyMemory<byte> _ in ReadAsync(timeout.Token)) { }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException or InvalidOperationException)
        {
            // The client has gone, or does not close.
        }
    }

    public void Dispose() => _http.Abort();
}
