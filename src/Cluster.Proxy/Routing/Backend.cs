using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Cluster.Proxy.Http;
using Cluster.Proxy.Outliers;
using Cluster.Proxy.Uploads;

namespace Cluster.Proxy.Routing;

/// <summary>
/// One task, with the connections to it. The pool and each request hold a reference. The last one closes the idle
/// connections, which tells the task's node that the task is drained. Thread-safe.
/// </summary>
internal sealed class Backend
{
    private const int TcpLevel = 6, UserTimeout = 18;

    /// <summary>
    /// The port of a task that has just died is silent. This allows one retransmission, after a second.
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(1500);

    private readonly TimeProvider _time;
    private readonly Lazy<HttpMessageInvoker>[] _clients;
    private readonly CancellationTokenSource _leaving = new();
    private readonly ClosedPorts _closed;
    private int _references = 1;

    public Backend(string id, string host, TimeProvider time)
    {
        (Id, _time, Host) = (id, time, host);
        _closed = new(time);
        Probe = new(this, time);
        Cookie = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)), 0, 8);
        _clients = [.. Enum.GetValues<RequestKind>().Select(kind => new Lazy<HttpMessageInvoker>(() => CreateClient(kind)))];
    }

    public string Id { get; }

    /// <summary>Null for a task.</summary>
    public ExternalServers? External { get; init; }

    /// <summary>A task's address, or the host of an external server.</summary>
    public string Host { get; }

    /// <summary>The value of the sticky cookie, which is the same on all nodes.</summary>
    public string Cookie { get; }

    public Counters Counters { get; } = new();

    public TaskProbe Probe { get; }

    public TaskHistory History { get; } = new();

    public int Load => _references;

    /// <summary>Whether the task has left a pool that has others.</summary>
    public bool HasLeft => _leaving.IsCancellationRequested;

    /// <summary>Whether the latest connection to the port has failed.</summary>
    public bool IsClosed(int port) => _closed.Contains(port);

    /// <summary>Whether the task gets requests for the port only if all others are avoided too.</summary>
    public bool IsAvoided(int port) => History.IsEjected || IsClosed(port);

    /// <summary>Fails the connections that are still being opened, so that their requests go to other tasks.</summary>
    public void Leave() => _leaving.Cancel();

    public HttpMessageInvoker ClientFor(RequestKind kind) => _clients[(int)kind].Value;

    public bool TryAcquire()
    {
        for (int seen = _references; seen > 0; seen = _references)
        {
            if (Interlocked.CompareExchange(ref _references, seen + 1, seen) == seen) return true;
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) > 0) return;
        foreach (Lazy<HttpMessageInvoker> client in _clients.Where(static client => client.IsValueCreated)) client.Value.Dispose();
    }

    /// <param name="isSmall">
    /// Whether data that stays unacknowledged for 3 s means a lost node. With an upload it may mean a slow reader.
    /// </param>
    /// <exception cref="SocketException">Nothing was sent.</exception>
    public async Task<Socket> ConnectAsync(int port, bool isSmall, CancellationToken ct)
    {
        IPAddress address = IPAddress.Parse(Host);
        Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using CancellationTokenSource timeout = new(ConnectTimeout, _time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _leaving.Token, ct);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, isSmall ? 1 : 15);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, isSmall ? 1 : 3);
            if (isSmall) socket.SetRawSocketOption(TcpLevel, UserTimeout, BitConverter.GetBytes(3000));
            await socket.ConnectAsync(address, port, either.Token);
            _closed.Remove(port);
            return socket;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            ct.ThrowIfCancellationRequested();
            _closed.Add(port);
            if (e is SocketException) throw;
            throw new SocketException((int)(HasLeft ? SocketError.OperationAborted : SocketError.TimedOut));
        }
    }

    /// <summary>Opens a connection and closes it, which updates <see cref="IsClosed"/>.</summary>
    public async Task<bool> AcceptsAsync(int port)
    {
        try
        {
            using Socket socket = await ConnectAsync(port, isSmall: true, CancellationToken.None);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task<Stream> ConnectExternalAsync(SocketsHttpConnectionContext context, ExternalServers servers, CancellationToken ct)
    {
        try
        {
            return await ExternalConnection.OpenAsync(context, servers.SkipsVerification, _time, ct);
        }
        catch (Exception) when (!ct.IsCancellationRequested)
        {
            _closed.Add(context.DnsEndPoint.Port);
            throw;
        }
    }

    private HttpMessageInvoker CreateClient(RequestKind kind)
    {
        SocketsHttpHandler handler = OutgoingHandler.Create();
        if (External is not null) ExternalConnection.Limit(handler);
        handler.ConnectCallback = async (context, ct) => External is { } servers
            ? await ConnectExternalAsync(context, servers, ct)
            : new NetworkStream(await ConnectAsync(context.DnsEndPoint.Port, kind == RequestKind.Small, ct), ownsSocket: true);

        // The managers vouch for the address, and no certificate names it.
        handler.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        return new(new OutgoingRequestCheck(kind == RequestKind.Upload ? new EarlyResponseHandler(handler) : handler));
    }
}

/// <summary>Each kind of request has connections of its own.</summary>
internal enum RequestKind
{
    /// <summary>It sends nothing but its head, and is no long stream.</summary>
    Small,

    /// <summary>It sends a body over HTTP/1.1.</summary>
    Upload,
    Stream,
}
