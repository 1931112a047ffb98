using Cluster.Model.Parsing;
using Cluster.Model.Volumes;

namespace Cluster.Model.Validation;

/// <summary>Validates the cluster's settings.</summary>
public static class ClusterSpecValidator
{
    /// <summary>Swarm's minimum for certificates.</summary>
    public static readonly TimeSpan MinCertificateExpiry = TimeSpan.FromHours(1);

    /// <summary>
    /// The maximum size of a root's certificate or key. Every node receives several roots in one response and stores
    /// them.
    /// </summary>
    public const int MaxRootBytes = 16 << 10;

    /// <summary>The maximum of <see cref="ClusterSpec.AutoRebalance"/>.</summary>
    public const int MaxMoves = 100;

    /// <summary>Each snapshot writes the whole state.</summary>
    private const int MinSnapshotInterval = 100;

    private const int MaxExternalAuthorities = 5;
    private const int MaxUrlLength = 2048;
    private static readonly TimeSpan MaxCertificateExpiry = TimeSpan.FromDays(3650);
    private static readonly TimeSpan MinHeartbeat = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxHeartbeat = TimeSpan.FromHours(1);
    private static readonly TimeSpan MinOrphanAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxOrphanAfter = TimeSpan.FromDays(365);

    public static ClusterError? Validate(ClusterSpec spec) =>
        Between("certificate expiry", spec.CertificateExpiry, MinCertificateExpiry, MaxCertificateExpiry)
        ?? Between("dispatcher heartbeat", spec.HeartbeatPeriod, MinHeartbeat, MaxHeartbeat)
        ?? Between("time until the tasks of a lost node are orphaned", spec.OrphanAfter, MinOrphanAfter, MaxOrphanAfter)
        ?? (spec.AutoRebalance is < 0 or > MaxMoves
        ? ClusterError.Invalid($"auto-rebalance {spec.AutoRebalance} is not allowed: 0 to {MaxMoves}") : null)
        ?? Entries("snapshot interval", spec.SnapshotInterval, MinSnapshotInterval)
        ?? Entries("log entries for slow followers", spec.TrailingLogEntries, min: 1)
        ?? spec.VolumeCopies.Validate()
        ?? spec.LogRetention.Validate()
        ?? Between(
            "volume failover timeout", new LeaseTerms(spec.VolumeFailoverTimeout).FailOverAfter, LeaseTerms.MinFailoverTimeout,
            VolumeLease.FailOverAfter)
        ?? spec.ProblemLimits.Validate()
        ?? CheckExternal(spec.ExternalAuthorities)
        ?? OverlaySettingsValidator.Validate(spec.Overlays);

    /// <summary>0 means the default.</summary>
    private static ClusterError? Entries(string what, int count, int min) =>
        count == 0 || count >= min ? null : ClusterError.Invalid($"{what} {count} is not allowed: at least {min}");

    private static ClusterError? CheckExternal(ValueList<ExternalAuthority> authorities)
    {
        if (authorities.Count > MaxExternalAuthorities)
            return ClusterError.Invalid($"{authorities.Count} external CAs are too many: up to {MaxExternalAuthorities} are allowed");
        foreach (ExternalAuthority authority in authorities)
        {
            bool isFit = authority.Url.Length <= MaxUrlLength && Uri.TryCreate(authority.Url, UriKind.Absolute, out Uri? url)
                && url.Scheme == Uri.UriSchemeHttps && url.UserInfo.Length == 0;
            if (!authority.RootCertificateDer.IsDefault && authority.RootCertificateDer.Length > MaxRootBytes)
                return ClusterError.Invalid(
                    $"external CA '{authority.Url}': its root's certificate is too large: up to {MaxRootBytes} bytes are allowed");
            if (!isFit)
                return ClusterError.Invalid($"external CA '{authority.Url}': its url must be https://host[:port]/path, without a password");
        }

        return null;
    }

    private static ClusterError? Between(string what, TimeSpan value, TimeSpan shortest, TimeSpan longest) => value < shortest || value > longest
        ? ClusterError.Invalid($"{what} {GoDuration.Format(value)} is not allowed: {GoDuration.Format(shortest)} to {GoDuration.Format(longest)}")
        : null;
}
