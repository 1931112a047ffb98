using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Cluster.Network.Dns;

/// <summary>
/// Forwards queries to upstream name servers, trying them in turn. A response is passed on unchanged; if it is
/// truncated, the client retries over TCP. Each task has its own forwarder, so that one task's queries cannot starve
/// others.
/// </summary>
/// <param name="port">The port of the upstream servers.</param>
/// <param name="inPlace">Opens a socket in the network namespace to query from. Null means the caller's
/// namespace.</param>
internal sealed class DnsForwarder(
    TaskId task, DnsQuota quota, TimeProvider timeProvider, int port = DnsListener.Port,
    Func<Func<Socket>, Task<Socket>>? inPlace = null)
{
    private const int MaxServers = 3;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a server that did not respond is tried last.</summary>
    private static readonly TimeSpan SilenceCounts = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<IPAddress, long> _silentSince = new();

    /// <summary>Returns null if no server responded, or if too many queries are in flight.</summary>
    public async Task<byte[]?> AskAsync(
        IReadOnlyList<IPAddress> servers, ReadOnlyMemory<byte> query, DnsQuestion question, bool overTcp, CancellationToken ct)
    {
        byte[]? last = null;
        List<IPAddress> silent = [];
        if (!quota.TryTake(task)) return null;
        try
        {
            foreach (IPAddress server in servers.Take(MaxServers).OrderBy(IsSilent).ToList())
            {
                byte[]? answer = await AskOneAsync(new IPEndPoint(server, port), query, question, overTcp, ct);
                if (answer is null) silent.Add(server);
                else _silentSince.TryRemove(server, out _);
                last = answer ?? last;
                if (last is null || DnsAnswer.OutcomeOf(last) is DnsOutcome.ServerFailure or DnsOutcome.Refused) continue;

                // Another server had the answer, so the silent ones were not just waiting on their own upstream. Many
                // healthy servers do not respond over TCP.
                if (!overTcp) foreach (IPAddress other in silent) _silentSince[other] = timeProvider.GetTimestamp();
                break;
            }

            return last;
        }
        finally
        {
            quota.Release(task); // also when the asker has gone meanwhile
        }
    }

    private bool IsSilent(IPAddress server) =>
        _silentSince.TryGetValue(server, out long since) && timeProvider.GetElapsedTime(since) < SilenceCounts;

    private async Task<byte[]?> AskOneAsync(IPEndPoint server, ReadOnlyMemory<byte> query, DnsQuestion question, bool overTcp, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            return overTcp
                ? await AskOverTcpAsync(server, query, question, either.Token)
                : await AskOverUdpAsync(server, query, question, either.Token);
        }
        catch (Exception e) when (e is SocketException or IOException || (e is OperationCanceledException && !ct.IsCancellationRequested))
        {
            return null; // the next one
        }
    }

    /// <summary>
    /// Uses a new source port for each query, so that an attacker cannot guess where the response is expected.
    /// </summary>
    private async Task<byte[]> AskOverUdpAsync(IPEndPoint server, ReadOnlyMemory<byte> query, DnsQuestion question, CancellationToken ct)
    {
        using Socket socket = await OpenAsync(server, SocketType.Dgram, ProtocolType.Udp);
        await socket.ConnectAsync(server, ct);
        await socket.SendAsync(query, ct);
        await socket.ReceiveAsync(new byte[1], SocketFlags.Peek, ct); // a query that waits needs no buffer yet
        byte[] buffer = new byte[question.MaxUdpBytes];
        while (true)
        {
            int count = await socket.ReceiveAsync(buffer, ct);
            if (DnsAnswer.Fits(query.Span, question, buffer.AsSpan(0, count))) return buffer[..count];
        }
    }

    private async Task<byte[]?> AskOverTcpAsync(IPEndPoint server, ReadOnlyMemory<byte> query, DnsQuestion question, CancellationToken ct)
    {
        using Socket socket = await OpenAsync(server, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(server, ct);
        using NetworkStream stream = new(socket);
        await WriteAsync(stream, query, ct);
        return await ReadAsync(stream, ct) is { } answer && DnsAnswer.Fits(query.Span, question, answer) ? answer : null;
    }

    private Task<Socket> OpenAsync(IPEndPoint server, SocketType type, ProtocolType protocol)
    {
        return inPlace is null ? Task.FromResult(Open()) : inPlace(Open);

        Socket Open() => new(server.AddressFamily, type, protocol);
    }

    /// <summary>Reads one length-prefixed message from a TCP stream. Returns null at the end of the stream.</summary>
    internal static async Task<byte[]?> ReadAsync(Stream stream, CancellationToken ct)
    {
        byte[] length = new byte[2];
        if (await stream.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false, ct) < length.Length) return null;
        byte[] message = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(message, ct);
        return message;
    }

    internal static async Task WriteAsync(Stream stream, ReadOnlyMemory<byte> message, CancellationToken ct)
    {
        byte[] framed = new byte[2 + message.Length];
        BinaryPrimitives.WriteUInt16BigEndian(framed, (ushort)message.Length);
        message.CopyTo(framed.AsMemory(2));
        await stream.WriteAsync(framed, ct);
    }
}
