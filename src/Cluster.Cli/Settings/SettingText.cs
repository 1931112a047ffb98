using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Cluster.Cli.Settings;

/// <summary>Writes the values of settings as a person would, and so that they are read back exactly.</summary>
internal static class SettingText
{
    private const string CertificateLabel = "CERTIFICATE";
    private const int ShownDigestDigits = 12;

    public static string Of(bool isOn) => isOn ? "true" : "false";

    public static string Of(long number) => number.ToString(CultureInfo.InvariantCulture);

    public static string Of(TimeSpan duration) =>
        GoDuration
            .Format(duration)
            .Replace("h0m0s", "h", StringComparison.Ordinal)
            .Replace("m0s", "m", StringComparison.Ordinal);

    public static string OfSize(long bytes)
    {
        string unit = "";
        foreach (string larger in (string[])["k", "m", "g", "t"])
        {
            if (bytes == 0 || bytes % 1024 != 0)
            {
                break;
            }

            bytes /= 1024;
            unit = larger;
        }

        return Of(bytes) + unit;
    }

    public static string OfCertificate(ReadOnlySpan<byte> der) => PemEncoding.WriteString(CertificateLabel, der) + "\n";

    /// <summary>Leaves out all but the certificates, because a stored PEM file may also contain a key.</summary>
    public static string OfCertificates(string pem)
    {
        StringBuilder certificates = new();
        while (PemEncoding.TryFind(pem, out PemFields block))
        {
            if (pem[block.Label] == CertificateLabel)
            {
                certificates.Append(OfCertificate(Convert.FromBase64String(pem[block.Base64Data])));
            }

            pem = pem[block.Location.End..];
        }

        return certificates.ToString();
    }

    /// <summary>Returns the text if it is empty, or has certificates and no key.</summary>
    public static string CheckCertificates(string pem)
    {
        bool isFit =
            pem.Length == 0
            || (OfCertificates(pem).Length > 0 && !pem.Contains("PRIVATE KEY", StringComparison.Ordinal));
        return isFit ? pem : throw new CliException("the value must be the text of PEM certificates, without a key");
    }

    /// <summary>Returns a value for one line, in which a digest stands for certificates.</summary>
    public static string Show(JsonNode value)
    {
        if (value is JsonArray list)
        {
            return $"[{string.Join(", ", list.Select(static item => Show(item!)))}]";
        }

        string text = value.ToString();
        int start = text.IndexOf("-----BEGIN", StringComparison.Ordinal);
        if (start < 0)
        {
            return text.Length == 0 ? "\"\"" : text;
        }

        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text[start..])));
        return $"{text[..start]}(PEM {digest[..ShownDigestDigits]})";
    }
}
