using Cluster.Control.Problems;
using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Manager.Routes;
using Cluster.Model.Routes;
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
            StoreSnapshot view = committed.Current;
            RouteTable table = RouteCommands.TableOf(view);
            signals.Sites = ReadSites(view, table);
            signals.ClosedServices =
            [
                .. table.Services.Where(RouteProtection.IsClosed).Select(static service => service.Id),
            ];
        }
    }

    public async Task<ManagerSignal[]> ReadManagersAsync(CancellationToken ct)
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

    private SiteSignal[] ReadSites(StoreSnapshot view, RouteTable table) =>
        [.. certifier.Describe(view, table).Select(ReadSite).OrderBy(static site => site.Host, StringComparer.Ordinal)];

    /// <summary>A shared certificate is reported once, for the host that it comes from.</summary>
    private static SiteSignal ReadSite(SitePlan plan)
    {
        // Without an ACME server, nothing renews a certificate from Traefik.
        string source = plan.Present is { Issuer: "" } copy ? copy.Source : "";
        bool isImported = source.EndsWith(Traefik.AcmeFile.SecretSuffix, StringComparison.Ordinal);
        SiteSignal site = new(plan.Host, plan.Service)
        {
            Secret = isImported ? source : plan.OwnSecret,
            NeedsOrder = plan.NeedsOrder,
            OrderError = plan.Error,
        };

        // One from the cluster's own root is only a stand-in.
        return plan is { IsInternal: false, Present: { } present }
            ? site with
            {
                NotBefore = ClusterTime.FromUtc(present.NotBefore),
                NotAfter = ClusterTime.FromUtc(present.NotAfter),
            }
            : site;
    }
}
