using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.LabTests.Outages.Site;

/// <summary>Visits the site from the machine beside the hosts, with a new connection for each request.</summary>
internal sealed class SiteClient(NamespaceThread lan) : IDisposable
{
    public const string Hostname = "outage.test";
    public const int RoutePort = 80;
    public const int PublishedPort = 8080;
    public const int HealthPort = 8081;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public static async Task<SiteClient> StartAsync(string lanNamespace) =>
        new(await NamespaceThread.StartAsync("visitors", lanNamespace));

    public Task<Socket> OpenSocketAsync() =>
        lan.RunAsync(static () =>
            Task.FromResult(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        );

    /// <returns>The status code, or why there is none, and the body.</returns>
    public async Task<(string Status, string Body)> GetAsync(
        IPAddress node,
        int port,
        string page,
        CancellationToken ct
    )
    {
        using Socket socket = await OpenSocketAsync();
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(ct);
        timeout.CancelAfter(Timeout);
        try
        {
            await socket.ConnectAsync(node, port, timeout.Token);
            string request = $"GET {page} HTTP/1.1\r\nHost: {Hostname}\r\nConnection: close\r\n\r\n";
            await socket.SendAsync(Encoding.ASCII.GetBytes(request), timeout.Token);
            using StreamReader reader = new(new NetworkStream(socket));
            string response = await reader.ReadToEndAsync(timeout.Token);
            return response.Split("\r\n\r\n", 2) is [string head, string body]
                ? (head.Split(' ')[1], body)
                : ("closed", "");
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            ct.ThrowIfCancellationRequested();
            return (e.Message, "");
        }
    }

    public void Dispose() => lan.Dispose();
}
