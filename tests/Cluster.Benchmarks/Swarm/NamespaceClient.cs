using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.Benchmarks.Swarm;

/// <summary>Makes DNS and HTTP requests from another network namespace, each on a new connection.</summary>
internal sealed class NamespaceClient(NamespaceThread thread) : IDisposable
{
    /// <summary>
    /// Short, because the caller tries again: a request that gets no response must not hide for long that the service
    /// has become ready.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(250);

    /// <summary>Both products serve DNS at this address inside each container.</summary>
    private static readonly IPEndPoint NameServer = new(IPAddress.Parse("127.0.0.11"), 53);

    public static async Task<NamespaceClient> StartAsync(string namespaceFile) =>
        new(await NamespaceThread.StartAsync("probe", namespaceFile));

    /// <returns>No addresses if the name is unknown or the server does not respond.</returns>
    public async Task<List<IPAddress>> TryResolveAsync(string name, CancellationToken ct) =>
        await TryExchangeAsync(NameServer, (stream, token) => DnsOverTcp.ResolveAsync(stream, name, token), ct) ?? [];

    /// <returns>The body, or null if the server does not respond.</returns>
    public Task<string?> TryGetAsync(IPEndPoint server, string path, CancellationToken ct) =>
        TryExchangeAsync(server, (stream, token) => GetAsync(stream, path, token), ct);

    public void Dispose() => thread.Dispose();

    private static async Task<string> GetAsync(Stream stream, string path, CancellationToken ct)
    {
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.0\r\n\r\n"), ct);
        using StreamReader reader = new(stream);
        string response = await reader.ReadToEndAsync(ct);
        if (response.Split("\r\n\r\n", 2) is not [_, string body])
        {
            throw new EndOfStreamException();
        }

        return body;
    }

    private async Task<T?> TryExchangeAsync<T>(
        IPEndPoint server,
        Func<Stream, CancellationToken, Task<T>> exchange,
        CancellationToken ct
    )
        where T : class
    {
        using Socket socket = await thread.RunAsync(() =>
            Task.FromResult(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        );
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(ct);
        timeout.CancelAfter(Timeout);
        try
        {
            await socket.ConnectAsync(server, timeout.Token);
            await using NetworkStream stream = new(socket);
            return await exchange(stream, timeout.Token);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            ct.ThrowIfCancellationRequested();
            return null;
        }
    }
}
