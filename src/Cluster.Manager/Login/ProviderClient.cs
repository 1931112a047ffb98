using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Cluster.Model.Login;
using Cluster.Rpc;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Cluster.Manager.Login;

/// <summary>
/// Sends HTTP requests to one provider. Each is limited in time and size, and follows no redirect. Every failure is a
/// <see cref="LoginRefusedException"/>.
/// </summary>
internal sealed class ProviderClient(LoginProvider provider) : IDisposable
{
    public const string SecretInHeader = "client_secret_basic";
    public const string SecretInForm = "client_secret_post";
    public const string InvalidRequest = "invalid_request";

    private const string InvalidClient = "invalid_client";
    private const string UnauthorizedClient = "unauthorized_client";
    private const int MaxResponseBytes = 1 << 20;

    private readonly HttpClient _http = new(CreateHandler(provider))
    {
        // A forwarded call has 15 seconds, and may need several requests.
        Timeout = TimeSpan.FromSeconds(10),
        MaxResponseContentBufferSize = MaxResponseBytes,
        DefaultRequestHeaders = { { "User-Agent", "cluster" }, { "Accept", "application/json" } },
    };

    public void Dispose() => _http.Dispose();

    /// <summary>Returns the URL, which a discovery document gave, if it is safe to use.</summary>
    public Uri Check(string? url, string purpose)
    {
        if (string.IsNullOrEmpty(url))
        {
            throw new LoginRefusedException($"provider {provider.Name} has no {purpose}");
        }

        // A remote provider must not direct requests to this machine's own ports.
        bool isLocalProvider = new Uri(provider.Issuer).IsLoopback;
        return LoginValidator.ParseUrl(url) is { } parsed && (isLocalProvider || !parsed.IsLoopback)
            ? parsed
            : throw new LoginRefusedException($"the {purpose} of provider {provider.Name} is not a remote https URL");
    }

    /// <summary>Returns a JSON object.</summary>
    public async Task<JsonElement> GetAsync(Uri url, string? accessToken, CancellationToken ct)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, url);
        if (accessToken is not null && AuthenticationHeaderValue.TryParse($"Bearer {accessToken}", out var bearer))
        {
            request.Headers.Authorization = bearer;
        }

        return await SendAsync(request, ct);
    }

    /// <summary>Posts a form as the cluster's client. Returns a JSON object, which may be an OAuth error.</summary>
    /// <param name="preferred">
    /// How to send the secret. Discovery lists the methods of all clients, and a provider may allow each client only one,
    /// so the other is tried after a refusal.
    /// </param>
    public async Task<JsonElement> PostAsync(
        Uri url,
        Dictionary<string, string> form,
        OpenIdConnectConfiguration configuration,
        string preferred,
        CancellationToken ct
    )
    {
        string[] methods = MethodsOf(configuration, preferred);
        JsonElement first = await PostAsync(url, form, methods[0], ct);
        if (methods.Length == 1 || !MayRefuseMethod(first))
        {
            return first;
        }

        JsonElement second = await PostAsync(url, form, methods[1], ct);
        return ErrorOf(second) is InvalidClient or UnauthorizedClient ? first : second;
    }

    /// <summary>Returns the OAuth error code of a response, if it has one.</summary>
    public static string? ErrorOf(JsonElement response) =>
        response.TryGetProperty("error", out JsonElement error) ? error.ToString() : null;

    /// <summary>A provider may repeat the request in an error, which an anonymous caller reads.</summary>
    public string Redact(string text)
    {
        if (provider.ClientSecret.Length == 0)
        {
            return text;
        }

        string escaped = Uri.EscapeDataString(provider.ClientSecret);
        string[] forms =
        [
            BasicLogin(),
            escaped,
            escaped.Replace("%20", "+", StringComparison.Ordinal),
            provider.ClientSecret,
        ];
        return forms.Aggregate(text, static (rest, form) => rest.Replace(form, "***", StringComparison.Ordinal));
    }

    private static bool MayRefuseMethod(JsonElement response) =>
        ErrorOf(response) is InvalidClient or UnauthorizedClient or InvalidRequest;

    private string BasicLogin()
    {
        string pair = $"{Uri.EscapeDataString(provider.ClientId)}:{Uri.EscapeDataString(provider.ClientSecret)}";
        return Convert.ToBase64String(Encoding.ASCII.GetBytes(pair));
    }

    private string[] MethodsOf(OpenIdConnectConfiguration configuration, string preferred)
    {
        if (provider.ClientSecret.Length == 0)
        {
            return [SecretInForm];
        }

        string[] both = [preferred, preferred == SecretInForm ? SecretInHeader : SecretInForm];
        string[] listed = [.. both.Where(configuration.TokenEndpointAuthMethodsSupported.Contains)];
        return listed.Length > 0 ? listed : both;
    }

    /// <summary>A request may use only one method (RFC 6749, 2.3), and Okta counts a client ID in the form as one.</summary>
    private async Task<JsonElement> PostAsync(
        Uri url,
        Dictionary<string, string> form,
        string method,
        CancellationToken ct
    )
    {
        using HttpRequestMessage request = new(HttpMethod.Post, url);
        Dictionary<string, string> fields = new(form, StringComparer.Ordinal);
        if (method == SecretInHeader)
        {
            request.Headers.Authorization = new("Basic", BasicLogin());
        }
        else
        {
            fields["client_id"] = provider.ClientId;
            if (provider.ClientSecret.Length > 0)
            {
                fields["client_secret"] = provider.ClientSecret;
            }
        }

        request.Content = new FormUrlEncodedContent(fields);
        return await SendAsync(request, ct);
    }

    private static SocketsHttpHandler CreateHandler(LoginProvider provider)
    {
        X509Certificate2Collection roots = [];
        roots.ImportFromPem(provider.Roots);
        return new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = !new Uri(provider.Issuer).IsLoopback,
            SslOptions = { CertificateChainPolicy = HandshakeChainPolicy.Create(roots.Count > 0 ? roots : null) },
        };
    }

    private static JsonElement? ParseObject(byte[] body)
    {
        try
        {
            JsonElement parsed = JsonElement.Parse(body);
            return parsed.ValueKind == JsonValueKind.Object ? parsed : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<JsonElement> SendAsync(HttpRequestMessage request, CancellationToken ct)
    {
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, ct);
            JsonElement? body = ParseObject(await response.Content.ReadAsByteArrayAsync(ct));
            bool isOAuthError = request.Method == HttpMethod.Post && body?.TryGetProperty("error", out _) == true;
            if (
                request.Method == HttpMethod.Post
                && response.StatusCode == HttpStatusCode.Unauthorized
                && !isOAuthError
            )
            {
                return JsonElement.Parse($$"""{"error":"{{InvalidClient}}"}""");
            }

            if (!response.IsSuccessStatusCode && !isOAuthError)
            {
                throw new LoginRefusedException(
                    $"{request.RequestUri} responds with status {(int)response.StatusCode}"
                );
            }

            return body ?? throw new LoginRefusedException($"{request.RequestUri} does not respond with a JSON object");
        }
        catch (Exception e)
            when (e is HttpRequestException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            string reason = e is HttpRequestException ? e.GetBaseException().Message : "no response in time";
            throw new LoginRefusedException($"the manager cannot reach {request.RequestUri}: {reason}");
        }
    }
}
