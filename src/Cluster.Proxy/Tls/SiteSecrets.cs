using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Tls;

/// <summary>
/// The certificates of all routes, and the present ACME challenges. They exist only in memory. Immutable.
/// </summary>
internal sealed class SiteSecrets
{
    public static readonly SiteSecrets Empty = new();

    /// <summary>By the names of the secrets with the chain and the key.</summary>
    private readonly Dictionary<(string Chain, string Key),
        (string Pem, SslStreamCertificateContext Context)> _certificates = [];

    public SiteChallenge[] Challenges { get; private init; } = [];

    public List<string> Problems { get; } = [];

    /// <summary>Unchanged certificates are taken over, so their clients can resume sessions.</summary>
    /// <param name="contents">The text of each secret, by its name.</param>
    public SiteSecrets Next(RouteMap map, IReadOnlyDictionary<string, string> contents, TimeProvider time)
    {
        SiteSecrets next = new() { Challenges = [.. ReadChallenges(contents, time)] };
        foreach ((string Chain, string Key) names in map.Routes.Where(static route => route.Spec.EndsTls)
            .SelectMany(static route => route.Spec.CertificateDomains.Select(NamesOf).Append(NamesOf(route))).Distinct())
        {
            if (!contents.TryGetValue(names.Chain, out string? pem)) continue;
            pem = $"{pem}\n{contents.GetValueOrDefault(names.Key)}".Replace("\uFEFF", "", StringComparison.Ordinal);
            try
            {
                next._certificates[names] = _certificates.TryGetValue(names, out var known) && known.Pem == pem
                    ? known
                    : (pem, Load(pem));
            }
            catch (Exception e) when (e is CryptographicException or ArgumentException or NotSupportedException)
            {
                next.Problems.Add($"secret {names.Chain} is not a certificate with its key, in PEM: {e.Message}");
                if (_certificates.TryGetValue(names, out var former)) next._certificates[names] = former;
            }
        }

        return next;
    }

    /// <summary>
    /// Returns the certificate of the narrowest host among the routes of a name. Null if there is none.
    /// </summary>
    public SslStreamCertificateContext? For(string name, LiveRoute[] routes) => routes.Where(static route => route.Spec.EndsTls)
        .OrderBy(static route => route.Spec.Host.StartsWith('*'))
        .ThenByDescending(static route => route.Spec.Host.Length)
        .ThenBy(static route => route.Spec.Certificate.Length == 0)
        .Select(route => WildcardFor(name, route) ?? _certificates.GetValueOrDefault(NamesOf(route)).Context)
        .FirstOrDefault(static context => context is not null);

    public SiteChallenge? ChallengeOfHost(string host) => Array.Find(Challenges, challenge => challenge.Host == host);

    public SiteChallenge? ChallengeOfToken(string token) => Array.Find(Challenges, challenge => challenge.Token == token);

    /// <summary>The secret for older proxies comes last, because it may be left from an earlier order of the same host.</summary>
    private static IEnumerable<SiteChallenge> ReadChallenges(IReadOnlyDictionary<string, string> contents, TimeProvider time)
    {
        IEnumerable<string> names = contents.Keys.Where(static name => name.StartsWith(SiteFile.ChallengePrefix, StringComparison.Ordinal));
        foreach (string name in names.Append(SiteFile.Challenge))
        {
            if (contents.GetValueOrDefault(name)?.Split(' ') is [var host, var response]) yield return new(host, response, time);
        }
    }

    /// <summary>The leader chooses the certificates of named hosts, but cannot know which names a route for any host gets.</summary>
    private SslStreamCertificateContext? WildcardFor(string name, LiveRoute route)
    {
        int dot = name.IndexOf('.', StringComparison.Ordinal);
        if (dot < 0 || route.Spec is not { Host: RouteSpec.AnyHost, Certificate: "" }) return null;
        return _certificates.GetValueOrDefault(NamesOf($"*{name[dot..].ToLowerInvariant()}")).Context;
    }

    private static (string Chain, string Key) NamesOf(string host) => (SiteFile.NameOf(host), "");

    private static (string Chain, string Key) NamesOf(LiveRoute route) =>
        route.Spec.Certificate.Length > 0
            ? (route.Spec.Certificate, route.Spec.Key)
            : NamesOf(route.Spec.Host);

    private static SslStreamCertificateContext Load(string pem)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(pem);
        return SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(pem, pem), chain, offline: true);
    }
}

/// <summary>
/// The answer to an ACME server's challenge, over HTTP (RFC 8555, 8.3) and in a certificate (RFC 8737).
/// </summary>
internal sealed class SiteChallenge(string host, string keyAuthorization, TimeProvider time)
{
    public const string Protocol = "acme-tls/1";

    private const string AcmeIdentifier = "1.3.6.1.5.5.7.1.31";

    private SslStreamCertificateContext? _certificate;

    public string Host => host;

    public string KeyAuthorization => keyAuthorization;

    public string Token { get; } = keyAuthorization.Split('.')[0];

    public SslStreamCertificateContext Certificate => _certificate ??= Create();

    private SslStreamCertificateContext Create()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=ACME challenge", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName(host);
        AsnWriter digest = new(AsnEncodingRules.DER);
        digest.WriteOctetString(SHA256.HashData(Encoding.ASCII.GetBytes(keyAuthorization)));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509Extension(AcmeIdentifier, digest.Encode(), critical: true));
        DateTimeOffset now = time.GetUtcNow();
        return SslStreamCertificateContext.Create(
            request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1)), null, offline: true);
    }
}
