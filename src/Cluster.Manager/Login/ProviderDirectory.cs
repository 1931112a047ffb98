using System.Text.Json;
using Cluster.Model.Login;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Cluster.Manager.Login;

/// <summary>
/// Caches the discovery documents and keys of providers. It fetches only when a login needs them, and anonymous callers
/// cannot make it fetch more than once in <see cref="MinAge"/>. Thread-safe.
/// </summary>
internal sealed class ProviderDirectory(TimeProvider time)
{
    public static readonly TimeSpan MinAge = TimeSpan.FromSeconds(10);

    /// <summary>A key that its provider has withdrawn is trusted for at most this long.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(15);

    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>Fetches and checks a provider's document and keys, without the cache.</summary>
    /// <exception cref="LoginRefusedException">The provider is unreachable or unfit.</exception>
    public static async Task<OpenIdConnectConfiguration> FetchAsync(LoginProvider provider, CancellationToken ct)
    {
        using ProviderClient client = new(provider);
        Uri url = new($"{provider.Issuer.TrimEnd('/')}/.well-known/openid-configuration");
        try
        {
            JsonElement document = await client.GetAsync(url, accessToken: null, ct);
            OpenIdConnectConfiguration configuration = OpenIdConnectConfiguration.Create(document.GetRawText());
            CheckDocument(provider, configuration, client);
            JsonElement keys = await client.GetAsync(
                client.Check(configuration.JwksUri, "jwks_uri"),
                accessToken: null,
                ct
            );
            foreach (SecurityKey key in JsonWebKeySet.Create(keys.GetRawText()).GetSigningKeys())
            {
                if (key is AsymmetricSecurityKey)
                {
                    configuration.SigningKeys.Add(key);
                }
            }

            return configuration.SigningKeys.Count > 0
                ? configuration
                : throw new LoginRefusedException($"provider {provider.Name} publishes no RSA or ECDSA signing key");
        }
        catch (Exception e) when (e is ArgumentException or JsonException or InvalidOperationException)
        {
            throw new LoginRefusedException(
                $"the discovery document or the keys of provider {provider.Name} are malformed"
            );
        }
    }

    /// <param name="provider">The provider.</param>
    /// <param name="needsNewKeys">Whether a token was signed with a key that is not in the cache.</param>
    /// <param name="ct">Ends the wait, but not the fetch, which other callers share.</param>
    public Task<OpenIdConnectConfiguration> GetAsync(LoginProvider provider, bool needsNewKeys, CancellationToken ct)
    {
        lock (_entries)
        {
            if (_entries.GetValueOrDefault(provider.Name) is not { } entry || IsStale(entry, provider, needsNewKeys))
            {
                foreach (
                    Entry old in _entries.Values.Where(old => time.GetElapsedTime(old.FetchedAt) > MaxAge).ToList()
                )
                {
                    _entries.Remove(old.Provider.Name);
                }

                var fetch = Task.Run(() => FetchAsync(provider, CancellationToken.None), CancellationToken.None);
                entry = new Entry(provider, time.GetTimestamp(), fetch);
                _entries[provider.Name] = entry;
            }

            return entry.Fetch.WaitAsync(ct);
        }
    }

    private static void CheckDocument(
        LoginProvider provider,
        OpenIdConnectConfiguration configuration,
        ProviderClient client
    )
    {
        if (configuration.Issuer != provider.Issuer)
        {
            throw new LoginRefusedException(
                $"the issuer must be exactly '{LoginRefusedException.Quote(configuration.Issuer)}', "
                    + $"as the discovery document of {provider.Issuer} says"
            );
        }

        if (provider.IsForPeople)
        {
            client.Check(configuration.AuthorizationEndpoint, "authorization_endpoint");
            client.Check(configuration.TokenEndpoint, "token_endpoint");
        }
    }

    private bool IsStale(Entry entry, LoginProvider provider, bool needsNewKeys)
    {
        TimeSpan lifetime = needsNewKeys || entry.Fetch.IsFaulted ? MinAge : MaxAge;
        return entry.Provider != provider
            || (entry.Fetch.IsCompleted && time.GetElapsedTime(entry.FetchedAt) > lifetime);
    }

    private sealed record Entry(LoginProvider Provider, long FetchedAt, Task<OpenIdConnectConfiguration> Fetch);
}
