using Cluster.Model.Routes;

namespace Cluster.Manager.Routes;

/// <summary>The certificate that a host has, and what the leader must do about it.</summary>
/// <param name="Service">A service that needs the certificate. None for the dashboard.</param>
/// <param name="Present">The certificate that is served, or null.</param>
internal sealed record SitePlan(string Host, ServiceId Service, SiteValidity? Present)
{
    /// <summary>The secret that the host's routes name with <c>cert=</c>. Empty if the cluster provides the certificate.</summary>
    public string OwnSecret { get; init; } = "";

    /// <summary>The certificate of which the host must get a copy.</summary>
    public SharedCertificate? Copy { get; init; }

    /// <summary>Whether the internal CA must issue a certificate.</summary>
    public bool NeedsInternal { get; init; }

    public bool NeedsOrder { get; init; }

    /// <summary>Whether nothing delays the order.</summary>
    public bool MayOrder { get; init; }

    /// <summary>The failed orders in a row.</summary>
    public int Failures { get; init; }

    /// <summary>When the last of them failed, if the host's DNS addresses may be the cause. Else null.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>See <see cref="Acme.OrderFailure.Addresses"/>.</summary>
    public string? Addresses { get; init; }

    /// <summary>Whether the ACME server has asked to wait.</summary>
    public bool IsServerWaiting { get; init; }

    /// <summary>Why the host lacks the certificate that it should have. Empty if nothing is wrong.</summary>
    public string Error { get; init; } = "";

    /// <summary>Whether another stack's certificate covers the host, but may not serve it.</summary>
    public bool HasForeignCover { get; init; }

    /// <summary>Whether the host has no certificate, or only one from the cluster's own root.</summary>
    public bool IsInternal => Present is null || (OwnSecret.Length == 0 && Present.IsInternal);

    /// <summary>"cluster", "secret NAME" or the URL of an ACME server. Empty without a certificate.</summary>
    public string Issuer =>
        Present switch
        {
            null => "",
            _ when OwnSecret.Length > 0 => $"secret {OwnSecret}",
            { Issuer.Length: > 0 } => Present.Issuer,
            { Source.Length: > 0 } => $"secret {Present.Source}",
            _ => "cluster",
        };

    /// <summary>The ordered wildcard whose certificate the host uses, or empty.</summary>
    public string Wildcard =>
        Present is { Issuer.Length: > 0, Source.Length: > 0 } ? Present.Source[SiteFile.Prefix.Length..] : "";
}
