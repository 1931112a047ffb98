using System.Buffers.Text;
using Cluster.Model.Validation;

namespace Cluster.Model.Routes;

/// <summary>The ACME settings that need feature level 3. Never printed.</summary>
public sealed record AcmeOptions
{
    public static readonly AcmeOptions None = new();

    private const int MaxTextLength = 1024;
    private const int MaxResolvers = 8;

    private static readonly TimeSpan MaxDnsWait = TimeSpan.FromMinutes(5);

    /// <summary>The key identifier of the external account binding (RFC 8555, 7.3.4). Empty for none.</summary>
    public string EabKeyId { get; init; } = "";

    /// <summary>The MAC key of the binding, in base64url.</summary>
    public string EabKey { get; init; } = "";

    /// <summary>The certificate profile. Empty for the server's default.</summary>
    public string Profile { get; init; } = "";

    /// <summary>lego's name of a DNS provider. Empty for none.</summary>
    public string DnsProvider { get; init; } = "";

    /// <summary>The name of the secret with the provider's variables.</summary>
    public string DnsSecret { get; init; } = "";

    /// <summary>HOST or HOST:PORT, separated by commas. Empty for the leader's own resolvers.</summary>
    public string DnsResolvers { get; init; } = "";

    /// <summary>A fixed wait that replaces the check of the authoritative name servers. Zero keeps the check.</summary>
    public TimeSpan DnsWait { get; init; }

    public string[] ListResolvers() => DnsResolvers.Length == 0 ? [] : DnsResolvers.Split(',');

    /// <summary>Returns what is wrong, or null.</summary>
    public string? FindProblem()
    {
        string[] texts = [EabKeyId, EabKey, Profile, DnsProvider, DnsSecret, DnsResolvers];
        if (texts.Any(static text => text.Length > MaxTextLength || TextRules.HasControlCharacter(text)))
        {
            return $"the ACME profile, binding and DNS settings must each be one line of at most {MaxTextLength} characters";
        }

        if ((EabKeyId.Length == 0) != (EabKey.Length == 0))
        {
            return "external account binding needs both --acme-eab-kid and --acme-eab-key-file";
        }

        if (!Base64Url.IsValid(EabKey))
        {
            return "--acme-eab-key-file: the file must contain only the HMAC key, in base64url as the CA shows it";
        }

        if (DnsProvider.Length > 0)
        {
            return FindDnsProblem();
        }

        bool hasDnsSettings = DnsSecret.Length > 0 || DnsResolvers.Length > 0 || DnsWait != TimeSpan.Zero;
        return hasDnsSettings
            ? "--acme-dns-secret, --acme-dns-resolvers and --acme-dns-wait need --acme-dns-provider"
            : null;
    }

    public override string ToString() => "***";

    private string? FindDnsProblem()
    {
        if (!TextRules.IsDnsLabel(DnsProvider) || DnsProvider.Any(char.IsAsciiLetterUpper))
        {
            return $"--acme-dns-provider: '{DnsProvider}' is not a name from 'lego dnshelp', such as route53";
        }

        if (DnsProvider is "exec" or "manual")
        {
            return $"--acme-dns-provider: {DnsProvider} is not allowed; to run your own program, use 'clusterd --acme-dns-hook'";
        }

        if (!TextRules.IsObjectName(DnsSecret))
        {
            return "--acme-dns-provider needs --acme-dns-secret, the name of a secret with lines of NAME=VALUE";
        }

        string[] resolvers = ListResolvers();
        if (resolvers.Length > MaxResolvers || !resolvers.All(IsResolver))
        {
            return $"--acme-dns-resolvers: '{DnsResolvers}' is not a list of up to {MaxResolvers} of HOST[:PORT], "
                + "such as 10.0.0.2,[fd00::2]:53";
        }

        return DnsWait < TimeSpan.Zero || DnsWait > MaxDnsWait ? "--acme-dns-wait must be from 0s to 5m" : null;
    }

    private static bool IsResolver(string text) =>
        Uri.TryCreate($"dns://{text}", UriKind.Absolute, out Uri? url)
        && url.Host.Length > 0
        && url.Authority.Equals(text, StringComparison.OrdinalIgnoreCase)
        && !text.EndsWith(']');
}
