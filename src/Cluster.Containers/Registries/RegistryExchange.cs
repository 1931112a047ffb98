using System.Net;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Registries;

/// <summary>A request to a registry.</summary>
/// <param name="Action">The operation that it belongs to.</param>
/// <param name="Method">The HTTP method.</param>
/// <param name="Image">Identifies the repository.</param>
/// <param name="Path">A path below the repository, or a location that the registry returned.</param>
/// <param name="Prepare">Completes the request. Called for each attempt.</param>
internal sealed record RegistryRequest(
    RegistryAction Action,
    HttpMethod Method,
    ImageReference Image,
    string Path,
    Action<HttpRequestMessage> Prepare
);

/// <summary>
/// Sends one request to one address of a registry until it succeeds: again with the next login after a refusal, and
/// again after the pause that a busy registry asks for. Each instance is used once.
/// </summary>
/// <param name="request">The request.</param>
/// <param name="registry">The repository's address.</param>
/// <param name="client">Trusts the registry's certificate.</param>
/// <param name="tokens">The tokens of earlier requests.</param>
/// <param name="findAsync">Returns the logins for a repository.</param>
/// <param name="timeProvider">Measures timeouts and pauses.</param>
internal sealed class RegistryExchange(
    RegistryRequest request,
    Uri registry,
    HttpClient client,
    RegistryTokens tokens,
    Func<RegistryQuery, CancellationToken, Task<RegistryAccess>> findAsync,
    TimeProvider timeProvider
)
{
    private const int MaxRedirects = 5;

    /// <summary>Before it responds, a registry may store what it was sent, and a proxy may fetch a whole layer.</summary>
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromMinutes(5);

    private readonly RegistryResponses _responses = new(timeProvider);
    private RegistryToken? _token;
    private bool _wasSentWithoutToken;

    private ImageReference Image => request.Image;

    /// <returns>A successful response, which the caller disposes.</returns>
    public async Task<HttpResponseMessage> RunAsync(CancellationToken ct)
    {
        Uri address = RegistryAddress.Follow(registry, request.Path);
        LoginAttempts logins = new(Image, request.Action, findAsync);
        _token = tokens.Get(Image, request.Action);
        int redirects = 0;
        int pauses = 0;
        while (true)
        {
            using HttpRequestMessage message = new(request.Method, address);
            HttpResponseMessage response = await SendAsync(message, ct);
            if (response.IsSuccessStatusCode)
            {
                KeepToken();
                return response;
            }

            using (response)
            {
                // .NET follows redirects and drops the token. Within the registry, it is sent again.
                Uri last = message.RequestUri!;
                bool isFromRegistry = RegistryAddress.IsOf(Image, registry, last);
                bool hasLostToken = IsDenial(response) && last != address && message.Method == request.Method;
                if (isFromRegistry && hasLostToken && redirects++ < MaxRedirects)
                {
                    address = last;
                    continue;
                }

                TimeSpan? pause = _responses.PauseOf(response);
                if (pause <= RegistryResponses.MaxPause && pauses++ < RegistryResponses.MaxPauses)
                {
                    await Task.Delay(pause.GetValueOrDefault(), timeProvider, ct);

                    // The token may have expired meanwhile, which is no reason to give up its login.
                    logins = new LoginAttempts(Image, request.Action, findAsync);
                    continue;
                }

                if (!isFromRegistry || !await MayDependOnLoginAsync(response, logins, ct))
                {
                    throw await FailureAsync(response, isFromRegistry ? null : last, ct);
                }

                await AuthorizeAsync(tokens.ChallengeOf(Image, response), logins, ct);
            }
        }
    }

    private static bool IsDenial(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage message, CancellationToken ct)
    {
        if (RegistryAddress.IsOf(Image, registry, message.RequestUri!))
        {
            message.Headers.Authorization = _token?.Header;
        }

        _wasSentWithoutToken |= _token is null;
        request.Prepare(message);
        bool isDownload =
            request.Method == HttpMethod.Get && request.Path.StartsWith("blobs/", StringComparison.Ordinal);
        bool isSlow = isDownload || message.Content is not null;
        using CancellationTokenSource timeout = new(isSlow ? StoreTimeout : RegistryResponses.Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        if (message.Content is not BlobContent blob)
        {
            return await client.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, either.Token);
        }

        blob.Progressed = () => timeout.CancelAfter(StoreTimeout);
        try
        {
            return await client.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, either.Token);
        }
        finally
        {
            blob.Progressed = static () => { };
        }
    }

    /// <summary>Returns whether another login could get a different response, and records this one if so.</summary>
    private async Task<bool> MayDependOnLoginAsync(
        HttpResponseMessage response,
        LoginAttempts logins,
        CancellationToken ct
    )
    {
        if (IsDenial(response))
        {
            logins.Refused(await _responses.QuoteAsync(response, ct));
            return true;
        }

        if (response.StatusCode != HttpStatusCode.NotFound)
        {
            return false;
        }

        bool isLookup =
            request.Action == RegistryAction.Pull && request.Path.StartsWith("manifests/", StringComparison.Ordinal);
        if (isLookup && _token is not null)
        {
            logins.FoundNothing(await _responses.QuoteAsync(response, ct));
            return true;
        }

        // A push expects this response for each new blob.
        KeepToken();
        return false;
    }

    /// <summary>Takes the next login that yields something to send, and throws if none is left.</summary>
    private async Task AuthorizeAsync(RegistryChallenge? challenge, LoginAttempts logins, CancellationToken ct)
    {
        TokenServer server = new(_responses, timeProvider);
        while (await logins.NextAsync(ct) is { } login)
        {
            if (challenge is null)
            {
                _token = server.Basic(login);
                if (_token is not null || (login == RegistryLogin.Anonymous && !_wasSentWithoutToken))
                {
                    return;
                }

                if (login != RegistryLogin.Anonymous)
                {
                    logins.Refused(" (it has no token server)");
                }

                continue;
            }

            CheckRealm(challenge.Realm, logins.IsInsecure);
            try
            {
                _token = await server.RequestAsync(client, challenge, Image, request.Action, login, ct);
                return;
            }
            catch (RegistryException e) when (e.IsForbidden)
            {
                logins.Refused(e.Quote);
            }
        }

        throw logins.Failure();
    }

    /// <summary>
    /// A registry may name any address for its tokens. A login goes there without TLS only if it would also go to the
    /// registry without, and a registry elsewhere must not direct requests to programs that listen on this machine.
    /// </summary>
    private void CheckRealm(Uri realm, bool isInsecure)
    {
        string named = $"{Image.Domain} names the token server {realm.Scheme}://{realm.Authority}";
        if (RegistryAddress.IsHere(realm))
        {
            if (!RegistryAddress.Of(Image).All(RegistryAddress.IsHere))
            {
                throw new RegistryException($"{named}, which is on this machine", IsTemporary: false);
            }

            return;
        }

        bool mayBePlain = isInsecure && registry.Scheme == Uri.UriSchemeHttp;
        if (realm.Scheme != Uri.UriSchemeHttps && !(mayBePlain && realm.Scheme == Uri.UriSchemeHttp))
        {
            throw new RegistryException($"{named}, which is not protected by TLS", IsTemporary: false);
        }
    }

    private void KeepToken()
    {
        if (_token is not null)
        {
            tokens.Keep(Image, request.Action, _token);
        }
    }

    /// <param name="response">The error response.</param>
    /// <param name="elsewhere">The address that responded, if that is not the registry's.</param>
    /// <param name="ct">Cancels the operation.</param>
    private async Task<RegistryException> FailureAsync(
        HttpResponseMessage response,
        Uri? elsewhere,
        CancellationToken ct
    )
    {
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            string quote = await _responses.QuoteAsync(response, ct);
            return new RegistryException($"{Image.Domain} does not have it{quote}", IsTemporary: false)
            {
                IsMissing = true,
            };
        }

        string server = elsewhere is null ? Image.Domain : $"{Image.Domain} redirects to {elsewhere.Authority}, which";
        return await _responses.FailureAsync(server, response, ct);
    }
}
