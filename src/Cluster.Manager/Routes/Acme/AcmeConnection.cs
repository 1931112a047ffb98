using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Model.Routes;

namespace Cluster.Manager.Routes.Acme;

/// <summary>
/// Sends signed requests to an ACME server, one at a time (RFC 8555, 6). The server finds the account by its key, so
/// nothing else is stored. The libraries for .NET serialize by reflection, which Native AOT does not have.
/// </summary>
internal sealed class AcmeConnection : IDisposable
{
    private const int MaxResponseBytes = 1 << 20;
    private const int MaxNonces = 10;

    private readonly RouteSettings _settings;
    private readonly TimeProvider _time;
    private readonly ECDsa _key = ECDsa.Create();
    private readonly HttpClient _http;
    private AcmeResponse? _directory;
    private string? _account;
    private string? _nonce;

    public AcmeConnection(RouteSettings settings, TimeProvider time)
    {
        _settings = settings;
        _time = time;
        _key.ImportFromPem(settings.AccountKey);
        SslClientAuthenticationOptions tls = new();
        if (settings.AcmeRoots.Length > 0)
        {
            tls.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            tls.CertificateChainPolicy.CustomTrustStore.ImportFromPem(settings.AcmeRoots);
        }

        _http = new(new SocketsHttpHandler { SslOptions = tls }) { MaxResponseContentBufferSize = MaxResponseBytes };
        _http.DefaultRequestHeaders.UserAgent.ParseAdd("clusterd");
    }

    public static string Digest(string text) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public string KeyAuthorizationOf(string token) => $"{token}.{Digest(PublicKey().ToJsonString())}";

    public async Task<AcmeResponse> GetDirectoryAsync(CancellationToken ct) =>
        _directory ??= await GetAsync(_settings.AcmeServer, ct);

    /// <summary>Creates the account, or finds it.</summary>
    public async Task RegisterAsync(CancellationToken ct)
    {
        AcmeResponse directory = await GetDirectoryAsync(ct);
        string url = directory.Text("newAccount");
        JsonObject account = new() { ["termsOfServiceAgreed"] = true };
        if (_settings.AcmeEmail.Length > 0)
        {
            account["contact"] = new JsonArray((JsonNode)$"mailto:{_settings.AcmeEmail}");
        }

        bool hasBinding = _settings.Acme.EabKeyId.Length > 0;
        if (hasBinding)
        {
            JsonObject header = new()
            {
                ["alg"] = "HS256",
                ["kid"] = _settings.Acme.EabKeyId,
                ["url"] = url,
            };
            byte[] key = Base64Url.DecodeFromChars(_settings.Acme.EabKey);
            account["externalAccountBinding"] = Sign(header, PublicKey(), data => HMACSHA256.HashData(key, data));
        }

        bool lacksBinding = !hasBinding && $"{directory.Json["meta"]?["externalAccountRequired"]}" == "true";
        try
        {
            _account = (await PostAsync(url, account, ct)).Location;
        }
        catch (AcmeException e) when (lacksBinding && !e.IsTransient)
        {
            throw new AcmeException(
                "the server requires external account binding: set --acme-eab-kid and --acme-eab-key-file"
            );
        }
    }

    public async Task<AcmeResponse> GetAsync(string url, CancellationToken ct) =>
        (await SendAsync(HttpMethod.Get, url, null, ct)).OrThrow();

    /// <param name="payload">Null reads the resource.</param>
    public async Task<AcmeResponse> PostAsync(string url, JsonObject? payload, CancellationToken ct)
    {
        for (int attempt = 1; ; attempt++)
        {
            if (_nonce is null)
            {
                AcmeResponse directory = await GetDirectoryAsync(ct);
                (await SendAsync(HttpMethod.Head, directory.Text("newNonce"), null, ct)).OrThrow();
            }

            JsonObject header = new()
            {
                ["alg"] = "ES256",
                ["nonce"] = _nonce,
                ["url"] = url,
            };
            if (_account is null)
            {
                header["jwk"] = PublicKey();
            }
            else
            {
                header["kid"] = _account;
            }

            JsonObject signed = Sign(header, payload, data => _key.SignData(data, HashAlgorithmName.SHA256));
            AcmeResponse response = await SendAsync(HttpMethod.Post, url, signed, ct);
            if (attempt == MaxNonces || !response.IsError("badNonce"))
            {
                return response.OrThrow();
            }
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _key.Dispose();
    }

    private async Task<AcmeResponse> SendAsync(HttpMethod method, string url, JsonObject? body, CancellationToken ct)
    {
        if (!url.StartsWith("https://", StringComparison.OrdinalIgnoreCase))
        {
            throw new AcmeException($"the server returned '{url}', which is not an https URL");
        }

        using HttpRequestMessage request = new(method, url);
        if (body is not null)
        {
            request.Content = new StringContent(body.ToJsonString(), new MediaTypeHeaderValue("application/jose+json"));
        }

        _nonce = null;
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, ct);
            _nonce = response.Headers.TryGetValues("Replay-Nonce", out IEnumerable<string>? values)
                ? values.First()
                : null;
            return await AcmeResponse.ReadAsync(response, _time.GetUtcNow(), ct);
        }
        catch (HttpRequestException e)
        {
            throw new AcmeException(e.GetBaseException().Message) { IsTransient = true };
        }
    }

    private static JsonObject Sign(JsonObject header, JsonObject? payload, Func<byte[], byte[]> sign)
    {
        string head = Encode(header);
        string body = payload is null ? "" : Encode(payload);
        string signature = Base64Url.EncodeToString(sign(Encoding.ASCII.GetBytes($"{head}.{body}")));
        return new()
        {
            ["protected"] = head,
            ["payload"] = body,
            ["signature"] = signature,
        };

        static string Encode(JsonObject json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.ToJsonString()));
    }

    /// <summary>The members are sorted, because the digest of this text identifies the account (RFC 7638).</summary>
    private JsonObject PublicKey()
    {
        ECPoint point = _key.ExportParameters(includePrivateParameters: false).Q;
        return new()
        {
            ["crv"] = "P-256",
            ["kty"] = "EC",
            ["x"] = Base64Url.EncodeToString(point.X),
            ["y"] = Base64Url.EncodeToString(point.Y),
        };
    }
}
