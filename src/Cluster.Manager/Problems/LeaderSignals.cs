using Cluster.Control.Problems;
using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Manager.Routes;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Raft;
using Cluster.Store;

namespace Cluster.Manager.Problems;

/// <summary>Reads what only the leader's process knows: which managers answer, and how certificate orders go.</summary>
internal sealed class LeaderSignals(
    RaftHost raft,
    CertificateManager certifier,
    Observed<StoreSnapshot> committed,
    TimeProvider time
)
{
    /// <summary>Raft clears its marks of active members in each election period, so one look is not enough.</summary>
    private const int MaxLooks = 4;

    private static readonly TimeSpan LookPause = TimeSpan.FromMilliseconds(170);
    private static readonly TimeSpan SitesPeriod = TimeSpan.FromSeconds(5);

    private long _sitesReadAt;

    public async Task ReadAsync(ProblemSignals signals, CancellationToken ct)
    {
        signals.Managers = await ReadManagersAsync(ct);
        if (signals.Sites is null || time.GetElapsedTime(_sitesReadAt) >= SitesPeriod)
        {
            _sitesReadAt = time.GetTimestamp();
            signals.Sites = ReadSites(committed.Current);
        }
    }

    private async Task<ManagerSignal[]> ReadManagersAsync(CancellationToken ct)
    {
        HashSet<MemberId> active = [];
        for (int look = 1; ; look++)
        {
            RaftStatus status = await raft.DescribeAsync(ct);
            if (status.Role != RaftRole.Leader)
            {
                throw new LeadershipLostException(OutcomeIsUnknown: false);
            }

            active.Add(status.Self);
            active.UnionWith(status.Members.Where(static member => member.IsActive).Select(static member => member.Id));
            if (look == MaxLooks || active.IsSupersetOf(status.Membership.Members))
            {
                return
                [
                    .. status.Membership.Members.Select(id => new ManagerSignal(
                        id.Value,
                        status.Membership.IsVoter(id),
                        active.Contains(id)
                    )),
                ];
            }

            await Task.Delay(LookPause, time, ct);
        }
    }

    private SiteSignal[] ReadSites(StoreSnapshot view)
    {
        var hosts =
            from service in RouteCommands.TableOf(view).Services
            from route in service.Routes
            where route.EndsTls
            group (service.Id, route.Certificate) by route.Host;
        IEnumerable<SiteSignal> sites = hosts
            .Select(static host => (host.Key, Route: host.MaxBy(static route => route.Certificate.Length > 0)))
            .Select(host => ReadSite(view, host.Key, host.Route.Id, host.Route.Certificate));

        // Nodes pass the dashboard's connections on, and the managers have its certificate.
        string dashboard = RouteCommands.SettingsOf(view).DashboardHost;
        if (dashboard.Length > 0)
        {
            sites = sites.Append(ReadSite(view, dashboard, service: default, secret: ""));
        }

        return [.. sites.OrderBy(static site => site.Host, StringComparer.Ordinal)];
    }

    /// <param name="view">The committed state.</param>
    /// <param name="host">The host.</param>
    /// <param name="service">A service with a route for it, or none.</param>
    /// <param name="secret">The user's secret with the certificate, or empty.</param>
    private SiteSignal ReadSite(StoreSnapshot view, string host, ServiceId service, string secret)
    {
        bool isOwn = secret.Length > 0;
        RouteSettings settings = RouteCommands.SettingsOf(view);
        SiteValidity? present = SiteValidity.Of(
            view.FindSecretByName(SecretKind.Secret, isOwn ? secret : SiteFile.NameOf(host))
        );
        SiteSignal site = new(host, service)
        {
            Secret = secret,
            NeedsOrder = !isOwn && CertificateManager.NeedsOrder(host, present, settings, time.GetUtcNow()),
            OrderError = certifier.ErrorOf(host, settings),
        };

        // One from the cluster's own root is only a stand-in.
        return present is not null && (isOwn || present.Issuer.Length > 0)
            ? site with
            {
                NotBefore = ClusterTime.FromUtc(present.NotBefore),
                NotAfter = ClusterTime.FromUtc(present.NotAfter),
            }
            : site;
    }
}
