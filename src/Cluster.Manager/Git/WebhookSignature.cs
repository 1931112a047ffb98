using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Cluster.Manager.Git;

/// <summary>Verifies that a webhook comes from someone who knows the secret. The body is hashed, and never parsed.</summary>
internal static class WebhookSignature
{
    /// <summary>GitHub, Bitbucket, Gitea and Forgejo send the body's HMAC-SHA256 in hexadecimal in one of these.</summary>
    private static readonly string[] SignatureHeaders =
    [
        "X-Hub-Signature-256",
        "X-Gitea-Signature",
        "X-Forgejo-Signature",
        "X-Hub-Signature",
    ];

    /// <summary>GitLab sends the secret itself.</summary>
    private const string TokenHeader = "X-Gitlab-Token";

    private const string SignaturePrefix = "sha256=";

    /// <param name="secret">White space around it is ignored, since files usually end with a line break.</param>
    public static async Task<bool> IsValidAsync(
        string secret,
        IHeaderDictionary headers,
        Stream body,
        CancellationToken ct
    )
    {
        byte[] key = Encoding.UTF8.GetBytes(secret.Trim());
        if (key.Length == 0)
        {
            return false;
        }

        string? signature = SignatureHeaders
            .Select(name => headers[name].ToString())
            .FirstOrDefault(static value => value.Length > 0);
        if (signature is null)
        {
            return AreEqual(key, headers[TokenHeader].ToString());
        }

        string expected = Convert.ToHexStringLower(await HMACSHA256.HashDataAsync(key, body, ct));
        bool hasPrefix = signature.StartsWith(SignaturePrefix, StringComparison.Ordinal);
        return AreEqual(Encoding.ASCII.GetBytes(expected), hasPrefix ? signature[SignaturePrefix.Length..] : signature);
    }

    /// <summary>Compares hashes, so that the time reveals neither the content nor the length.</summary>
    private static bool AreEqual(byte[] expected, string given) =>
        CryptographicOperations.FixedTimeEquals(
            SHA256.HashData(expected),
            SHA256.HashData(Encoding.UTF8.GetBytes(given))
        );
}
