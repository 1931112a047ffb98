using System.Security.Cryptography;

namespace Cluster.Model.Login;

/// <summary>The paths of logins, which the dashboard's server and the command line share.</summary>
public static class LoginUrls
{
    /// <summary>Responds with the managers' addresses and the CA fingerprint, as JSON.</summary>
    public const string DiscoveryPath = ".well-known/cluster";

    public const string LinkPath = "login/link";

    /// <summary>The command line's default port for redirects. Many providers need it registered.</summary>
    public const int CallbackPort = 8377;

    /// <summary>Each provider has its own path, so that none can pass its response off as that of another.</summary>
    public static string CallbackPathOf(string provider) => $"login/{provider}/callback";
}

/// <summary>Identifies a cluster's root certificate to a client that does not have it yet.</summary>
public static class CaFingerprint
{
    private const string Prefix = "sha256:";

    public static string Of(ReadOnlySpan<byte> rootDer) => Prefix + Convert.ToHexStringLower(SHA256.HashData(rootDer));

    public static bool IsValid(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal)
        && text.Length == Prefix.Length + (2 * SHA256.HashSizeInBytes)
        && text[Prefix.Length..].All(char.IsAsciiHexDigitLower);
}

/// <summary>
/// What a one-time login link carries. It is all in the URL's fragment, which browsers and link previews send to no
/// server.
/// </summary>
public sealed record LoginLinkText(string Secret, string Fingerprint, IReadOnlyList<string> Managers)
{
    /// <summary>Stands in place of the dashboard's URL in a link that only the command line can use.</summary>
    public const string NoDashboard = "cluster:";

    /// <param name="dashboardUrl">Such as <c>https://cluster.example.com</c>, or <see cref="NoDashboard"/>.</param>
    public string ToUrl(string dashboardUrl) =>
        $"{dashboardUrl}/{LoginUrls.LinkPath}#{Secret}/{Fingerprint}/{string.Join(',', Managers)}";

    public static bool LooksLikeLink(string text) => text.Contains('/' + LoginUrls.LinkPath, StringComparison.Ordinal);

    /// <summary>Returns null if the text is not a complete link.</summary>
    public static LoginLinkText? Parse(string url)
    {
        if (url.Trim().Split('#') is not [_, string fragment])
        {
            return null;
        }

        return
            fragment.Split('/') is [{ Length: > 0 } secret, string fingerprint, { Length: > 0 } managers]
            && CaFingerprint.IsValid(fingerprint)
            ? new LoginLinkText(secret, fingerprint, Uri.UnescapeDataString(managers).Split(','))
            : null;
    }

    public override string ToString() => "***";
}
