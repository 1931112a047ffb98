using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Specs;

namespace Cluster.DockerApi.Swarm;

/// <summary>
/// Reads the cluster's settings from Docker's format. Fields that are not given keep their current or default values.
/// </summary>
internal static class ClusterSpecReader
{
    private const string Authority = "CAConfig";

    /// <param name="json">The client's request.</param>
    /// <param name="before">The cluster's current settings, or the defaults.</param>
    public static ClusterSpec Read(JsonFields json, ClusterSpec before) => Read(json, json.Object(Authority), before);

    /// <summary>
    /// Also returns whether a root rotation is requested. Clients request one by incrementing a counter that was
    /// reported to them.
    /// </summary>
    public static (ClusterSpec Spec, bool HasNewRoot) ReadChange(JsonFields json, ClusterSpec before)
    {
        JsonFields authority = json.Object(Authority);
        foreach (string own in (string[])["SigningCACert", "SigningCAKey"])
        {
            if (authority.Text(own).Length == 0) continue;
            throw ApiException.Invalid(
                $"{authority.PathOf(own)}: the cluster generates the root CA; use 'cluster node ca --rotate' to supply your own");
        }

        return (Read(json, authority, before), authority.Number("ForceRotate") != 0);
    }

    private static ClusterSpec Read(JsonFields json, JsonFields authority, ClusterSpec before)
    {
        json.Only("Name", ClusterJson.Name);
        JsonFields raft = json.Object("Raft");
        return before with
        {
            SnapshotInterval = raft.Count("SnapshotInterval") is not 0 and var interval ? interval : before.SnapshotInterval,
            TrailingLogEntries = raft.Count("LogEntriesForSlowFollowers") is not 0 and var entries ? entries : before.TrailingLogEntries,
            TaskHistoryLimit = json.Object("Orchestration").CountOrNull("TaskHistoryRetentionLimit") ?? before.TaskHistoryLimit,
            HeartbeatPeriod = json.Object("Dispatcher").Span("HeartbeatPeriod") is { Ticks: > 0 } period ? period : before.HeartbeatPeriod,
            CertificateExpiry = authority.Span("NodeCertExpiry") is { Ticks: > 0 } expiry ? expiry : before.CertificateExpiry,
            ExternalAuthorities = authority.Has("ExternalCAs")
                ? [.. authority.Objects("ExternalCAs").Select(ReadAuthority)]
                : before.ExternalAuthorities,
            Autolock = json.Object("EncryptionConfig").FlagOrNull("AutoLockManagers") ?? before.Autolock,
        };
    }

    private static ExternalAuthority ReadAuthority(JsonFields json)
    {
        json.Only("Protocol", ExternalAuthority.Protocol);
        ImmutableArray<byte> root = [];
        if (json.Text("CACert") is { Length: > 0 } pem)
        {
            try
            {
                using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
                root = [.. certificate.RawData];
            }
            catch (CryptographicException)
            {
                throw json.Wrong("CACert", "a PEM certificate");
            }
        }

        return new ExternalAuthority(json.Text("URL"), root);
    }
}
