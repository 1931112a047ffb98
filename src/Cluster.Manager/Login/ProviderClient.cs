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
    public async Task<JsonElement> PostAsync(
        Uri url,
        Dictionary<string, string> form,
        OpenIdConnectConfiguration configuration,
        CancellationToken ct
    )
    {
        using HttpRequestMessage request = new(HttpMethod.Post, url);
        ICollection<string> methods = configuration.TokenEndpointAuthMethodsSupported;
        form["client_id"] = provider.ClientId;
        if (provider.ClientSecret.Length > 0 && (methods.Count == 0 || methods.Contains("client_secret_basic")))
        {
            string pair = $"{Uri.EscapeDataString(provider.ClientId)}:{Uri.EscapeDataString(provider.ClientSecret)}";
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(pair)));
        }
        else if (provider.ClientSecret.Length > 0)
        {
            form["client_secret"] = provider.ClientSecret;
        }

        request.Content = new FormUrlEncodedContent(form);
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
