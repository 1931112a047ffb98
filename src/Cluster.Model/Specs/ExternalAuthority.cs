using System.Collections.Immutable;

namespace Cluster.Model.Specs;

/// <summary>An external CA from which the managers request certificates.</summary>
/// <param name="Url">An HTTPS URL, such as <c>https://host/api/v1/cfssl/sign</c>.</param>
/// <param name="RootCertificateDer">The root that the CA signs for. Empty means the cluster's root, whichever it
/// is.</param>
public sealed record ExternalAuthority(string Url, ImmutableArray<byte> RootCertificateDer)
{
    /// <summary>The only supported protocol.</summary>
    public const string Protocol = "cfssl";

    public bool SignsFor(ImmutableArray<byte> rootCertificateDer) =>
        RootCertificateDer.IsDefaultOrEmpty || RootCertificateDer.AsSpan().SequenceEqual(rootCertificateDer.AsSpan());

    public bool Equals(ExternalAuthority? other) =>
        other is not null && Url == other.Url && RootCertificateDer.AsSpan().SequenceEqual(other.RootCertificateDer.AsSpan());

    public override int GetHashCode() => Url.GetHashCode(StringComparison.Ordinal);
}
