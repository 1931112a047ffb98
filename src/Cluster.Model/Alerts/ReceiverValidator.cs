using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Validation;

namespace Cluster.Model.Alerts;

/// <summary>Checks the spec of a receiver. No error repeats the URL or a credential.</summary>
public static class ReceiverValidator
{
    public const int MaxSecret = 4096;
    public const int MaxCaCertificates = 64 * 1024;
    public const int MaxTemplate = 16 * 1024;

    private const int MaxListItems = 50;
    private const int MaxMailAddress = 254;
    private const int MaxClusterName = 64;
    private const int MaxTopic = 64;

    private static readonly TimeSpan MaxWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromHours(24);

    /// <summary>An error begins with its field and a colon. Fields have the names of the flags of <c>alert add</c>.</summary>
    public static ClusterError? Validate(ReceiverSpec spec)
    {
        if (!TextRules.IsObjectName(spec.Name))
        {
            return Invalid("name", $"{Quoted(spec.Name)} is not valid: use {TextRules.ObjectNameForm}");
        }

        return CheckUrl(spec)
            ?? CheckCredentials(spec)
            ?? CheckCertificates(spec)
            ?? CheckTemplate(spec)
            ?? (spec.Type == ReceiverType.Smtp ? CheckMail(spec) : CheckNoMail(spec))
            ?? (spec.Type == ReceiverType.Heartbeat ? CheckHeartbeat(spec) : CheckAlertSettings(spec));
    }

    internal static string Quoted(string text) => $"'{TextRules.Truncate(text, 80)}'";

    private static ClusterError? CheckUrl(ReceiverSpec spec)
    {
        bool isMail = spec.Type == ReceiverType.Smtp;
        string form = isMail ? "smtp://HOST[:PORT] or smtps://HOST[:PORT]" : "https://HOST/PATH or http://HOST/PATH";
        if (spec.Url.Length > MaxSecret || !IsVisibleAscii(spec.Url))
        {
            return Invalid(
                "url",
                $"must have at most {MaxSecret} ASCII characters, and no spaces: percent-encode others"
            );
        }

        string[] schemes = isMail ? ["smtp", "smtps"] : ["https", "http"];
        bool isUrl = Uri.TryCreate(spec.Url, UriKind.Absolute, out Uri? url) && schemes.Contains(url.Scheme);
        if (!isUrl || url is not { Host.Length: > 0, Port: not 0 })
        {
            return Invalid("url", $"must have the form {form}");
        }

        if (url.UserInfo.Length > 0)
        {
            return Invalid("url", "must not contain a login: give the user name and the password separately");
        }

        if (url.Fragment.Length > 0)
        {
            return Invalid("url", "must not contain '#', because what follows it is never sent: write it as %23");
        }

        if (isMail && url.PathAndQuery is not ("" or "/"))
        {
            return Invalid("url", $"must have the form {form}, without a path");
        }

        return spec.Type == ReceiverType.Ntfy && !IsTopic(url.Segments[^1])
            ? Invalid(
                "url",
                $"must end with the topic (1 to {MaxTopic} letters, digits, '-' and '_'): https://HOST/TOPIC"
            )
            : null;
    }

    private static ClusterError? CheckCredentials(ReceiverSpec spec)
    {
        if (spec.Token.Length > 0 && spec.Type == ReceiverType.Smtp)
        {
            return Invalid("token", "does not apply to smtp: give a user name and a password");
        }

        if (spec.Token.Length > 0 && spec.Username.Length > 0)
        {
            return Invalid("token", "cannot be combined with a user name");
        }

        if (spec.Token.Length > MaxSecret || !IsVisibleAscii(spec.Token))
        {
            return Invalid("token", $"must be one word of at most {MaxSecret} ASCII characters, without 'Bearer'");
        }

        if (spec.Username.Length > 0 != spec.Password.Length > 0)
        {
            return Invalid(
                spec.Username.Length == 0 ? "username" : "password",
                "is missing: a login needs a user name and a password"
            );
        }

        if (!IsLine(spec.Username, MaxSecret) || !IsLine(spec.Password, MaxSecret))
        {
            string field = IsLine(spec.Username, MaxSecret) ? "password" : "username";
            return Invalid(field, $"must be one line of at most {MaxSecret} characters");
        }

        return spec.Type != ReceiverType.Smtp && spec.Username.Contains(':', StringComparison.Ordinal)
            ? Invalid("username", "cannot contain ':' in HTTP basic authentication")
            : null;
    }

    private static ClusterError? CheckCertificates(ReceiverSpec spec)
    {
        if (spec.CaCertificates.Length == 0)
        {
            return null;
        }

        if (spec.HasNoTls || new Uri(spec.Url).Scheme == Uri.UriSchemeHttp)
        {
            return Invalid("ca-cert", "has no effect without TLS");
        }

        if (spec.CaCertificates.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            return Invalid("ca-cert", "contains a private key: give only the certificate");
        }

        return spec.CaCertificates.Length <= MaxCaCertificates && HasCertificate(spec.CaCertificates)
            ? null
            : Invalid(
                "ca-cert",
                $"must have PEM certificates (-----BEGIN CERTIFICATE-----), at most {MaxCaCertificates} characters"
            );
    }

    /// <summary>The leader also renders it, before it stores the receiver.</summary>
    private static ClusterError? CheckTemplate(ReceiverSpec spec)
    {
        if (spec.Type != ReceiverType.Webhook)
        {
            return CheckUnused(spec, ("template", spec.Template.Length > 0));
        }

        return spec.Template.Length > MaxTemplate
            ? Invalid("template", $"must have at most {MaxTemplate} characters")
            : null;
    }

    private static ClusterError? CheckMail(ReceiverSpec spec)
    {
        const string Form = "a plain ASCII address, such as ops@example.org";
        if (spec.HasNoTls && new Uri(spec.Url).Scheme == "smtps")
        {
            return Invalid("no-tls", "contradicts smtps://: use smtp://");
        }

        if (!IsMailAddress(spec.MailFrom))
        {
            return Invalid(
                "from",
                spec.MailFrom.Length == 0 ? $"is missing: give {Form}" : $"{Quoted(spec.MailFrom)} is not {Form}"
            );
        }

        if (spec.MailTo.Count is 0 or > MaxListItems)
        {
            return Invalid("to", $"give 1 to {MaxListItems} recipients, each {Form}");
        }

        return spec.MailTo.FirstOrDefault(static address => !IsMailAddress(address)) is { } wrong
            ? Invalid("to", $"{Quoted(wrong)} is not {Form}")
            : null;
    }

    private static ClusterError? CheckNoMail(ReceiverSpec spec) =>
        CheckUnused(spec, ("from", spec.MailFrom.Length > 0), ("to", !spec.MailTo.IsEmpty), ("no-tls", spec.HasNoTls));

    private static ClusterError? CheckHeartbeat(ReceiverSpec spec)
    {
        if (spec.Interval < MinInterval || spec.Interval > MaxInterval)
        {
            return Invalid("interval", "must be between 1s and 24h");
        }

        return CheckUnused(
            spec,
            ("delay", spec.Wait != TimeSpan.Zero),
            ("severity", spec.IsCriticalOnly),
            ("stack", !spec.Stacks.IsEmpty),
            ("cluster-name", spec.ClusterName.Length > 0)
        );
    }

    private static ClusterError? CheckAlertSettings(ReceiverSpec spec)
    {
        if (spec.Wait < TimeSpan.Zero || spec.Wait > MaxWait)
        {
            return Invalid("delay", "must be between 0s and 1h");
        }

        if (spec.Stacks.Count > MaxListItems)
        {
            return Invalid("stack", $"give at most {MaxListItems} stacks");
        }

        if (spec.Stacks.FirstOrDefault(static stack => !TextRules.IsObjectName(stack)) is { } wrong)
        {
            return Invalid("stack", $"{Quoted(wrong)} is not the name of a stack; patterns are not supported");
        }

        return IsLine(spec.ClusterName, MaxClusterName)
            ? CheckUnused(spec, ("interval", spec.Interval != TimeSpan.Zero))
            : Invalid("cluster-name", $"must be one line of at most {MaxClusterName} characters");
    }

    private static ClusterError? CheckUnused(ReceiverSpec spec, params (string Name, bool IsSet)[] fields) =>
        Array.Find(fields, static one => one.IsSet).Name is { } unused
            ? Invalid(unused, $"does not apply to a receiver of type {spec.TypeName}")
            : null;

    private static bool HasCertificate(string pem)
    {
        try
        {
            X509Certificate2Collection certificates = [];
            certificates.ImportFromPem(pem);
            return certificates.Count > 0;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    /// <summary>The dot-atom form of RFC 5322, which needs no quoting in a header or an SMTP command.</summary>
    private static bool IsMailAddress(string text) =>
        text.Length <= MaxMailAddress
        && text.Split('@') is [var local, var domain]
        && local.Split('.').All(IsAtom)
        && TextRules.IsHostname(domain);

    private static bool IsAtom(string text) =>
        text.Length > 0
        && text.All(static c =>
            char.IsAsciiLetterOrDigit(c) || "!#$%&'*+-/=?^_`{|}~".Contains(c, StringComparison.Ordinal)
        );

    private static bool IsTopic(string text) =>
        text.Length is > 0 and <= MaxTopic && text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    private static bool IsLine(string text, int maxLength) =>
        text.Length <= maxLength && !TextRules.HasControlCharacter(text);

    private static bool IsVisibleAscii(string text) => !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    private static ClusterError Invalid(string field, string problem) => ClusterError.Invalid($"{field}: {problem}");
}
