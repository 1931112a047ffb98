using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Control.Routes;
using Cluster.Manager.Routes.Dns01;
using Cluster.Model.Routes;
using Cluster.Model.Validation;
using Cluster.Store;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Routes.Acme;

/// <summary>Makes attempts to get certificates, several at once, and stores the outcome of each.</summary>
internal sealed partial class OrderRunner(
    SiteStore secrets,
    OrderStore orders,
    RenewalSchedule renewals,
    NodeProxies proxies,
    DnsSolvers dns,
    TimeProvider time,
    ILogger logger
) : IDisposable
{
    private const int MaxReasonLength = 500;

    /// <summary>An order through lego also gets the propagation timeout of its provider.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    private readonly SemaphoreSlim _registration = new(1);
    private readonly SemaphoreSlim _singleChallenge = new(1);

    /// <param name="stopping">Also ends the removal of a DNS record, which outlasts <paramref name="ct"/>.</param>
    public async Task RunAsync(SitePlan site, StoreView view, CancellationToken stopping, CancellationToken ct)
    {
        RouteSettings settings = RouteCommands.SettingsOf(view);
        string type = ChallengeOf(site, settings);
        using CancellationTokenSource timeout = new(Timeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        await using IChallengeSolver solver =
            type == DnsSolvers.Challenge
                ? dns.Create(site.Host, view, timeout.CancelAfter, stopping)
                : new ProxyChallenge(site.Host, secrets, proxies, _singleChallenge);
        bool isRegistered = false;
        try
        {
            using AcmeConnection server = new(settings, time);
            await RegisterAsync(server, either.Token);
            isRegistered = true;
            AcmeClient client = new(server, time);
            PendingOrder? order = orders.PendingOf(site.Host);
            if (order?.Server != settings.AcmeServer)
            {
                order = await PlaceAsync(client, site, settings, solver, either.Token);
            }

            await CompleteAsync(client, site.Host, order, either.Token);
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // the edge: a server can respond with anything
        {
            string reason =
                e is OperationCanceledException ? "the server does not respond in time" : e.GetBaseException().Message;
            string message =
                $"{type}: {TextRules.Printable(TextRules.Truncate(reason.ReplaceLineEndings(" "), MaxReasonLength))}";
            TimeSpan wait = (e as AcmeException)?.RetryAfter ?? TimeSpan.Zero;
            OrderFailure failure = new(
                settings.AcmeServer,
                OrderFailure.SetupOf(view),
                site.Failures + 1,
                time.GetUtcNow(),
                wait,
                message
            )
            {
                Addresses = site.Addresses,
            };
            TimeSpan pause = failure.Pause();
            LogNotIssued(site.Host, message, pause);

            // The server has not seen the name yet, so its wait is meant for all.
            bool isGeneral = !isRegistered && wait > TimeSpan.Zero;
            if (isGeneral)
            {
                await orders.SetFailureAsync(OrderStore.AllHosts, failure, ct);
            }

            await orders.SetFailureAsync(
                site.Host,
                isGeneral ? failure with { RetryAfter = TimeSpan.Zero } : failure,
                ct
            );
        }
    }

    public void Dispose()
    {
        _registration.Dispose();
        _singleChallenge.Dispose();
    }

    private static string ChallengeOf(SitePlan site, RouteSettings settings) =>
        settings.Challenge switch
        {
            _ when DnsSolvers.AreNeeded(site.Host, settings) => DnsSolvers.Challenge,
            AcmeChallenge.TlsAlpn => "tls-alpn-01",
            AcmeChallenge.Auto when site.Failures % 2 == 1 => "tls-alpn-01",
            _ => "http-01",
        };

    /// <summary>Servers may refuse concurrent requests that create the same account.</summary>
    private async Task RegisterAsync(AcmeConnection server, CancellationToken ct)
    {
        await server.GetDirectoryAsync(ct);
        await _registration.WaitAsync(ct);
        try
        {
            await server.RegisterAsync(ct);
        }
        finally
        {
            _registration.Release();
        }
    }

    /// <summary>Stores the key before the server sees it, so that no issued certificate is lost.</summary>
    private async Task<PendingOrder> PlaceAsync(
        AcmeClient client,
        SitePlan site,
        RouteSettings settings,
        IChallengeSolver solver,
        CancellationToken ct
    )
    {
        string replaces = site.Present?.IsOrderedFrom(settings.AcmeServer) == true ? site.Present.RenewalId : "";
        AcmeResponse placed = await client.PlaceAsync(site.Host, settings.Acme.Profile, replaces, ct);
        await client.AuthorizeAsync(placed, ChallengeOf(site, settings), solver, ct);
        using ECDsa key = SiteRoot.NewKey();
        PendingOrder order = new(
            settings.AcmeServer,
            placed.Location,
            key.ExportPkcs8PrivateKeyPem(),
            time.GetUtcNow()
        );
        await orders.SetPendingAsync(site.Host, order, ct);
        return order;
    }

    private async Task CompleteAsync(AcmeClient client, string host, PendingOrder order, CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create();
        key.ImportFromPem(order.Key);
        try
        {
            string chain = await client.CompleteAsync(order.Url, host, key, ct);
            string pem = $"{chain.TrimEnd()}\n{order.Key}\n";
            renewals.NoteIssued(Verify(pem, host, order.Server));
            await secrets.PutAsync(SiteFile.NameOf(host), pem, order.Server, ct);
        }
        catch (Exception e) when (e is AcmeException { IsTransient: false } || order.IsOld(time.GetUtcNow()))
        {
            await orders.SetPendingAsync(host, null, ct);
            throw;
        }

        LogIssued(host, order.Server);
        await orders.SetPendingAsync(host, null, ct);
        await orders.SetFailureAsync(host, null, ct);
    }

    private SiteValidity Verify(string pem, string host, string server)
    {
        // Loading fails if the certificate is not for the key.
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem, pem);
        SiteValidity issued = SiteValidity.Of(certificate, server);
        if (!issued.Covers(host))
        {
            throw new AcmeException("the server has issued a certificate for other names");
        }

        // One that is due already would be ordered without end.
        return issued.RenewAt > time.GetUtcNow()
            ? issued
            : throw new AcmeException("the new certificate is about to expire: is this manager's clock right?");
    }

    [LoggerMessage(LogLevel.Information, "Site {Host} has a new certificate from {Server}")]
    private partial void LogIssued(string host, string server);

    [LoggerMessage(LogLevel.Warning, "The certificate order for {Host} failed: {Reason} (next attempt in {Pause})")]
    private partial void LogNotIssued(string host, string reason, TimeSpan pause);
}
