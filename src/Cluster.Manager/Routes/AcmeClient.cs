using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Model.Routes;

namespace Cluster.Manager.Routes;

/// <summary>
/// Orders one certificate from an ACME server (RFC 8555). The server finds the account by its key, so nothing else is
/// stored. The libraries for .NET serialize by reflection, which a native program does not have.
/// </summary>
internal sealed class AcmeClient : IDisposable
{
    private const int MaxResponseBytes = 1 << 20, MaxNonces = 5;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(500),
        LongestPause = TimeSpan.FromSeconds(30);

    private readonly RouteSettings _settings;
    private readonly TimeProvider _time;
    private readonly ECDsa _key = ECDsa.Create();
    private readonly HttpClient _http;
    private JsonNode _directory = new JsonObject();
    private string? _account, _nonce;

    public AcmeClient(RouteSettings settings, TimeProvider time)
    {
        (_settings, _time) = (settings, time);
        _key.ImportFromPem(settings.AccountKey);
        SslClientAuthenticationOptions tls = new();
        if (settings.AcmeRoots.Length > 0)
        {
            tls.CertificateChainPolicy =
                new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            tls.CertificateChainPolicy.CustomTrustStore.ImportFromPem(settings.AcmeRoots);
        }

        _http = new(new SocketsHttpHandler { SslOptions = tls }) { MaxResponseContentBufferSize = MaxResponseBytes };
        _http.DefaultRequestHeaders.UserAgent.ParseAdd("clusterd");
    }

    /// <summary>Returns the certificate chain in PEM.</summary>
    /// <param name="type">The challenge, such as <c>http-01</c>.</param>
    /// <param name="present">Makes the key authorization visible to the server. Not called for a name that is proven
    /// already.</param>
    /// <exception cref="AcmeException">The server has refused.</exception>
    public async Task<string> OrderAsync(
        string host, ECDsa siteKey, string type, Func<string, Task> present, CancellationToken ct)
    {
        _directory = JsonNode.Parse(await _http.GetStringAsync(_settings.AcmeServer, ct)) ?? _directory;
        JsonObject account = new() { ["termsOfServiceAgreed"] = true };
        if (_settings.AcmeEmail.Length > 0)
            account["contact"] = new JsonArray((JsonNode)$"mailto:{_settings.AcmeEmail}");
        _account = (await PostAsync(Text(_directory, "newAccount"), account, ct)).Location;
        JsonObject names =
            new() { ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host }) };
        Answer order = await PostAsync(Text(_directory, "newOrder"), names, ct);
        foreach (JsonNode? url in order.Json["authorizations"]?.AsArray() ?? [])
            await AuthorizeAsync($"{url}", type, present, ct);

        CertificateRequest request = new(new X500DistinguishedName(""), siteKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(SiteRoot.NamesOf(host));
        await PollAsync(order.Location, "ready", ct);
        await PostAsync(Text(order.Json, "finalize"),
            new() { ["csr"] = Base64Url.EncodeToString(request.CreateSigningRequest()) }, ct);
        return (await PostAsync(Text(await PollAsync(order.Location, "valid", ct), "certificate"), null, ct)).Body;
    }

    public void Dispose()
    {
        _http.Dispose();
        _key.Dispose();
    }

    public static string Digest(string text) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private async Task AuthorizeAsync(string url, string type, Func<string, Task> present, CancellationToken ct)
    {
        JsonNode authorization = (await PostAsync(url, null, ct)).Json;
        if (Text(authorization, "status") == "valid") return;
        JsonNode challenge = authorization["challenges"]?.AsArray().FirstOrDefault(one => $"{one?["type"]}" == type)
            ?? throw new AcmeException($"the server does not offer {type} for this name");
        await present($"{Text(challenge, "token")}.{Digest(PublicKey().ToJsonString())}");
        await PostAsync(Text(challenge, "url"), [], ct);
        await PollAsync(url, "valid", ct);
    }

    private async Task<JsonNode> PollAsync(string url, string wanted, CancellationToken ct)
    {
        while (true)
        {
            Answer answer = await PostAsync(url, null, ct);
            JsonNode json = answer.Json;
            string status = Text(json, "status");
            if (status == wanted || status == "valid") return json;

            // Some servers leave a failed challenge pending, and try no more.
            JsonNode? error = json["error"] ?? json["challenges"]?.AsArray().Select(static one => one?["error"])
                .OfType<JsonNode>().FirstOrDefault();
            if (error is not null || status is not ("pending" or "processing"))
                throw new AcmeException(error?["detail"]?.ToString() ?? $"the server reports '{status}'");
            await Task.Delay(answer.Pause < ShortestPause ? ShortestPause : answer.Pause > LongestPause
                ? LongestPause : answer.Pause, _time, ct);
        }
    }

    /// <param name="payload">Null reads the resource.</param>
    private async Task<Answer> PostAsync(string url, JsonObject? payload, CancellationToken ct)
    {
        if (!url.StartsWith("https://", StringComparison.Ordinal))
            throw new AcmeException($"the server returned '{url}', which is not an https URL");
        for (int attempt = 1; ; attempt++)
        {
            if (_nonce is null)
            {
                using HttpRequestMessage head = new(HttpMethod.Head, Text(_directory, "newNonce"));
                using HttpResponseMessage fresh = await _http.SendAsync(head, ct);
                _nonce = NonceOf(fresh);
            }

            using ByteArrayContent content = new(Sign(url, payload));
            content.Headers.ContentType = new MediaTypeHeaderValue("application/jose+json");
            using HttpResponseMessage response = await _http.PostAsync(url, content, ct);
            _nonce = NonceOf(response);
            Answer answer = new(
                await response.Content.ReadAsStringAsync(ct), response.Headers.Location?.OriginalString ?? "",
                response.Headers.RetryAfter?.Delta ?? TimeSpan.Zero);
            if (response.IsSuccessStatusCode) return answer;
            JsonNode? problem = answer.Body.StartsWith('{') ? answer.Json : null;
            if (attempt == MaxNonces || $"{problem?["type"]}" != "urn:ietf:params:acme:error:badNonce")
                throw new AcmeException(
                    problem?["detail"]?.ToString() ?? $"the server responded with status {(int)response.StatusCode}");
        }
    }

    private byte[] Sign(string url, JsonObject? payload)
    {
        JsonObject header = new() { ["alg"] = "ES256", ["nonce"] = _nonce, ["url"] = url };
        if (_account is null) header["jwk"] = PublicKey();
        else header["kid"] = _account;
        string head = Encode(header), body = payload is null ? "" : Encode(payload);
        string signature = Base64Url.EncodeToString(
            _key.SignData(Encoding.ASCII.GetBytes($"{head}.{body}"), HashAlgorithmName.SHA256));
        return Encoding.UTF8.GetBytes(
            new JsonObject { ["protected"] = head, ["payload"] = body, ["signature"] = signature }.ToJsonString());

        static string Encode(JsonObject json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.ToJsonString()));
    }

    /// <summary>The members are sorted, because the digest of this text identifies the account (RFC 7638).</summary>
    private JsonObject PublicKey()
    {
        ECPoint point = _key.ExportParameters(includePrivateParameters: false).Q;
        return new() { ["crv"] = "P-256", ["kty"] = "EC", ["x"] = Base64Url.EncodeToString(point.X),
            ["y"] = Base64Url.EncodeToString(point.Y) };
    }

    private static string? NonceOf(HttpResponseMessage response) =>
        response.Headers.TryGetValues("Replay-Nonce", out IEnumerable<string>? values) ? values.First() : null;

    private static string Text(JsonNode json, string name) =>
        json[name]?.ToString()
            ?? throw new AcmeException($"the server's response has no '{name}': is the URL that of an ACME directory?");

    private sealed record Answer(string Body, string Location, TimeSpan Pause)
    {
        /// <exception cref="JsonException">The body is something else.</exception>
        public JsonNode Json => JsonNode.Parse(Body) ?? new JsonObject();
    }
}

/// <summary>An order has failed. The message is for the user.</summary>
internal sealed class AcmeException(string message) : Exception(message);
