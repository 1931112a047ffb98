using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;

namespace Cluster.Cli.Routes;

/// <summary>The flags of <c>route config</c> for external account binding, and its report of the settings for ACME.</summary>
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

    /// <summary>Returns null if none of the flags is given.</summary>
    public async Task<AcmeConfig?> ReadAsync(CliContext context, ParseResult flags, CancellationToken ct)
    {
        AcmeConfig change = new();
        if (flags.GetValue(_keyId) is { } keyId)
        {
            change.EabKeyId = keyId == Off ? "" : keyId;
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
