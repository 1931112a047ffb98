using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Routes.Acme;
using Cluster.Manager.Routes.Dns01;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Store;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Routes;

/// <summary>
/// Keeps a certificate for each host of a route, on the leader alone, as <see cref="SitePlanner"/> decides. All results
/// are secrets in the store, so a new leader goes on from them. Orders run beside the loop.
/// </summary>
internal sealed partial class CertificateManager(
    ManagerEventLoop control, NodeProxies proxies, DnsSolvers dns, SiteStore secrets, AddressWatch addresses, TimeProvider time,
    ILogger<CertificateManager> logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250), LookPeriod = TimeSpan.FromSeconds(5);

    private readonly OrderStore _orders = new(control.Committed, secrets);
    private readonly RenewalSchedule _renewals = new(time);

    /// <summary>The setup with which the running orders have started.</summary>
    private string _setup = "";

    /// <summary>Returns the state of each host's certificate. Safe on any thread.</summary>
    public SitePlan[] Describe(StoreView view, RouteTable? table = null) =>
        [.. Plan(view, table ?? RouteCommands.TableOf(view)).DistinctBy(static site => site.Host)];

    public async Task RunAsync(CancellationToken ct)
    {
        using OrderRunner runner = new(secrets, _orders, _renewals, proxies, dns, time, logger);
        await using SiteJobs jobs = new(time, logger);
        dns.RemoveLeftovers();
        while (true)
        {
            List<Task> causes = [control.Leadership.Next];
            if (control.IsLeading)
            {
                causes.Add(control.Committed.Next);
                if (await TryReconcileAsync(jobs, runner, ct)) causes.Add(Task.Delay(LookPeriod, time, ct));
                causes.AddRange(jobs.Tasks);
            }
            else
            {
                await jobs.CancelAsync(static _ => true);
            }

            await Task.WhenAny(causes).WaitAsync(ct);
            await Task.Delay(Pause, time, ct);
        }
    }

    private List<SitePlan> Plan(StoreView view, RouteTable table)
    {
        string obstacle = dns.FindObstacle(RouteCommands.SettingsOf(view).Acme);
        return new SitePlanner(view, _orders.FailureOf, _renewals, obstacle, time.GetUtcNow()).Plan(table);
    }

    /// <summary>Returns whether time alone can bring work.</summary>
    private async Task<bool> TryReconcileAsync(SiteJobs jobs, OrderRunner runner, CancellationToken ct)
    {
        try
        {
            // In this order, so that the view has the result of every job that no longer counts as running.
            jobs.RemoveEnded();
            return await ReconcileAsync(control.Committed.Current, jobs, runner, ct);
        }
        catch (Exception e)
            when (!ct.IsCancellationRequested) // the edge: a site's certificate must not end the manager
        {
            if (e is not (LeadershipLostException or NoLeaderException)) LogNotKept(e.Message);
            return true;
        }
    }

    private async Task<bool> ReconcileAsync(StoreSnapshot view, SiteJobs jobs, OrderRunner runner, CancellationToken ct)
    {
        if (view.Cluster is not { Routes: var settings } cluster) return false;
        List<SitePlan> sites = Plan(view, RouteCommands.TableOf(view)).FindAll(static site => site.OwnSecret.Length == 0);
        if (settings.SiteRoot.Length == 0)
        {
            if (sites.Count == 0) return false;
            await secrets.AddKeysAsync(SiteRoot.Create(cluster.Id, time.GetUtcNow()), ct);
            return true;
        }

        await CancelUnwantedAsync(view, sites, jobs);
        foreach (SitePlan site in sites)
        {
            string name = SiteFile.NameOf(site.Host);
            if (site.Copy is { } copy)
            {
                await secrets.ReplaceAsync(view, name, copy.Pem, copy.Validity.Issuer, copy.Secret, ct);
            }
            else if (site.NeedsInternal)
            {
                string pem = SiteRoot.Issue(settings, site.Host, time.GetUtcNow());
                await secrets.ReplaceAsync(view, name, pem, issuer: "", source: "", ct);
            }
        }

        await RemoveUnusedAsync(view, sites, jobs, ct);
        await addresses.UpdateAsync(sites, time.GetUtcNow(), ct);
        StartJobs(view, sites, jobs, runner, ct);
        return sites.Count > 0;
    }

    private async Task CancelUnwantedAsync(StoreView view, List<SitePlan> sites, SiteJobs jobs)
    {
        string setup = OrderFailure.SetupOf(view);
        await jobs.CancelAsync(host => setup != _setup || !sites.Exists(site => site.Host == host && UsesServer(site)));
        _setup = setup;

        static bool UsesServer(SitePlan site) => site.NeedsOrder || site.Present is { IsOrdered: true };
    }

    private void StartJobs(StoreView view, List<SitePlan> sites, SiteJobs jobs, OrderRunner runner, CancellationToken ct)
    {
        RouteSettings settings = RouteCommands.SettingsOf(view);

        // Neither checks nor names that keep failing may take the places of new names.
        foreach (SitePlan site in sites.OrderBy(static site => !site.MayOrder).ThenBy(static site => site.Failures))
        {
            if (jobs.IsFull) return;
            bool isBusy = jobs.Hosts.Any(host => host == site.Host || DnsSolvers.MayCollide(host, site.Host, settings));
            if (isBusy || site.NeedsInternal) continue;
            if (IsCheckDue(site, settings))
            {
                jobs.Start(site.Host, token => _renewals.CheckAsync(site.Present!, settings, token));
            }
            else if (site.MayOrder || addresses.AllowsRetry(site, time.GetUtcNow()))
            {
                SitePlan attempt = site with { Addresses = addresses.LastSeen(site.Host) };
                jobs.Start(site.Host, token => runner.RunAsync(attempt, view, stopping: ct, token));
            }
        }
    }

    private bool IsCheckDue(SitePlan site, RouteSettings settings) =>
        site.Present is { } present && _renewals.IsCheckDue(present, settings, time.GetUtcNow());

    /// <summary>
    /// An ordered certificate stays until it expires: its route may return, and servers limit repeated orders.
    /// </summary>
    private async Task RemoveUnusedAsync(StoreSnapshot view, List<SitePlan> sites, SiteJobs jobs, CancellationToken ct)
    {
        DateTimeOffset now = time.GetUtcNow();
        RouteSettings settings = RouteCommands.SettingsOf(view);
        HashSet<string> used = [.. sites.Select(static site => SiteFile.NameOf(site.Host)), .. jobs.Hosts.Select(SiteFile.NameOfChallenge)];
        if (jobs.Hosts.Any()) used.Add(SiteFile.Challenge);

        // A new leader learns of an early renewal only from its own check, and keeps the back-off until then.
        HashSet<string> wanted =
            [.. jobs.Hosts, .. sites.Where(site => site.NeedsOrder || IsCheckDue(site, settings)).Select(static site => site.Host)];
        foreach (SecretRecord secret in view.Secrets)
        {
            bool isOurs = secret.Name == SiteFile.Challenge || secret.Name.StartsWith(SiteFile.Prefix, StringComparison.Ordinal);
            if (!isOurs || used.Contains(secret.Name) || _orders.Keeps(secret.Name, wanted, now)) continue;
            if (SiteValidity.Of(secret) is { IsOrdered: true } ordered && now < ordered.NotAfter) continue;
            await secrets.ReplaceAsync(view, secret.Name, content: "", issuer: "", source: "", ct);
        }
    }

    [LoggerMessage(LogLevel.Warning, "The certificates of sites could not be updated: {Reason}")]
    private partial void LogNotKept(string reason);
}
