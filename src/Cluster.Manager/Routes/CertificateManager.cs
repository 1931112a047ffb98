using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Routes;

/// <summary>
/// Keeps a certificate for each host of a route, on the leader alone. A new host gets one of the cluster's own root at
/// once, and then one from the ACME server, if the owner has named one. All results are secrets in the store, so a new
/// leader goes on from them. One order runs at a time, beside the loop.
/// </summary>
/// <param name="dnsHook">The program that sets DNS records; empty if this manager has none.</param>
internal sealed partial class CertificateManager(
    ManagerEventLoop control, NodeProxies proxies, string dnsHook, IIdSource ids, TimeProvider time,
    ILogger<CertificateManager> logger)
{
    private const string Actor = "certificates";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250), LookPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OrderTimeout = TimeSpan.FromMinutes(15);

    /// <summary>Let's Encrypt allows five failed checks of a name in an hour.</summary>
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMinutes(2), LongestRetry = TimeSpan.FromHours(6);

    private readonly ConcurrentDictionary<string, Failure> _failures = new(StringComparer.Ordinal);
    private Task _order = Task.CompletedTask;

    /// <summary>Returns why the host has no new certificate from the ACME server; empty if nothing is wrong.</summary>
    public string ErrorOf(string host, RouteSettings settings) =>
        _failures.TryGetValue(host, out Failure? failure) && failure.Settings == settings ? failure.Message : "";

    public async Task RunAsync(CancellationToken ct)
    {
        try
        {
            while (true)
            {
                await control.Leadership.WhenAsync(static leadership => leadership.IsHere, ct);
                Task changed = control.Committed.Next;
                bool isNeeded = await TryReconcileAsync(ct);
                await (isNeeded ? Task.WhenAny(changed, Task.Delay(LookPeriod, time, ct)) : changed.WaitAsync(ct));
                await Task.Delay(Pause, time, ct);
            }
        }
        finally
        {
            await _order;
        }
    }

    /// <summary>Returns whether time alone can bring work.</summary>
    private async Task<bool> TryReconcileAsync(CancellationToken ct)
    {
        try
        {
            return await ReconcileAsync(control.Committed.Current, ct);
        }
        catch (Exception e)
            when (!ct.IsCancellationRequested) // the edge: a site's certificate must not end the manager
        {
            if (e is not (LeadershipLostException or NoLeaderException)) LogNotKept(e.Message);
            return true;
        }
    }

    private async Task<bool> ReconcileAsync(StoreSnapshot view, CancellationToken ct)
    {
        if (view.Cluster is not { Routes: var settings } cluster) return false;
        string[] hosts = [.. RouteCommands.TableOf(view).CertifiedHosts];

        // Only managers use the dashboard's certificate, so it is not among those that nodes get.
        if (settings.DashboardHost.Length > 0) hosts = [.. hosts, settings.DashboardHost];
        DateTimeOffset now = time.GetUtcNow();
        if (settings.SiteRoot.Length == 0)
        {
            if (hosts.Length == 0) return false;
            RouteSettings keys = SiteRoot.Create(cluster.Id, now);
            await SubmitAsync(transaction => RouteCommands.Configure(transaction, present => present.SiteRoot.Length > 0
                ? present
                : present with { SiteRoot = keys.SiteRoot, SiteRootKey = keys.SiteRootKey,
                    AccountKey = keys.AccountKey }), ct);
            return true;
        }

        // An order that ends during this pass has stored a certificate that the view lacks.
        bool isIdle = _order.IsCompleted && view == control.Committed.Current;
        string? wanted = null;
        foreach (string host in hosts)
        {
            SecretRecord? secret = view.FindSecretByName(SecretKind.Secret, SiteFile.NameOf(host));
            SiteValidity? present = SiteValidity.Of(secret);
            if (present is null || present.NeedsReplacement(now))
            {
                string pem = SiteRoot.Issue(settings, host, now);
                await SubmitAsync(transaction =>
                    transaction.FindSecretByName(SecretKind.Secret, SiteFile.NameOf(host))?.Meta == secret?.Meta
                    ? Store(transaction, SiteFile.NameOf(host), pem, "")
                    : false, ct);
            }
            else if (IsOrderDue(host, present, settings, now))
            {
                wanted ??= host;
            }
        }

        if (!isIdle) return true;
        await RemoveUnusedAsync(view, hosts, now, ct);
        if (wanted is not null) _order = Task.Run(() => TryOrderAsync(wanted, settings, ct), CancellationToken.None);
        return hosts.Length > 0;
    }

    /// <summary>Whether the host lacks a certificate from the ACME server that is not yet due for renewal.</summary>
    public static bool NeedsOrder(string host, SiteValidity? present, RouteSettings settings, DateTimeOffset now) =>
        settings.AcmeServer.Length > 0 && host != RouteSpec.AnyHost && !IPAddress.TryParse(host, out _)
            && (present is null || present.Issuer != settings.AcmeServer || now >= present.RenewAt);

    private bool IsOrderDue(string host, SiteValidity present, RouteSettings settings, DateTimeOffset now) =>
        NeedsOrder(host, present, settings, now)
            && !(_failures.TryGetValue(host, out Failure? failure) && failure.Settings == settings
                && failure.IsWaiting(now));

    /// <summary>
    /// An ordered certificate stays until it expires: its route may return, and servers limit repeated orders.
    /// </summary>
    private async Task RemoveUnusedAsync(StoreSnapshot view, string[] hosts, DateTimeOffset now, CancellationToken ct)
    {
        HashSet<string> used = [.. hosts.Select(SiteFile.NameOf)];
        foreach (string host in _failures.Keys.Except(hosts)) _failures.TryRemove(host, out _);
        foreach (SecretRecord secret in view.Secrets.Where(secret => secret.Name == SiteFile.Challenge
            || (secret.Name.StartsWith(SiteFile.Prefix, StringComparison.Ordinal) && !used.Contains(secret.Name)
                && !(SiteValidity.Of(secret) is { Issuer.Length: > 0 } ordered && now < ordered.NotAfter))))
            await SubmitAsync(transaction => Store(transaction, secret.Name, "", ""), ct);
    }

    private async Task TryOrderAsync(string host, RouteSettings settings, CancellationToken ct)
    {
        int failures = _failures.TryGetValue(host, out Failure? last) && last.Settings == settings ? last.Count : 0;
        string type = settings.Challenge switch
        {
            _ when host.StartsWith('*') || settings.Challenge == AcmeChallenge.Dns => DnsHook.Challenge,
            AcmeChallenge.TlsAlpn => "tls-alpn-01",
            AcmeChallenge.Auto when failures % 2 == 1 => "tls-alpn-01",
            _ => "http-01",
        };
        using CancellationTokenSource timeout = new(OrderTimeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            await OrderAsync(host, settings, type, either.Token);
            _failures.TryRemove(host, out _);
            LogIssued(host, settings.AcmeServer);
        }
        catch (Exception e) // the edge: whatever a server answers must not end the manager
        {
            if (ct.IsCancellationRequested) return;
            string reason = e is OperationCanceledException
                ? "the server does not respond in time"
                : e.GetBaseException().Message;
            TimeSpan pause = BackOff.After(failures + 1, FirstRetry, LongestRetry);
            _failures[host] = new(
                settings, failures + 1, time.GetUtcNow() + pause, $"{type}: {reason[..Math.Min(reason.Length, 500)]}");
            LogNotIssued(host, _failures[host].Message, pause);
        }
    }

    private async Task OrderAsync(string host, RouteSettings settings, string type, CancellationToken ct)
    {
        if (type == DnsHook.Challenge && dnsHook.Length == 0)
            throw new AcmeException("the leader's clusterd needs --acme-dns-hook, a program that sets DNS records");
        using AcmeClient client = new(settings, time);
        using ECDsa key = SiteRoot.NewKey();
        await using DnsHook dns = new(dnsHook, host, time);
        string chain = await client.OrderAsync(host, key, type, PresentAsync, ct),
            pem = $"{chain.TrimEnd()}\n{key.ExportPkcs8PrivateKeyPem()}\n";

        // Loading fails if the certificate is not for the key. One that is due already would be ordered without end.
        using X509Certificate2 issued = X509Certificate2.CreateFromPem(pem, pem);
        if (new SiteValidity("", issued.NotBefore, issued.NotAfter).RenewAt <= time.GetUtcNow())
            throw new AcmeException("the new certificate is about to expire: is this manager's clock right?");
        await SubmitAsync(transaction => Store(transaction, SiteFile.NameOf(host), pem, settings.AcmeServer), ct);

        async Task PresentAsync(string keyAuthorization)
        {
            if (type == DnsHook.Challenge)
            {
                await dns.PresentAsync(AcmeClient.Digest(keyAuthorization), ct);
                return;
            }

            await SubmitAsync(
                transaction => Store(transaction, SiteFile.Challenge, $"{host} {keyAuthorization}", ""), ct);
            await proxies.WaitForChallengeAsync(keyAuthorization.Split('.')[0], ct);
        }
    }

    private Result<bool> Store(WorkingTransaction transaction, string name, string content, string issuer) =>
        RouteCommands.Store(transaction, name, [.. Encoding.UTF8.GetBytes(content)], issuer, ids);

    private async Task SubmitAsync<T>(Func<WorkingTransaction, Result<T>> command, CancellationToken ct)
    {
        if ((await control.SubmitAsync(Actor, command, ct)).Error is { } error) throw new AcmeException(error.Message);
    }

    /// <param name="Settings">A change of the settings ends the wait.</param>
    private sealed record Failure(RouteSettings Settings, int Count, DateTimeOffset RetryAt, string Message)
    {
        /// <summary>A longer wait than any pause means that the clock was set back.</summary>
        public bool IsWaiting(DateTimeOffset now) => now < RetryAt && RetryAt - now <= LongestRetry;
    }

    [LoggerMessage(LogLevel.Information, "Site {Host} has a new certificate from {Server}")]
    private partial void LogIssued(string host, string server);

    [LoggerMessage(
        LogLevel.Warning, "The certificate order for {Host} failed: {Reason} (next attempt in {Pause})")]
    private partial void LogNotIssued(string host, string reason, TimeSpan pause);

    [LoggerMessage(LogLevel.Warning, "The certificates of sites could not be updated: {Reason}")]
    private partial void LogNotKept(string reason);
}
