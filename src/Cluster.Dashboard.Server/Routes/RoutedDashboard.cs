using System.Net.Sockets;

namespace Cluster.Dashboard.Server.Routes;

/// <summary>
/// A manager's server for the dashboard's route. It starts with the first connection, so that it costs nothing in a
/// cluster without that route. Thread-safe.
/// </summary>
/// <param name="options">Its address is a Unix socket.</param>
public sealed class RoutedDashboard(DashboardOptions options) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private DashboardServer? _server;

    /// <exception cref="IOException">The server cannot start, or does not accept the connection.</exception>
    public async Task<Stream> ConnectAsync(CancellationToken ct)
    {
        await StartOnceAsync(ct);
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(options.Address, CancellationToken.None);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException(e.Message, e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _turn.Dispose();
    }

    private async Task StartOnceAsync(CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            _server ??= await StartAsync();
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<DashboardServer> StartAsync()
    {
        DashboardServer server = new(options);
        try
        {
            await server.StartAsync(CancellationToken.None);
            return server;
        }
        catch (IOException)
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
