using Cluster.Metrics;

namespace Cluster.Manager.Routes;

/// <summary>Metrics of the certificates of routes.</summary>
internal static class CertificateMetrics
{
    public static void Write(MetricsText text, IReadOnlyList<SitePlan> sites)
    {
        text.Gauge(
            "cluster_route_certificate_expiry_timestamp_seconds",
            "When the certificate that is served for a host expires, as Unix time.",
            from site in sites
            where site.Present is not null
            select new Sample(
                site.Present!.NotAfter.ToUnixTimeSeconds(),
                [("host", site.Host), ("issuer", site.Issuer)]
            )
        );
        text.Gauge(
            "cluster_route_certificate_failing",
            "1 while a host's certificate cannot be ordered, or its secret has no certificate.",
            sites.Select(static site => new Sample(site.Error.Length > 0 ? 1 : 0, [("host", site.Host)]))
        );
    }
}
