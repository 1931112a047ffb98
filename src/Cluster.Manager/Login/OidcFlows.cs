using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cluster.Model.Login;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Cluster.Manager.Login;

/// <summary>
/// The authorization code flow with PKCE, and the device flow, for one provider. It keeps nothing between the steps of
/// a login, so any manager can take each.
/// </summary>
/// <param name="provider">A provider of people.</param>
/// <param name="configuration">Its discovery document.</param>
/// <param name="verifier">Verifies ID tokens.</param>
internal sealed class OidcFlows(
    LoginProvider provider,
    OpenIdConnectConfiguration configuration,
    TokenVerifier verifier
) : IDisposable
{
    private const int SecretBytes = 32;
    private const int DefaultIntervalSeconds = 5;
    private const int DefaultExpirySeconds = 600;

    /// <summary>Begins <c>pkce:VERIFIER:CODE</c>, a device code that carries its verifier to the manager that polls.</summary>
    private const string WithVerifier = "pkce";

    private static readonly string[] UsualScopes = ["openid", "email", "profile"];

    private readonly ProviderClient _client = new(provider);

    private string Scope => string.Join(' ', UsualScopes.Union(provider.Scopes, StringComparer.Ordinal));

    public static string NewSecret() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));

    public void Dispose() => _client.Dispose();

    public V1.BeginLoginResponse BeginRedirect(string redirectUri)
    {
        CheckRedirect(redirectUri);
        V1.BeginLoginResponse begun = new() { State = NewSecret(), CodeVerifier = NewSecret() };
        Dictionary<string, string?> query = new(StringComparer.Ordinal)
        {
            ["response_type"] = "code",
            ["client_id"] = provider.ClientId,
            ["redirect_uri"] = redirectUri,
            ["scope"] = Scope,
            ["state"] = begun.State,
            ["nonce"] = NonceOf(begun.CodeVerifier),
            ["code_challenge"] = Digest(begun.CodeVerifier),
            ["code_challenge_method"] = "S256",
        };
        begun.Url = QueryHelpers.AddQueryString(configuration.AuthorizationEndpoint, query);
        return begun;
    }

    public async Task<V1.BeginLoginResponse> BeginDeviceAsync(CancellationToken ct)
    {
        Uri endpoint = _client.Check(configuration.DeviceAuthorizationEndpoint, "endpoint for the device flow");

        // Several providers read the client of this request only from the form, and Dex also its secret.
        Dictionary<string, string> form = new(StringComparer.Ordinal)
        {
            ["client_id"] = provider.ClientId,
            ["scope"] = Scope,
        };
        JsonElement response = await _client.PostAsync(endpoint, form, configuration, ProviderClient.SecretInForm, ct);

        // The device flow has no PKCE in its standard, so only a provider that refuses the plain request gets it.
        string prefix = "";
        if (ProviderClient.ErrorOf(response) == ProviderClient.InvalidRequest)
        {
            string codeVerifier = NewSecret();
            prefix = $"{WithVerifier}:{codeVerifier}:";
            form["code_challenge"] = Digest(codeVerifier);
            form["code_challenge_method"] = "S256";
            response = await _client.PostAsync(endpoint, form, configuration, ProviderClient.SecretInForm, ct);
        }

        ThrowIfError(response);

        // Google has another name for it.
        string? page = TextOf(response, "verification_uri_complete")
            ?? TextOf(response, "verification_uri")
            ?? TextOf(response, "verification_url");
        return new V1.BeginLoginResponse
        {
            Url = _client.Check(page, "page for the device flow").AbsoluteUri,
            DeviceCode = prefix + TextOf(response, "device_code"),
            UserCode = TextOf(response, "user_code") ?? "",
            IntervalSeconds = SecondsOf(response, "interval") ?? DefaultIntervalSeconds,
            ExpiresInSeconds = SecondsOf(response, "expires_in") ?? DefaultExpirySeconds,
        };
    }

    /// <param name="code">What the redirect brought.</param>
    /// <param name="wanted">The claims that the name and the rules need.</param>
    /// <param name="ct">Cancels the login.</param>
    public async Task<VerifiedToken> RedeemAsync(
        V1.AuthorizationCode code,
        IEnumerable<string> wanted,
        CancellationToken ct
    )
    {
        CheckRedirect(code.RedirectUri);
        if (code.Issuer.Length > 0 && code.Issuer != provider.Issuer)
        {
            throw new LoginRefusedException($"the redirect is not from {provider.Issuer}");
        }

        Dictionary<string, string> form = new(StringComparer.Ordinal)
        {
            ["grant_type"] = "authorization_code",
            ["code"] = code.Code,
            ["code_verifier"] = code.CodeVerifier,
            ["redirect_uri"] = code.RedirectUri,
        };
        JsonElement tokens = await RequestTokensAsync(form, ct);
        return await ReadTokensAsync(tokens, NonceOf(code.CodeVerifier), wanted, ct);
    }

    /// <summary>Returns no token while the user has not finished.</summary>
    public async Task<(VerifiedToken? Token, bool SlowDown)> PollAsync(
        string deviceCode,
        IEnumerable<string> wanted,
        CancellationToken ct
    )
    {
        Dictionary<string, string> form = new(StringComparer.Ordinal)
        {
            ["grant_type"] = "urn:ietf:params:oauth:grant-type:device_code",
            ["device_code"] = deviceCode,
        };
        if (deviceCode.Split(':', 3) is [WithVerifier, string codeVerifier, string code])
        {
            form["device_code"] = code;
            form["code_verifier"] = codeVerifier;
        }

        JsonElement tokens = await RequestTokensAsync(form, ct);
        return ProviderClient.ErrorOf(tokens) switch
        {
            "authorization_pending" => (null, false),
            "slow_down" => (null, true),
            _ => (await ReadTokensAsync(tokens, nonce: null, wanted, ct), false),
        };
    }

    /// <summary>Only who began a login knows its verifier. So a stolen code is useless, even without PKCE.</summary>
    private static string NonceOf(string codeVerifier) => Digest($"nonce {codeVerifier}");

    private static string Digest(string text) =>
        Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static string? TextOf(JsonElement response, string name) =>
        response.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;

    private static int? SecondsOf(JsonElement response, string name)
    {
        bool isNumber = response.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Number;
        return isNumber && value.TryGetInt32(out int seconds) && seconds > 0 ? seconds : null;
    }

    private Task<JsonElement> RequestTokensAsync(Dictionary<string, string> form, CancellationToken ct) =>
        _client.PostAsync(new Uri(configuration.TokenEndpoint), form, configuration, ProviderClient.SecretInHeader, ct);

    private void CheckRedirect(string redirectUri)
    {
        if (LoginValidator.ParseUrl(redirectUri)?.AbsolutePath != "/" + LoginUrls.CallbackPathOf(provider.Name))
        {
            throw new LoginRefusedException(
                $"redirect_uri must be an https or loopback URL with the path /{LoginUrls.CallbackPathOf(provider.Name)}"
            );
        }
    }

    private void ThrowIfError(JsonElement response)
    {
        if (response.TryGetProperty("error", out _))
        {
            string error = _client
                .Redact($"{TextOf(response, "error")} {TextOf(response, "error_description")}")
                .Trim();
            throw new LoginRefusedException($"provider {provider.Name} responds: {LoginRefusedException.Quote(error)}");
        }
    }

    private async Task<VerifiedToken> ReadTokensAsync(
        JsonElement tokens,
        string? nonce,
        IEnumerable<string> wanted,
        CancellationToken ct
    )
    {
        ThrowIfError(tokens);
        string idToken = TextOf(tokens, "id_token")
            ?? throw new LoginRefusedException($"provider {provider.Name} sent no ID token");
        VerifiedToken token = await verifier.VerifyAsync(provider, TokenVerifier.Parse(idToken), ct);
        if (nonce is not null && token.Claims.Find("nonce") != nonce)
        {
            throw new LoginRefusedException("the token's nonce is not that of this login");
        }

        if (token.Claims.Find("azp") is { } party && party != provider.ClientId)
        {
            throw new LoginRefusedException("the token was issued to another client");
        }

        // Many providers keep their ID tokens small.
        string? missing = wanted.FirstOrDefault(claim => token.Claims.All(claim).Count == 0);
        bool hasUserInfo = !string.IsNullOrEmpty(configuration.UserInfoEndpoint);
        if (missing is not null && hasUserInfo && TextOf(tokens, "access_token") is { } accessToken)
        {
            LoginClaims more = await ReadUserInfoAsync(accessToken, missing, ct);
            if (more.Subject != token.Claims.Subject)
            {
                throw new LoginRefusedException(
                    $"provider {provider.Name} describes another user than that of the token"
                );
            }

            token.Claims.Complete(more);
        }

        return token;
    }

    /// <summary>A failure ends the login: with fewer claims, the user could get another name, which may not be blocked.</summary>
    private async Task<LoginClaims> ReadUserInfoAsync(string accessToken, string missing, CancellationToken ct)
    {
        Uri endpoint = _client.Check(configuration.UserInfoEndpoint, "userinfo_endpoint");
        try
        {
            return new(await _client.GetAsync(endpoint, accessToken, ct), provider.TrustsEmail);
        }
        catch (LoginRefusedException e)
        {
            string remedy =
                missing == provider.NameClaim ? "choose another --name-claim" : "change the rules that need it";
            throw new LoginRefusedException(
                $"the ID token has no usable claim '{missing}', and {e.Message}. If that lasts, an administrator can "
                    + $"make provider {provider.Name} put the claim into the token, or {remedy}"
            );
        }
    }
}
