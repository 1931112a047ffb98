using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Model.Time;
using Google.Protobuf;
using ClusterSpec = Cluster.Model.Specs.ClusterSpec;
using ExternalAuthority = Cluster.Model.Specs.ExternalAuthority;

namespace Cluster.DockerApi.Swarm;

/// <summary>Formats the cluster for Docker's <c>/swarm</c> and <c>/info</c>.</summary>
internal static class ClusterJson
{
    /// <summary>Clusters have no name. Docker uses this one for all of them.</summary>
    public const string Name = "default";

    public static JsonObject Of(ClusterInfo cluster)
    {
        ClusterSpec spec = cluster.Spec.ToModel();
        return new JsonObject
        {
            ["ID"] = cluster.Id,
            ["Version"] = new JsonObject { ["Index"] = cluster.Meta.Version },
            ["CreatedAt"] = JsonText.Of(new ClusterTime(cluster.Meta.CreatedAtTicks)),
            ["UpdatedAt"] = JsonText.Of(new ClusterTime(cluster.Meta.UpdatedAtTicks)),
            ["Spec"] = Of(spec),
            ["TLSInfo"] = TrustOf(cluster, isOfNext: !cluster.NextRootCertificateDer.IsEmpty),
            ["RootRotationInProgress"] = !cluster.NextRootCertificateDer.IsEmpty,
            ["DefaultAddrPool"] = JsonText.Of(spec.Overlays.AddressPools.Select(pool => pool.ToString())),
            ["SubnetSize"] = spec.Overlays.SubnetPrefixLength,
            ["DataPathPort"] = spec.Overlays.DataPathPort,
        };
    }

    private static JsonObject Of(ClusterSpec spec) => new()
    {
        ["Name"] = Name,
        ["Labels"] = new JsonObject(),
        ["Orchestration"] = new JsonObject { ["TaskHistoryRetentionLimit"] = spec.TaskHistoryLimit },
        ["Raft"] = RaftOf(spec),
        ["Dispatcher"] = new JsonObject { ["HeartbeatPeriod"] = JsonText.Of(spec.HeartbeatPeriod) },
        ["CAConfig"] = new JsonObject
        {
            ["NodeCertExpiry"] = JsonText.Of(spec.CertificateExpiry),
            ["ExternalCAs"] = new JsonArray([.. spec.ExternalAuthorities.Select(authority => (JsonNode)new JsonObject
            {
                ["Protocol"] = ExternalAuthority.Protocol,
                ["URL"] = authority.Url,
                ["CACert"] = authority.RootCertificateDer.IsDefaultOrEmpty ? "" : Pem([.. authority.RootCertificateDer]),
            })]),
        },
        ["TaskDefaults"] = new JsonObject(),
        ["EncryptionConfig"] = new JsonObject { ["AutoLockManagers"] = spec.Autolock },
    };

    private static JsonObject RaftOf(ClusterSpec spec)
    {
        JsonObject json = [];
        if (spec.SnapshotInterval > 0) json["SnapshotInterval"] = spec.SnapshotInterval;
        if (spec.TrailingLogEntries > 0) json["LogEntriesForSlowFollowers"] = spec.TrailingLogEntries;
        return json;
    }

    /// <summary>Clients compare a node's trust info with the cluster's to follow a root rotation.</summary>
    public static JsonObject TrustOf(ClusterInfo cluster, Node node)
    {
        ReadOnlySpan<byte> next = cluster.NextRootCertificateDer.Span;
        return TrustOf(cluster, !next.IsEmpty && node.Certificate is { } own && own.IssuerDigest.Span.SequenceEqual(SHA256.HashData(next)));
    }

    private static JsonObject TrustOf(ClusterInfo cluster, bool isOfNext)
    {
        if (cluster.RootCertificateDer.IsEmpty) return [];
        using X509Certificate2 issuer =
            X509CertificateLoader.LoadCertificate((isOfNext ? cluster.NextRootCertificateDer : cluster.RootCertificateDer).Span);
        return new JsonObject
        {
            ["TrustRoot"] = Pem(cluster.RootCertificateDer.ToByteArray()),
            ["CertIssuerSubject"] = Convert.ToBase64String(issuer.SubjectName.RawData),
            ["CertIssuerPublicKey"] = Convert.ToBase64String(issuer.PublicKey.ExportSubjectPublicKeyInfo()),
        };
    }

    private static string Pem(byte[] der)
    {
        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(der);
        return certificate.ExportCertificatePem() + "\n";
    }
}
