using System.Collections.Immutable;

namespace Cluster.Model.Routes;

/// <summary>The cluster's settings for routes, with the keys that only managers have. Never printed.</summary>
public sealed record RouteSettings
{
    public static readonly RouteSettings Default = new();

    /// <summary>The URL of an ACME directory. Empty until the owner turns ACME on, and so accepts its terms.</summary>
    public string AcmeServer { get; init; } = "";

    public string AcmeEmail { get; init; } = "";

    /// <summary>Certificates in PEM that are trusted for the ACME server, in place of the system's.</summary>
    public string AcmeRoots { get; init; } = "";

    public AcmeChallenge Challenge { get; init; }

    public AcmeOptions Acme { get; init; } = AcmeOptions.None;

    public bool ReadsTraefikLabels { get; init; }

    /// <summary>
    /// Whether labels get the extended translation, which serves sites that the basic one closes. An upgrade must not
    /// expose those, so it is set only when an administrator turns labels on. From feature level 3 on.
    /// </summary>
    public bool IsTraefikExtended { get; init; }

    /// <summary>The host name of the dashboard's route; empty if it has none. From feature level 3 on.</summary>
    public string DashboardHost { get; init; } = "";

    public ProxySettings Proxy { get; init; } = ProxySettings.Default;

    /// <summary>
    /// The cluster's root for sites, in PEM. It is not the root of the nodes: every node gets the keys of all sites,
    /// and must not be able to pass for a manager with one of them.
    /// </summary>
    public string SiteRoot { get; init; } = "";

    public string SiteRootKey { get; init; } = "";

    /// <summary>The key of the cluster's ACME account, in PEM.</summary>
    public string AccountKey { get; init; } = "";

    public override string ToString() => "***";
}

/// <summary>
/// How the cluster proves to an ACME server that a name is its own. The numbers are those of the API.
/// </summary>
public enum AcmeChallenge
{
    /// <summary>HTTP-01 and TLS-ALPN-01 take turns until one succeeds. Wildcards use DNS-01.</summary>
    Auto,
    Http,
    TlsAlpn,
    Dns,
}

/// <summary>A secret as the proxies of all nodes get it. Never printed.</summary>
/// <param name="Id">Not the secret's id, because a task of the node may use the same secret.</param>
public sealed record SiteFile(SecretId Id, string Name, ImmutableArray<byte> Content)
{
    /// <summary>
    /// The names of the cluster's own secrets begin with this. Users cannot give a name with a colon.
    /// </summary>
    public const string Prefix = "site:";

    /// <summary>
    /// The secret that exists while an ACME server checks a name: the host, a space, and the key authorization.
    /// </summary>
    public const string Challenge = "acme:challenge";

    /// <summary>
    /// The label of a site's secret that has the URL of the ACME server. Absent for the cluster's own root.
    /// </summary>
    public const string IssuerLabel = "cluster.site.issuer";

    /// <summary>The label of a site's secret that is a copy: the name of the secret whose certificate covers the host.</summary>
    public const string SourceLabel = "cluster.site.source";

    /// <summary>Begins the names of secrets like <see cref="Challenge"/>, one for each host. Older proxies ignore them.</summary>
    public const string ChallengePrefix = Prefix + "challenge:";

    public static string NameOfChallenge(string host) => ChallengePrefix + host;

    /// <summary>Returns the name of the secret with the certificate chain and the key of a host.</summary>
    public static string NameOf(string host) => Prefix + host;

    /// <summary>Returns the name under which the proxies get a config with an error or maintenance page.</summary>
    public static string NameOfPage(string config) => "page:" + config;

    public override string ToString() => $"{Name} ***";
}
