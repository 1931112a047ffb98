using System.Net.Sockets;
using Cluster.Rpc;

namespace Cluster.Agent.Doctor;

/// <summary>Tests whether managers accept TCP connections. Their kernels do, however busy their daemons are.</summary>
internal static class ConnectionProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the addresses that accepted a connection.</summary>
    public static async Task<string[]> FindOpenAsync(
        IEnumerable<string> addresses,
        TimeProvider time,
        CancellationToken ct
    )
    {
        string[] all = [.. addresses];
        bool[] isOpen = await Task.WhenAll(all.Select(address => IsOpenAsync(address, time, ct)));
        return [.. all.Where((_, index) => isOpen[index])];
    }

    private static async Task<bool> IsOpenAsync(string address, TimeProvider time, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            RpcAddress target = RpcAddress.Parse(address);
            using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(target.Host, target.Port, either.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or FormatException or OperationCanceledException)
        {
            ct.ThrowIfCancellationRequested();
            return false;
        }
    }
}
