using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.LabTests.Routes;

/// <summary>Visits sites from the machine beside the hosts, through one host whatever the name is.</summary>
internal static class SiteVisitor
{
    /// <param name="root">The only root that the visitor trusts, in PEM.</param>
    public static HttpClient Create(NamespaceThread lan, string host, string root)
    {
        X509ChainPolicy trust =
            new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(root);
        return new(new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            MaxConnectionsPerServer = 64,

            // New connections show a renewed certificate.
            PooledConnectionLifetime = TimeSpan.FromSeconds(10),
            SslOptions = { CertificateChainPolicy = trust },
            ConnectCallback = async (to, ct) =>
            {
                var socket = await lan.RunAsync(
                    () => Task.FromResult(new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }));
                await socket.ConnectAsync(IPAddress.Parse(Lab.AddressOf(host)), to.DnsEndPoint.Port, ct);
                return new NetworkStream(socket, ownsSocket: true);
            },
        });
    }

    /// <summary>Returns the status and the body, or the reason why there are none.</summary>
    public static async Task<string> VisitAsync(this HttpClient visitor, string url, CancellationToken ct)
    {
        try
        {
            using var response = await visitor.GetAsync(url, ct);
            return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(ct)}";
        }
        catch (HttpRequestException e)
        {
            return e.GetBaseException().Message;
        }
    }

    /// <summary>Waits until what <see cref="VisitAsync"/> returns begins with one of the texts.</summary>
    public static Task GetsAsync(this HttpClient visitor, string url, string[] answers, CancellationToken ct) =>
        Eventually.HoldsAsync(
        $"{url} answers {answers[0]}", TimeSpan.FromMinutes(2),
        async token => await visitor.VisitAsync(url, token) is var got
            && answers.Any(answer => got.StartsWith(answer, StringComparison.Ordinal))
            ? null
            : got,
        ct);
}
