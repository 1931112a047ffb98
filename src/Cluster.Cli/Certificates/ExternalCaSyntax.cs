using Cluster.Api.V1;
using Cluster.Cli.Settings;
using Cluster.Model.Specs;

namespace Cluster.Cli.Certificates;

/// <summary>Parses Swarm's <c>protocol=cfssl,url=https://…[,cacert=FILE]</c>. The certificate's PEM can stand for the file.</summary>
internal static class ExternalCaSyntax
{
    public const string Help =
        $"External CA that issues the certificates instead of the managers, as {Form}; cacert: "
            + "its root certificate (default: the cluster's)";

    private const string Form = $"protocol={ExternalAuthority.Protocol},url=https://…[,cacert=FILE]";

    public static IEnumerable<ExternalCa> Parse(IEnumerable<string> texts) => texts.Select(Parse);

    public static string Format(ExternalCa external) => $"protocol={external.Protocol},url={external.Url}"
        + (external.RootCertificateDer.IsEmpty ? "" : $",cacert={SettingText.OfCertificate(external.RootCertificateDer.Span)}");

    private static ExternalCa Parse(string text)
    {
        ExternalCa external = new();
        foreach (string part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            int equals = part.IndexOf('=', StringComparison.Ordinal);
            if (equals < 1) throw new CliException($"external-ca '{text}': '{part}' is not key=value; expected {Form}");
            string value = part[(equals + 1)..];
            switch (part[..equals].ToLowerInvariant())
            {
                case "protocol":
                    external.Protocol = value.ToLowerInvariant();
                    break;
                case "url":
                    external.Url = value;
                    break;
                case "cacert":
                    external.RootCertificateDer = value.StartsWith("-----BEGIN", StringComparison.Ordinal)
                        ? PemFile.ParseCertificate(value, "cacert")
                        : PemFile.ReadCertificate(value);
                    break;
                default:
                    throw new CliException($"external-ca '{text}': unknown key '{part[..equals]}'; expected {Form}");
            }
        }

        if (external.Protocol != ExternalAuthority.Protocol)
            throw new CliException($"external-ca '{text}': protocol={ExternalAuthority.Protocol} is required; no other protocol is supported");
        return Uri.TryCreate(external.Url, UriKind.Absolute, out Uri? url) && url.Scheme == Uri.UriSchemeHttps
            ? external
            : throw new CliException($"external-ca '{text}': url=https://… is required");
    }
}
