using System.Collections.Immutable;
using System.Formats.Asn1;
using System.Globalization;
using Cluster.Control.Api;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds certificates of nodes and of routes that should have been renewed.</summary>
internal static class CertificateRules
{
    /// <summary>Parts of a certificate's validity that are left. Nodes renew with 50% to 20% left.</summary>
    private const double OverdueShare = 0.15;
    private const double CriticalShare = 0.05;

    /// <summary>Users are reminded of their own certificates no earlier than this.</summary>
    private static readonly TimeSpan LongestNotice = TimeSpan.FromDays(14);

    public static IEnumerable<Symptom?> Find(Situation situation, IEnumerable<ProblemRecord> known)
    {
        foreach (NodeRecord node in situation.View.Nodes.Where(static node => !node.Status.HasLeft))
        {
            yield return FindOfNode(situation, node);
        }

        IEnumerable<Symptom?> ofSites = situation.Signals.Sites is { } sites
            ? sites.Select(site => FindOfSite(situation, site))
            : known.Where(static problem => problem.Subject.Kind == ProblemSubject.Route).Select(Symptom.Keep);
        foreach (Symptom? symptom in ofSites)
        {
            yield return symptom;
        }
    }

    private static Symptom? FindOfNode(Situation situation, NodeRecord node)
    {
        if (ReadValidity(node.Certificate.CertificateDer) is not { } validity)
        {
            return null;
        }

        double left = validity.ShareLeftAt(situation.WallClock);
        if (left >= OverdueShare)
        {
            return null;
        }

        return Symptom
            .Of(ProblemKinds.CertificateNotRenewed, node)
            .Critical(left < CriticalShare)
            .Says(
                $"the certificate of node {node.Name} was not renewed",
                $"it {DescribeEnd(validity, situation)}; 'journalctl -u clusterd' on the node shows why renewals fail",
                $"cluster doctor {node.Name}"
            ) with
        {
            Causes = [Situation.IdOf(ProblemKinds.NodeDown, node.Id)],
        };
    }

    private static Symptom? FindOfSite(Situation situation, SiteSignal site)
    {
        ServiceRecord? service = situation.View.GetService(site.Service);
        if (!site.Service.IsNone && service is not { Removing: false })
        {
            return null;
        }

        if (site is { NeedsOrder: true, OrderError: "" })
        {
            // This leader's first order has not ended yet.
            return Symptom.Keep(situation.Known(ProblemKinds.CertificateNotRenewed, site.Host));
        }

        Validity? validity = site.NotAfter.IsNone ? null : new(site.NotBefore, site.NotAfter);
        double left = validity?.ShareLeftAt(situation.WallClock) ?? 0;
        bool isOwnExpiring =
            site.Secret.Length > 0
            && validity is not null
            && left < OverdueShare
            && site.NotAfter - situation.WallClock < LongestNotice;
        if (!site.NeedsOrder && !isOwnExpiring)
        {
            return null;
        }

        string reason = site.NeedsOrder
            ? $"the order from the ACME server has failed: {site.OrderError}"
            : AdviceOnSecret(site.Secret);
        ProblemSubject subject = new(ProblemSubject.Route, site.Host, site.Host);
        return Symptom
            .Of(ProblemKinds.CertificateNotRenewed, subject, StackMembers.StackOf(service))
            .Critical(left < CriticalShare)
            .Says(
                validity is null
                    ? $"{site.Host} gets no certificate"
                    : $"the certificate of {site.Host} was not renewed",
                validity is null ? reason : $"it {DescribeEnd(validity, situation)}; {reason}",
                $"cluster route inspect {service?.Spec.Name ?? site.Host}"
            );
    }

    private static string AdviceOnSecret(string secret) =>
        secret.EndsWith(Traefik.AcmeFile.SecretSuffix, StringComparison.Ordinal)
            ? "it is from Traefik, and is renewed only after 'cluster route config --acme letsencrypt'"
            : $"'cluster secret update {secret} FILE' replaces it";

    private static string DescribeEnd(Validity validity, Situation situation)
    {
        string verb = validity.NotAfter > situation.WallClock ? "expires" : "expired";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{verb} at {validity.NotAfter.ToUtc():yyyy-MM-dd HH:mm} UTC"
        );
    }

    /// <summary>
    /// Reads only the dates (RFC 5280, 4.1), which is a hundred times faster than loading the certificate. Returns null
    /// if the bytes are no certificate.
    /// </summary>
    private static Validity? ReadValidity(ImmutableArray<byte> der)
    {
        if (der.IsDefaultOrEmpty)
        {
            return null;
        }

        try
        {
            AsnReader fields = new AsnReader(der.AsMemory(), AsnEncodingRules.DER).ReadSequence().ReadSequence();
            bool hasVersion = fields.PeekTag().TagClass == TagClass.ContextSpecific;

            // The serial number, the signature algorithm and the issuer come first too.
            for (int skipped = 0; skipped < (hasVersion ? 4 : 3); skipped++)
            {
                fields.ReadEncodedValue();
            }

            AsnReader dates = fields.ReadSequence();
            return new(ReadTime(dates), ReadTime(dates));
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    private static ClusterTime ReadTime(AsnReader reader) =>
        ClusterTime.FromUtc(reader.PeekTag() == Asn1Tag.UtcTime ? reader.ReadUtcTime() : reader.ReadGeneralizedTime());

    private sealed record Validity(ClusterTime NotBefore, ClusterTime NotAfter)
    {
        public double ShareLeftAt(ClusterTime now) =>
            NotAfter > NotBefore ? (NotAfter - now) / (NotAfter - NotBefore) : 0;
    }
}
