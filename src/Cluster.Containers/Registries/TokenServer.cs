using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Registries;

/// <summary>An <c>Authorization</c> header for a registry, and the time until which to use it.</summary>
internal sealed record RegistryToken(AuthenticationHeaderValue Header, DateTimeOffset End)
{
    public override string ToString() => "***";
}

/// <summary>Exchanges logins for tokens at the server that a registry names (distribution, auth/token.md).</summary>
internal sealed class TokenServer(RegistryResponses responses, TimeProvider timeProvider)
{
    /// <summary>The specification's default lifetime, used if a server gives none.</summary>
    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(1);

    /// <summary>The delay after a failure without <c>Retry-After</c>. It doubles for each further one.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the header for a registry that has no token server. Null if the login has no password.</summary>
    public RegistryToken? Basic(RegistryLogin login) =>
        PasswordOf(login) is { } header ? new RegistryToken(header, timeProvider.GetUtcNow() + DefaultLifetime) : null;

    /// <exception cref="RegistryException">
    /// <see cref="RegistryException.IsForbidden"/> if the server refuses the login. Otherwise the server has failed.
    /// </exception>
    public async Task<RegistryToken> RequestAsync(
        HttpClient client,
        RegistryChallenge challenge,
        ImageReference image,
        RegistryAction action,
        RegistryLogin login,
        CancellationToken ct
    )
    {
        string server = $"the token server of {image.Domain}";
        string[] scopes = ScopesOf(challenge, image, action);
        for (int pauses = 0; ; pauses++)
        {
            using HttpRequestMessage request = RequestFor(challenge, scopes, login);
            using HttpResponseMessage response = await SendAsync(client, request, server, ct);
            if (response.IsSuccessStatusCode)
            {
                return await ReadAsync(response, server, ct);
            }

            if (!RegistryResponses.IsTemporary(response))
            {
                throw await RefusalAsync(response, server, ct);
            }

            TimeSpan pause = responses.PauseOf(response) ?? FirstPause * (1 << pauses);
            if (pause > RegistryResponses.MaxPause || pauses == RegistryResponses.MaxPauses)
            {
                throw await responses.FailureAsync(server, response, ct);
            }

            await Task.Delay(pause, timeProvider, ct);
        }
    }

    /// <summary>
    /// Asks for what the whole operation needs, since a challenge names at most what one request needs. A login check
    /// asks for nothing: its challenge may name a placeholder.
    /// </summary>
    private static string[] ScopesOf(RegistryChallenge challenge, ImageReference image, RegistryAction action)
    {
        if (action == RegistryAction.Login)
        {
            return [];
        }

        string resource = $"repository:{image.Path}:";
        string[] covered = action == RegistryAction.Push ? ["pull", "push"] : ["pull"];

        // A registry may know the repository by another name, or have scopes of its own.
        IEnumerable<string> others = challenge
            .Scope.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Where(scope =>
                !scope.StartsWith(resource, StringComparison.Ordinal)
                || scope[resource.Length..].Split(',').Except(covered).Any()
            );
        return [resource + string.Join(',', covered), .. others];
    }

    private static AuthenticationHeaderValue? PasswordOf(RegistryLogin login)
    {
        if (login.User is "" or Registry.IdentityTokenUser)
        {
            return null;
        }

        byte[] credentials = Encoding.UTF8.GetBytes($"{login.User}:{login.Password}");
        return new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
    }

    /// <summary>An identity token is posted as in OAuth 2 (distribution, auth/oauth.md); a password is a header.</summary>
    private static HttpRequestMessage RequestFor(RegistryChallenge challenge, string[] scopes, RegistryLogin login)
    {
        List<KeyValuePair<string, string>> fields = [];
        if (challenge.Service.Length > 0)
        {
            fields.Add(new("service", challenge.Service));
        }

        if (login.User == Registry.IdentityTokenUser)
        {
            if (scopes.Length > 0)
            {
                fields.Add(new("scope", string.Join(' ', scopes)));
            }

            fields.Add(new("grant_type", "refresh_token"));
            fields.Add(new("refresh_token", login.Password));
            fields.Add(new("client_id", "cluster"));
            return new HttpRequestMessage(HttpMethod.Post, challenge.Realm)
            {
                Content = new FormUrlEncodedContent(fields),
            };
        }

        fields.AddRange(scopes.Select(static scope => KeyValuePair.Create("scope", scope)));
        string address = challenge.Realm.AbsoluteUri;
        if (fields.Count > 0)
        {
            address += challenge.Realm.Query.Length > 0 ? "&" : "?";
            address += string.Join(
                '&',
                fields.Select(static field => $"{field.Key}={Uri.EscapeDataString(field.Value)}")
            );
        }

        return new HttpRequestMessage(HttpMethod.Get, address) { Headers = { Authorization = PasswordOf(login) } };
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpClient client,
        HttpRequestMessage request,
        string server,
        CancellationToken ct
    )
    {
        using CancellationTokenSource timeout = new(RegistryResponses.Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            return await client.SendAsync(request, either.Token);
        }
        catch (OperationCanceledException e) when (!ct.IsCancellationRequested)
        {
            throw new RegistryException($"{server} does not respond", IsTemporary: true, e);
        }
        catch (HttpRequestException e) when (e.HttpRequestError != HttpRequestError.SecureConnectionError)
        {
            // A TLS error is left to the client, which may have CA certificates for it.
            throw new RegistryException($"{server} cannot be reached: {e.Message}", IsTemporary: true, e);
        }
    }

    private async Task<RegistryException> RefusalAsync(
        HttpResponseMessage response,
        string server,
        CancellationToken ct
    )
    {
        string quote = await responses.QuoteAsync(response, ct);
        if (quote.Length == 0)
        {
            quote = $" (its token server responded with {(int)response.StatusCode})";
        }

        return new RegistryException($"{server} refused{quote}", IsTemporary: false)
        {
            IsForbidden = true,
            Quote = quote,
        };
    }

    private async Task<RegistryToken> ReadAsync(HttpResponseMessage response, string server, CancellationToken ct)
    {
        string missing = $"{server} sent no token";
        try
        {
            TokenDocument? document = await response.Content.ReadFromJsonAsync(
                RegistryDocumentsContext.Default.TokenDocument,
                ct
            );
            string? token = document?.Token is { Length: > 0 } ? document.Token : document?.AccessToken;
            if (document is null || string.IsNullOrEmpty(token))
            {
                throw new RegistryException(missing, IsTemporary: false);
            }

            TimeSpan lifetime = document.ExpiresIn > 0 ? TimeSpan.FromSeconds(document.ExpiresIn) : DefaultLifetime;
            return new RegistryToken(
                new AuthenticationHeaderValue("Bearer", token),
                timeProvider.GetUtcNow() + lifetime
            );
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException)
        {
            // An HTML page, or text that is not allowed in a header.
            throw new RegistryException(missing, IsTemporary: false, e);
        }
    }
}
