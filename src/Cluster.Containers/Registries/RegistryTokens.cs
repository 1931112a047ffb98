using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Registries;

/// <summary>
/// Obtains and caches registry authorization headers: one per repository and login, until it expires. Thread-safe.
/// </summary>
internal sealed class RegistryTokens(TimeProvider timeProvider)
{
    private const int MaxTokens = 1000;

    /// <summary>The specification's default lifetime, used if a registry gives none.</summary>
    private static readonly TimeSpan UsualLife = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, (AuthenticationHeaderValue Header, DateTimeOffset End)> _tokens = new(StringComparer.Ordinal);

    public AuthenticationHeaderValue? Get(ImageReference image) =>
        _tokens.TryGetValue(KeyOf(image), out var token) && token.End > timeProvider.GetUtcNow() ? token.Header : null;

    /// <summary>Gets what the registry asks for: a token, which may cost a password, or that itself. False: it is not to be had.</summary>
    /// <param name="isPlain">The registry itself is reached without TLS, because the cluster allows that.</param>
    public async Task<bool> RenewAsync(
        HttpClient client, ImageReference image, HttpResponseMessage error, Registry? known, bool isPlain,
        CancellationToken ct)
    {
        if (RegistryChallenge.Of(error.Headers.WwwAuthenticate) is { } challenge)
            return IsAllowed(image, challenge.Realm, isPlain) && await AskAsync(client, image, challenge, known, ct);
        if (PasswordOf(known) is not { } login) return false;
        Keep(image, login, UsualLife);
        return true;
    }

    /// <summary>
    /// A registry may name any address for its tokens. A login goes there without TLS only if it would go to the
    /// registry
    /// so, and a registry elsewhere has no business with programs that listen on this machine.
    /// </summary>
    private static bool IsAllowed(ImageReference image, Uri realm, bool isPlain) => RegistryAddress.IsHere(realm)
        ? RegistryAddress.Of(image).All(RegistryAddress.IsHere)
        : realm.Scheme == Uri.UriSchemeHttps || (isPlain && realm.Scheme == Uri.UriSchemeHttp);

    private static AuthenticationHeaderValue? PasswordOf(Registry? known) =>
        known is { User: { Length: > 0 } and not Registry.IdentityTokenUser }
            ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{known.User}:{known.Password}")))
            : null;

    /// <summary>
    /// An identity token is posted as OAuth 2 has it (distribution, auth/oauth.md); a password is a header.
    /// </summary>
    private static HttpRequestMessage RequestFor(RegistryChallenge challenge, Registry? known)
    {
        List<KeyValuePair<string, string>> fields = [new("service", challenge.Service)];
        if (challenge.Scope.Length > 0) fields.Add(new("scope", challenge.Scope));
        if (known is { User: Registry.IdentityTokenUser })
        {
            fields.AddRange([new("grant_type", "refresh_token"), new("refresh_token", known.Password)]);
            fields.Add(new("client_id", "cluster"));
            return new(HttpMethod.Post, challenge.Realm) { Content = new FormUrlEncodedContent(fields) };
        }

        string separator = challenge.Realm.Query.Length > 0 ? "&" : "?";
        string query =
            string.Join('&', fields.Select(static field => $"{field.Key}={Uri.EscapeDataString(field.Value)}"));
        return new(HttpMethod.Get, challenge.Realm.AbsoluteUri + separator + query)
        {
            Headers = { Authorization = PasswordOf(known) },
        };
    }

    private async Task<bool> AskAsync(
        HttpClient client, ImageReference image, RegistryChallenge challenge, Registry? known, CancellationToken ct)
    {
        using HttpRequestMessage request = RequestFor(challenge, known);
        using HttpResponseMessage response = await client.SendAsync(request, ct);
        if (!response.IsSuccessStatusCode) return false;
        try
        {
            TokenDocument? document = await response.Content.ReadFromJsonAsync(RegistryDocumentsContext.Default.TokenDocument, ct);
            if (document is null || (document.Token ?? document.AccessToken) is not { Length: > 0 } token) return false;
            TimeSpan life = document.ExpiresIn > 0 ? TimeSpan.FromSeconds(document.ExpiresIn) : UsualLife;
            Keep(image, new AuthenticationHeaderValue("Bearer", token), life);
            return true;
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            return false; // a page for people, or no token that could be sent
        }
    }

    private void Keep(ImageReference image, AuthenticationHeaderValue header, TimeSpan life)
    {
        if (_tokens.Count >= MaxTokens) _tokens.Clear();
        _tokens[KeyOf(image)] = (header, timeProvider.GetUtcNow() + life);
    }

    /// <summary>The password counts too: all identity tokens have the same user.</summary>
    private static string KeyOf(ImageReference image) => RequestLogins.Find(image.Domain) is { } login
        ? $"{image.Domain}/{image.Path} {login.User} "
            + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(login.Password)))
        : $"{image.Domain}/{image.Path}";
}
