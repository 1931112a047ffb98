using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>A request, its outcome with each proxy, and the router of Traefik that took it.</summary>
internal sealed record Exchange(Probe Probe, Outcome Traefik, Outcome Cluster, ReportedRouter? Router)
{
    /// <summary>Whether Traefik routes the request to its own dashboard, API, ping or metrics.</summary>
    public bool IsForTraefik { get; init; }
}

/// <summary>Sends each request to Traefik and to the proxy, from the same address.</summary>
internal sealed class Visitor(Sample sample, RealTraefik traefik) : IDisposable
{
    private const int UploadBytes = 2000;

    private readonly Dictionary<(IPAddress, IPEndPoint), HttpClient> _clients = [];

    /// <summary>Only a limit that takes hours to refill rejects the same requests on a busy machine.</summary>
    private readonly bool _comparesRateLimits = Sample.Find(sample.Text, @"ratelimit\.period=(\d+h)").Any();

    private int _requests;
    private int _stranger;

    public async Task<Exchange> SendToBothAsync(Probe probe)
    {
        Exchange exchange = await ExchangeAsync(probe);
        bool isLimited = exchange.Traefik.Status == 429 || exchange.Cluster.Status == 429;
        if (!isLimited || _comparesRateLimits)
        {
            return exchange;
        }

        _stranger++;
        return await ExchangeAsync(probe with { Client = null });
    }

    public void Dispose()
    {
        foreach (HttpClient client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private static HttpClient CreateClient(IPAddress source, IPEndPoint proxy) =>
        new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                UseCookies = false,
                AllowAutoRedirect = false,
                SslOptions =
                {
                    // Without ACME, Traefik has only its self-signed certificate.
                    RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
                    CertificateChainPolicy = new()
                    {
                        TrustMode = X509ChainTrustMode.CustomRootTrust,
                        RevocationMode = X509RevocationMode.NoCheck,
                    },
                },
                ConnectCallback = async (_, ct) =>
                {
                    Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
                    {
                        NoDelay = true,
                    };
                    try
                    {
                        socket.Bind(new IPEndPoint(source, 0));
                        await socket.ConnectAsync(proxy, ct);
                        return new NetworkStream(socket, ownsSocket: true);
                    }
                    catch (SocketException)
                    {
                        socket.Dispose();
                        throw;
                    }
                },
            }
        );

    private async Task<Exchange> ExchangeAsync(Probe probe)
    {
        _requests++;
        Outcome theirs = traefik.Ports.TryGetValue(probe.Url.Port, out IPEndPoint? entryPoint)
            ? await SendAsync(probe, entryPoint)
            : new(0, []);
        Outcome ours = await SendAsync(probe, new(MigratedCluster.Address, probe.Url.Port));

        // TCP routers add no headers, and write no access log.
        bool isTcp =
            theirs.Server is not null && !theirs.Fields.ContainsKey(Outcome.RequestHeader + "x-forwarded-server");
        bool isLogged = theirs.Status > 0 && !isTcp;
        ReportedRouter? router = isLogged ? await traefik.FindRouterAsync(_requests) : null;
        bool isInternal =
            router?.Service is "api@internal" or "dashboard@internal" or "ping@internal" or "prometheus@internal";
        bool isOwnPort = theirs.Server?.Split(':')[0] == sample.Traefik.Name;
        return new(probe, theirs, ours, router) { IsForTraefik = isInternal || isOwnPort };
    }

    private async Task<Outcome> SendAsync(Probe probe, IPEndPoint proxy)
    {
        IPAddress source = probe.Client ?? IPAddress.Parse($"203.0.113.{1 + (_stranger % 250)}");
        if (!_clients.TryGetValue((source, proxy), out HttpClient? client))
        {
            client = CreateClient(source, proxy);
            _clients[(source, proxy)] = client;
        }

        using HttpRequestMessage request = new(new(probe.Method), probe.Url);
        request.Content = probe.Method == "POST" ? new ByteArrayContent(new byte[UploadBytes]) : null;
        foreach (
            (string name, string value) in probe
                .Headers.Append((RealTraefik.IdHeader, $"{_requests}"))
                .Append(("User-Agent", "probe"))
        )
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        try
        {
            using HttpResponseMessage response = await client.SendAsync(request);
            return await Outcome.ReadAsync(response);
        }
        catch (HttpRequestException)
        {
            return new(0, []);
        }
    }
}
