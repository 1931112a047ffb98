using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Model.Objects;
using Cluster.Model.Routes;

namespace Cluster.Manager.Routes;

/// <summary>When and for which names the first certificate in a secret is valid.</summary>
/// <param name="Issuer">The URL of the ACME server; empty for any other certificate.</param>
internal sealed record SiteValidity(string Issuer, DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    private static readonly ConditionalWeakTable<SecretRecord, SiteValidity?> Known = [];

    /// <summary>Let's Encrypt advises renewing shorter certificates at half of their life.</summary>
    private static readonly TimeSpan ShortLife = TimeSpan.FromDays(10);

    /// <summary>The DNS names, in lower case.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The name of the secret of which this one is a copy, or empty.</summary>
    public string Source { get; init; } = "";

    /// <summary>The identifier of RFC 9773, 4.1. Empty if the certificate does not name its issuer's key.</summary>
    public string RenewalId { get; init; } = "";

    /// <summary>Leaves a failing order time for many more attempts.</summary>
    public DateTimeOffset RenewAt => NotAfter - (Life / (Life < ShortLife ? 2 : 3));

    /// <summary>From then on nothing may delay the renewal.</summary>
    public DateTimeOffset OverdueAt => NotAfter - (Life / 10);

    public bool IsInternal => Issuer.Length == 0 && Source.Length == 0;

    /// <summary>Whether it was ordered for the host of its secret.</summary>
    public bool IsOrdered => Issuer.Length > 0 && Source.Length == 0;

    private TimeSpan Life => NotAfter - NotBefore;

    /// <summary>Returns null if there is no secret, or no certificate in it.</summary>
    public static SiteValidity? Of(SecretRecord? secret) => secret is null ? null : Known.GetValue(secret, Read);

    public static SiteValidity Of(X509Certificate2 certificate, string issuer)
    {
        ReadOnlyMemory<byte>? authority = certificate
            .Extensions.OfType<X509AuthorityKeyIdentifierExtension>()
            .FirstOrDefault()
            ?.KeyIdentifier;
        IEnumerable<string> names = certificate
            .Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(static one => one.EnumerateDnsNames());
        string serial = Base64Url.EncodeToString(certificate.SerialNumberBytes.Span);
        return new(issuer, certificate.NotBefore, certificate.NotAfter)
        {
            Names = [.. names.Select(static name => name.ToLowerInvariant())],
            RenewalId = authority is { } key ? $"{Base64Url.EncodeToString(key.Span)}.{serial}" : "",
        };
    }

    /// <summary>Returns the wildcard that matches a host, or null. A wildcard stands for exactly one label.</summary>
    public static string? WildcardOf(string host)
    {
        int dot = host.IndexOf('.', StringComparison.Ordinal);
        bool isWildcard = host.StartsWith("*.", StringComparison.Ordinal);
        return dot < 0 || isWildcard || System.Net.IPAddress.TryParse(host, out _) ? null : $"*{host[dot..]}";
    }

    public bool Covers(string host) => Names.Contains(host) || Names.Contains(WildcardOf(host));

    public bool IsOrderedFrom(string server) => IsOrdered && Issuer == server;

    /// <summary>
    /// Whether the internal CA must issue one in its place. Other certificates were dated elsewhere, so if one has not
    /// begun, this machine's clock is at fault.
    /// </summary>
    public bool NeedsReplacement(DateTimeOffset now) =>
        IsInternal ? now < NotBefore || now >= RenewAt : now >= NotAfter;

    private static SiteValidity? Read(SecretRecord secret)
    {
        try
        {
            using X509Certificate2 first = X509Certificate2.CreateFromPem(
                Encoding.UTF8.GetString(secret.Content.AsSpan()).TrimStart('\uFEFF')
            );

            // The labels of users' secrets prove nothing.
            return secret.Name.StartsWith(SiteFile.Prefix, StringComparison.Ordinal)
                ? Of(first, secret.Labels.Get(SiteFile.IssuerLabel) ?? "") with
                {
                    Source = secret.Labels.Get(SiteFile.SourceLabel) ?? "",
                }
                : Of(first, "");
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
