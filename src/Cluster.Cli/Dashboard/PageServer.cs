using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using Cluster.Dashboard;

namespace Cluster.Cli.Dashboard;

/// <summary>
/// An HTTP server on the loopback addresses. The framework's listener is not used, because it answers to only one host
/// name on each address, and <c>ssh -L</c> brings requests for <c>localhost</c> to 127.0.0.1.
/// </summary>
internal sealed class PageServer : IDisposable
{
    /// <summary>The limit for each address, including event streams. A browser uses six connections.</summary>
    private const int MaxConnections = 256;

    /// <summary>A port that is free on one address may be taken on the other.</summary>
    private const int MaxAttempts = 10;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);

    private readonly List<Socket> _listeners = [];
    private readonly TimeProvider _time;

    private PageServer(TimeProvider time) => _time = time;

    public int Port => ((IPEndPoint)_listeners[0].LocalEndPoint!).Port;

    /// <param name="port">Null means any free port.</param>
    /// <param name="time">The clock for idle connections.</param>
    public static PageServer Open(int? port, TimeProvider time)
    {
        if (port is < 1 or > IPEndPoint.MaxPort)
            throw new CliException($"--port {port} is not a valid port: use 1 to {IPEndPoint.MaxPort}");
        for (int attempt = 1; ; attempt++)
        {
            PageServer server = new(time);
            try
            {
                server.Listen(IPAddress.Loopback, port ?? 0);
                server.ListenOnIpv6();
                return server;
            }
            catch (SocketException e)
            {
                string host = server._listeners.Count == 0 ? PageAddress.Host : "::1";
                server.Dispose();
                if (port is null && attempt < MaxAttempts) continue;
                throw new CliException(
                    $"port {port ?? 0} of {host} cannot be used ({e.Message}): choose another one with --port");
            }
        }
    }

    /// <summary>Serves until cancelled.</summary>
    public async Task RunAsync(Func<SocketExchange, CancellationToken, Task> answer, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        ParallelOptions options = new() { MaxDegreeOfParallelism = MaxConnections, CancellationToken = ending.Token };
        Task[] serving =
        [
            .. _listeners.Select(listener => Parallel.ForEachAsync(
                AcceptAsync(listener, ending.Token), options, (socket, token) => ServeAsync(socket, answer, token))),
        ];
        Task first = await Task.WhenAny(serving);
        await ending.CancelAsync();
        await Task.WhenAll(serving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!ct.IsCancellationRequested) await first;
    }

    public void Dispose() => _listeners.ForEach(static listener => listener.Dispose());

    /// <summary>
    /// Browsers try ::1 first for <c>localhost</c>. Another user who listened there would learn the page's secret.
    /// </summary>
    private void ListenOnIpv6()
    {
        try
        {
            Listen(IPAddress.IPv6Loopback, Port);
        }
        catch (SocketException e) when (e.SocketErrorCode != SocketError.AddressAlreadyInUse)
        {
            // This machine has no IPv6.
        }
    }

    private void Listen(IPAddress address, int port)
    {
        Socket listener = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            listener.Bind(new IPEndPoint(address, port));
            listener.Listen();
            _listeners.Add(listener);
        }
        catch (SocketException)
        {
            listener.Dispose();
            throw;
        }
    }

    private static async IAsyncEnumerable<Socket> AcceptAsync(
        Socket listener, [EnumeratorCancellation] CancellationToken ct)
    {
        while (true)
        {
            Socket connection;
            try
            {
                connection = await listener.AcceptAsync(ct);
            }
            catch (SocketException e)
                when (e.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
            {
                continue;
            }

            yield return connection;
        }
    }

    private async ValueTask ServeAsync(
        Socket socket, Func<SocketExchange, CancellationToken, Task> answer, CancellationToken ct)
    {
        await using NetworkStream connection = new(socket, ownsSocket: true);
        await using BufferedStream input = new(connection);
        try
        {
            while (await ReadAsync(input, connection, ct) is { } exchange)
            {
                await answer(exchange, ct);
                if (!exchange.KeepsConnection) return;
            }
        }
        catch (Exception e) when (e is BrowserGoneException or IOException or OperationCanceledException)
        {
            // The browser has gone or was silent for too long, or the server stops.
        }
    }

    /// <summary>Returns null after refusing a malformed request.</summary>
    private async Task<SocketExchange?> ReadAsync(BufferedStream input, Stream output, CancellationToken ct)
    {
        using CancellationTokenSource idle = new(IdleTimeout, _time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(idle.Token, ct);
        try
        {
            return await SocketExchange.ReadAsync(input, output, either.Token);
        }
        catch (InvalidDataException e)
        {
            string refusal =
                $"HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n{e.Message}\n";
            await output.WriteAsync(Encoding.ASCII.GetBytes(refusal), ct);
            return null;
        }
    }
}
