using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;

namespace Cluster.Cli.Routes;

/// <summary>The flags of <c>route config</c> for external account binding, profiles and DNS providers.</summary>
/// <param name="add">Adds a flag with a name and a description to the command.</param>
internal sealed class AcmeFlags(Func<string, string, Option<string>> add)
{
    private const string Off = "off";
    private const int MaxKeyBytes = 4096;

    private readonly Option<string> _keyId = add("--acme-eab-kid", "Key ID for external account binding; or off");
    private readonly Option<string> _keyFile = add(
        "--acme-eab-key-file",
        "File with the HMAC key for external account binding, or - for standard input"
    );
    private readonly Option<string> _profile = add(
        "--acme-profile",
        "Certificate profile for new orders, such as shortlived; or off"
    );
    private readonly Option<string> _provider = add(
        "--acme-dns-provider",
        "DNS provider for DNS-01, as named by 'lego dnshelp'; or off. Needs lego on every manager"
    );
    private readonly Option<string> _secret = add(
        "--acme-dns-secret",
        "Secret with the DNS provider's credentials, as lines of NAME=VALUE"
    );
    private readonly Option<string> _resolvers = add(
        "--acme-dns-resolvers",
        "Resolvers that lego uses, as HOST[:PORT] separated by commas; or off"
    );
    private readonly Option<string> _wait = add(
        "--acme-dns-wait",
        "Wait this long for a DNS record, up to 5m, instead of querying the authoritative name servers; 0s queries them"
    );

    /// <summary>Returns null if none of the flags is given.</summary>
    public async Task<AcmeConfig?> ReadAsync(CliContext context, ParseResult flags, CancellationToken ct)
    {
        string? Read(Option<string> flag) => flags.GetValue(flag) == Off ? "" : flags.GetValue(flag);

        // The other DNS settings go with their provider.
        AcmeConfig change = Read(_provider) is ""
            ? new()
            {
                DnsSecret = "",
                DnsResolvers = "",
                DnsWaitTicks = 0,
            }
            : new();
        if (Read(_provider) is { } provider)
        {
            change.DnsProvider = provider;
        }

        if (flags.GetValue(_secret) is { } secret)
        {
            change.DnsSecret = secret;
        }

        if (Read(_resolvers) is { } resolvers)
        {
            change.DnsResolvers = string.Join(',', resolvers.Split(',', StringSplitOptions.TrimEntries));
        }

        if (flags.GetValue(_wait) is { } wait)
        {
            var parsed = GoDuration.Parse(wait);
            change.DnsWaitTicks = parsed.Error is { } error
                ? throw new CliException($"{_wait.Name}: {error.Message}")
                : parsed.Value.Ticks;
        }

        if (Read(_profile) is { } profile)
        {
            change.Profile = profile;
        }

        if (Read(_keyId) is { } keyId)
        {
            change.EabKeyId = keyId;
        }

        if (flags.GetValue(_keyFile) is { } path)
        {
            // Some CAs show the key in plain base64.
            string key = await InputFile.ReadTextAsync(context, path, MaxKeyBytes, ct);
            change.EabKey = key.Trim().TrimEnd('=').Replace('+', '-').Replace('/', '_');
        }

        return change.CalculateSize() > 0 ? change : null;
    }

    /// <summary>Fails if an older manager has dropped the settings.</summary>
    public static void Confirm(AcmeConfig? change, AcmeConfig? stored)
    {
        if (stored is null && AcmeOptions.None.With(change) != AcmeOptions.None)
        {
            throw new CliException(
                Model
                    .FeatureLevels.TooLow("ACME cannot use a DNS provider, a profile or external account binding")
                    .Message
            );
        }
    }

    public static IEnumerable<string> Describe(AcmeConfig? config)
    {
        AcmeOptions options = AcmeOptions.None.With(config);
        (string Name, string Value)[] rows =
        [
            ("ACME EAB key ID:", options.EabKeyId),
            ("ACME profile:", options.Profile),
            ("DNS provider:", options.DnsProvider),
            ("DNS secret:", options.DnsSecret),
            ("DNS resolvers:", options.DnsResolvers),
            ("DNS wait:", options.DnsWait > TimeSpan.Zero ? GoDuration.Format(options.DnsWait) : ""),
        ];
        return rows.Where(static row => row.Value.Length > 0).Select(static row => $"{row.Name, -17}{row.Value}");
    }
}
