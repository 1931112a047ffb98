using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Registries;

/// <summary>
/// Caches the authorization headers that registries have accepted: one per repository, action and login of the request,
/// until it expires. Thread-safe.
/// </summary>
internal sealed class RegistryTokens(TimeProvider timeProvider)
{
    private const int MaxTokens = 1000;

    private readonly ConcurrentDictionary<string, RegistryToken> _tokens = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RegistryChallenge?> _challenges = new(StringComparer.Ordinal);

    public RegistryToken? Get(ImageReference image, RegistryAction action) =>
        _tokens.TryGetValue(KeyOf(image, action), out RegistryToken? token) && token.End > timeProvider.GetUtcNow() ? token : null;

    public void Keep(ImageReference image, RegistryAction action, RegistryToken token)
    {
        if (_tokens.Count >= MaxTokens) _tokens.Clear();
        _tokens[KeyOf(image, action)] = token;
    }

    /// <summary>
    /// Returns the token server for another attempt after a refusal, or null if the registry takes passwords itself. Many refusals
    /// name none, so the one that the registry named last is used then.
    /// </summary>
    public RegistryChallenge? ChallengeOf(ImageReference image, HttpResponseMessage refusal)
    {
        if (refusal.StatusCode != HttpStatusCode.Unauthorized || refusal.Headers.WwwAuthenticate.Count == 0)
            return _challenges.GetValueOrDefault(image.Domain);
        RegistryChallenge? challenge = RegistryChallenge.Of(refusal.Headers.WwwAuthenticate);
        if (_challenges.Count >= MaxTokens) _challenges.Clear();
        _challenges[image.Domain] = challenge is null ? null : challenge with { Scope = "" };
        return challenge;
    }

    /// <summary>Any other token may have come from a login of the cluster.</summary>
    private static string KeyOf(ImageReference image, RegistryAction action) =>
        RequestLogins.AreAlone ? $"alone {LoginKeyOf(image, action)}" : LoginKeyOf(image, action);

    /// <summary>The password counts too: all identity tokens have the same user.</summary>
    private static string LoginKeyOf(ImageReference image, RegistryAction action) => RequestLogins.Find(image.Domain) is { } login
        ? $"{image.Domain}/{image.Path} {action} {login.User} "
            + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(login.Password)))
        : $"{image.Domain}/{image.Path} {action}";
}
