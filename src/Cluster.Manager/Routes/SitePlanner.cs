using System.Net;
using Cluster.Control.Routes;
using Cluster.Manager.Routes.Acme;
using Cluster.Manager.Routes.Dns01;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Routes;

/// <summary>Decides for one moment where each host's certificate comes from. It changes nothing.</summary>
/// <param name="failureOf">Returns the last failed order of a host.</param>
/// <param name="dnsObstacle">Why this manager cannot solve DNS-01. Empty if it can.</param>
internal sealed class SitePlanner(
    StoreView view,
    Func<string, OrderFailure?> failureOf,
    RenewalSchedule renewals,
    string dnsObstacle,
    DateTimeOffset now
)
{
    /// <summary>Half an hour of attempts, in which a mistake can be fixed before names reach public certificate logs.</summary>
    private const int MaxWildcardFailures = 5;

    private readonly RouteSettings _settings = RouteCommands.SettingsOf(view);
    private readonly string _setup = OrderFailure.SetupOf(view);
    private readonly ImportedCertificates _imported = new(view, now);
    private readonly SortedDictionary<string, SitePlan> _managed = new(StringComparer.Ordinal);

    /// <summary>
    /// Lists the hosts with their own certificates first. Such a host appears again if <c>cert-domain</c> names it.
    /// </summary>
    public List<SitePlan> Plan(RouteTable table)
    {
        HostRoute[] routes =
        [
            .. from service in table.Services
            from route in service.Routes
            where route.EndsTls
            select new HostRoute(service.Id, route),
        ];
        HashSet<string> certified = [.. table.CertifiedHosts];
        OwnCertificates own = new(view, routes, now);
        var hosts =
            from route in routes
            from host in route.Spec.CertificateDomains.Concat(
                certified.Contains(route.Spec.Host) ? [route.Spec.Host] : []
            )
            group route by host;

        // Wildcards come first, because the names below them depend on their plans.
        bool canShare = view.Cluster is { FeatureLevel: >= FeatureLevels.Third };
        foreach (IGrouping<string, HostRoute> users in hosts.OrderBy(static host => !host.Key.StartsWith('*')))
        {
            SitePlan site = Read(users.Key, users.First().Service);
            _managed[site.Host] = canShare ? PlanShared(site, [.. users], own) : PlanSingle(site);
        }

        // Workers hold the keys of shared certificates, and must not hold the dashboard's.
        if (_settings.DashboardHost is { Length: > 0 } dashboard)
        {
            SitePlan site = Read(dashboard, service: default);
            _managed[dashboard] = PlanSingle(
                site with
                {
                    NeedsInternal = site.NeedsInternal || site.Present?.Source.Length > 0,
                }
            );
        }

        IEnumerable<HostRoute> withOwn = routes
            .Where(static route => route.Spec.Certificate.Length > 0)
            .DistinctBy(static route => route.Spec.Host);
        return [.. withOwn.Select(ReadOwn), .. _managed.Values];
    }

    private SecretRecord? SecretOf(string host) => view.FindSecretByName(SecretKind.Secret, SiteFile.NameOf(host));

    private SitePlan Read(string host, ServiceId service)
    {
        SiteValidity? present = SiteValidity.Of(SecretOf(host));
        return new(host, service, present) { NeedsInternal = present is null || present.NeedsReplacement(now) };
    }

    private SitePlan ReadOwn(HostRoute route)
    {
        string secret = route.Spec.Certificate;
        SiteValidity? present = SiteValidity.Of(view.FindSecretByName(SecretKind.Secret, secret));
        return new(route.Spec.Host, route.Service, present)
        {
            OwnSecret = secret,
            Error = present is null ? $"secret {secret} contains no PEM certificate" : "",
        };
    }

    private SitePlan PlanShared(SitePlan site, HostRoute[] users, OwnCertificates own)
    {
        if (IsFresh(site.Present))
        {
            return site;
        }

        if (own.Find(site.Host, users) is { } covering)
        {
            return Use(site, covering);
        }

        bool hasOrdered = site is { NeedsInternal: false, Present.Issuer.Length: > 0 };
        if (!hasOrdered && _imported.Find(site.Host) is { } imported)
        {
            // Once it is due, it serves only until an order succeeds.
            site = Use(site, imported);
            if (now < imported.Validity.RenewAt)
            {
                return site;
            }
        }
        else if (site is { NeedsInternal: false, Present: { Issuer: "", Source: { Length: > 0 } source } })
        {
            if (own.IsBroken(source, site.Host, users))
            {
                return site with
                {
                    Error = $"secret {source} is not a valid certificate with its key, so its former content is served",
                };
            }

            site = site with { NeedsInternal = true };
        }

        site = site with { HasForeignCover = own.Cover(site.Host) };
        return SiteValidity.WildcardOf(site.Host) is { } wildcard ? PlanBelow(wildcard, site, users) : PlanSingle(site);
    }

    private SitePlan PlanBelow(string wildcard, SitePlan site, HostRoute[] users)
    {
        // A fresh wildcard serves even if no route asks for it, so redeploying that route causes no orders.
        SharedCertificate? ordered = SharedCertificate.Of(SecretOf(wildcard), key: null);
        if (ordered is not null && IsFresh(ordered.Validity))
        {
            return Use(site, ordered);
        }

        if (_managed.GetValueOrDefault(wildcard) is not { NeedsOrder: true } parent)
        {
            return PlanSingle(site);
        }

        // A name that has had a certificate of its own is public already, and must not lose it to a failing wildcard.
        if (site is { NeedsInternal: false, Present.IsOrdered: true })
        {
            return parent.Error.Length > 0 ? PlanSingle(site) : site;
        }

        bool isUsable = ordered is { Validity.IsOrdered: true } && now < ordered.Validity.NotAfter;
        if (isUsable)
        {
            site = Use(site, ordered!);
        }

        bool hasTime = isUsable && now < ordered!.Validity.OverdueAt;
        bool insists = users.Any(user => user.Spec.CertificateDomains.Contains(wildcard));
        bool isHopeless = dnsObstacle == DnsSolvers.NotConfigured || parent.Failures >= MaxWildcardFailures;
        if (isHopeless && !hasTime && !insists)
        {
            return PlanSingle(site);
        }

        return parent.Error.Length == 0 ? site : site with { Error = $"it waits for {wildcard}: {parent.Error}" };
    }

    private SitePlan Use(SitePlan site, SharedCertificate certificate) =>
        site with
        {
            NeedsInternal = false,
            Copy = certificate.IsCopiedTo(SecretOf(site.Host)) ? null : certificate,
        };

    private SitePlan PlanSingle(SitePlan site)
    {
        bool isOrderable =
            _settings.AcmeServer.Length > 0 && site.Host != RouteSpec.AnyHost && !IPAddress.TryParse(site.Host, out _);
        if (!isOrderable || IsFresh(site.Present))
        {
            return site;
        }

        if (dnsObstacle.Length > 0 && DnsSolvers.AreNeeded(site.Host, _settings))
        {
            return site with { NeedsOrder = true, Error = $"{DnsSolvers.Challenge}: {dnsObstacle}" };
        }

        OrderFailure? last = FailureOf(site.Host);
        OrderFailure? general = FailureOf(OrderStore.AllHosts);
        OrderFailure? deciding = general?.IsServerWaiting(now) == true ? general : last;
        return site with
        {
            NeedsOrder = true,
            MayOrder = deciding?.IsWaiting(_setup, now) != true,
            Failures = last?.Setup == _setup ? last.Count : 0,
            FailedAt = DnsSolvers.AreNeeded(site.Host, _settings) ? null : last?.At,
            Addresses = last?.Addresses,
            IsServerWaiting = deciding?.IsServerWaiting(now) == true,
            Error = deciding?.Describe() ?? "",
        };
    }

    /// <summary>Ignores failures that a change of the settings has made irrelevant.</summary>
    private OrderFailure? FailureOf(string host)
    {
        if (failureOf(host) is not { } failure || failure.Server != _settings.AcmeServer)
        {
            return null;
        }

        return failure.Setup == _setup || failure.IsServerWaiting(now) ? failure : null;
    }

    /// <summary>Whether a certificate was ordered, and is neither due for renewal nor from a replaced server.</summary>
    private bool IsFresh(SiteValidity? certificate)
    {
        if (certificate is not { IsOrdered: true } || now >= renewals.RenewAt(certificate))
        {
            return false;
        }

        return _settings.AcmeServer.Length == 0 || certificate.Issuer == _settings.AcmeServer;
    }
}
