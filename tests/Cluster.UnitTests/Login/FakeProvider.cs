using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Rpc.Server.Listening;
using Cluster.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Cluster.UnitTests.Login;

/// <summary>
/// An OpenID Connect provider on loopback that logs in whoever <see cref="User"/> is, and can send wrong tokens. It
/// lets a code be redeemed twice, so that tests see the cluster's own protection.
/// </summary>
internal sealed class FakeProvider : IAsyncDisposable
{
    public const string ClientId = "cluster";
    public const string ClientSecret = "s3cret+/";
    public const string JobAudience = "https://cluster.test";

    private readonly int _port = FreePorts.Next();
    private readonly ConcurrentDictionary<string, (string Challenge, string Token)> _codes = new();
    private readonly WebApplication _server;
    private RSA _key = NewKey();
    private int _keyNumber;
    private int _keyRequests;
    private int _polls;
    private string _deviceChallenge = "";

    public FakeProvider()
    {
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(TimeSpan.Zero);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _port));
        _server = builder.Build();
        _server.Run(RespondAsync);
        MakeIdToken = Sign;
    }

    public string Issuer => $"http://127.0.0.1:{_port}";

    public int KeyRequests => _keyRequests;

    /// <summary>The claims of the next person. They are only in the userinfo, as at many providers.</summary>
    public JsonObject User { get; set; } = Person("alice", "dev");

    public Func<JsonObject, string> MakeIdToken { get; set; }

    /// <summary>Where the client must send its secret. It is refused in the other place, and in both at once.</summary>
    public bool WantsSecretInForm { get; set; }

    /// <summary>Replaces the response of the token endpoint.</summary>
    public Func<HttpRequest, JsonObject>? TokenResponse { get; set; }

    public bool RequiresDevicePkce { get; set; }

    public static JsonObject Person(string name, params string[] groups) =>
        new()
        {
            ["sub"] = $"id-of-{name}",
            ["email"] = $"{name}@example.com",
            ["email_verified"] = true,
            ["groups"] = new JsonArray([.. groups.Select(static group => JsonValue.Create(group))]),
        };

    public Task StartAsync() => _server.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _key.Dispose();
    }

    public void RotateKey()
    {
        _key.Dispose();
        _key = NewKey();
        _keyNumber++;
    }

    public JsonObject Job(string repository = "acme/shop", string reference = "refs/heads/main")
    {
        JsonObject claims = Claims(JobAudience, $"repo:{repository}:ref:{reference}");
        claims["repository"] = repository;
        claims["ref"] = reference;
        return claims;
    }

    public string Sign(JsonObject claims) => SignWith(_key, claims);

    /// <summary>Returns a token with one fault.</summary>
    public string Spoil(string fault, JsonObject claims)
    {
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        switch (fault)
        {
            case "unsigned":
                return Encode("none", claims, static _ => []);
            case "HMAC with the public key":
                byte[] publicKey = Encoding.ASCII.GetBytes(_key.ExportSubjectPublicKeyInfoPem());
                return Encode("HS256", claims, signed => HMACSHA256.HashData(publicKey, signed));
            case "no signature":
                return Encode("RS256", claims, static _ => []);
            case "another key":
                using (RSA other = RSA.Create(2048))
                {
                    return SignWith(other, claims);
                }

            case "not a token":
                return "a.b.c";
            case "expired":
                claims["exp"] = now - 120;
                break;
            case "no expiry":
                claims.Remove("exp");
                break;
            case "not yet valid":
                claims["nbf"] = now + 200;
                break;
            case "wrong issuer":
                claims["iss"] = "https://other.example";
                break;
            case "wrong audience":
                claims["aud"] = "other";
                break;
            case "wrong nonce":
                claims["nonce"] = "other";
                break;
            case "wrong party":
                claims["azp"] = "other";
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(fault));
        }

        return Sign(claims);
    }

    /// <summary>The first use generates the key, which on a busy machine takes longer than a request may.</summary>
    private static RSA NewKey()
    {
        RSA key = RSA.Create(2048);
        _ = key.ExportParameters(includePrivateParameters: false);
        return key;
    }

    private static string Encode(JsonObject part) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));

    private string SignWith(RSA key, JsonObject claims) =>
        Encode("RS256", claims, signed => key.SignData(signed, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1));

    private string Encode(string algorithm, JsonObject claims, Func<byte[], byte[]> sign)
    {
        string signed =
            $"{Encode(new JsonObject { ["alg"] = algorithm, ["kid"] = $"k{_keyNumber}" })}.{Encode(claims)}";
        return $"{signed}.{Base64Url.EncodeToString(sign(Encoding.ASCII.GetBytes(signed)))}";
    }

    private JsonObject Claims(string audience, string subject) =>
        new()
        {
            ["iss"] = Issuer,
            ["aud"] = audience,
            ["sub"] = subject,
            ["exp"] = TimeProvider.System.GetUtcNow().AddMinutes(10).ToUnixTimeSeconds(),
            ["jti"] = RandomNumberGenerator.GetHexString(16),
        };

    private async Task RespondAsync(HttpContext http)
    {
        if (http.Request.Path == "/authorize")
        {
            Authorize(http);
            return;
        }

        JsonObject response = http.Request.Path.Value switch
        {
            "/keys" => Keys(),
            "/userinfo" => User,
            "/token" when TokenResponse is not null => TokenResponse(http.Request),
            "/token" => Redeem(http.Request, await http.Request.ReadFormAsync(http.RequestAborted)),
            "/device" => BeginDevice(http.Request, await http.Request.ReadFormAsync(http.RequestAborted)),
            _ => new()
            {
                ["issuer"] = Issuer,
                ["authorization_endpoint"] = $"{Issuer}/authorize",
                ["token_endpoint"] = $"{Issuer}/token",
                ["userinfo_endpoint"] = $"{Issuer}/userinfo",
                ["device_authorization_endpoint"] = $"{Issuer}/device",
                ["jwks_uri"] = $"{Issuer}/keys",
            },
        };
        http.Response.StatusCode = response.ContainsKey("error") ? 400 : 200;
        await http.Response.WriteAsync(response.ToJsonString(), http.RequestAborted);
    }

    private JsonObject Keys()
    {
        Interlocked.Increment(ref _keyRequests);
        RSAParameters key = _key.ExportParameters(includePrivateParameters: false);
        JsonObject published = new()
        {
            ["kty"] = "RSA",
            ["kid"] = $"k{_keyNumber}",
            ["n"] = Base64Url.EncodeToString(key.Modulus),
            ["e"] = Base64Url.EncodeToString(key.Exponent),
        };
        return new() { ["keys"] = new JsonArray(published) };
    }

    private void Authorize(HttpContext http)
    {
        IQueryCollection query = http.Request.Query;
        JsonObject claims = Claims(ClientId, (string)User["sub"]!);
        claims["nonce"] = query["nonce"].ToString();
        string code = RandomNumberGenerator.GetHexString(16);
        _codes[code] = (query["code_challenge"].ToString(), MakeIdToken(claims));
        http.Response.Redirect($"{query["redirect_uri"]}?code={code}&state={query["state"]}");
    }

    private bool IsAuthenticated(HttpRequest request, IFormCollection form)
    {
        if (WantsSecretInForm)
        {
            return form["client_id"] == ClientId
                && form["client_secret"] == ClientSecret
                && request.Headers.Authorization.Count == 0;
        }

        string pair = $"{ClientId}:{Uri.EscapeDataString(ClientSecret)}";
        return request.Headers.Authorization == $"Basic {Convert.ToBase64String(Encoding.ASCII.GetBytes(pair))}"
            && !form.ContainsKey("client_secret");
    }

    private JsonObject BeginDevice(HttpRequest request, IFormCollection form)
    {
        if (!IsAuthenticated(request, form) || form["client_id"] != ClientId)
        {
            return new() { ["error"] = "invalid_client" };
        }

        _deviceChallenge = form["code_challenge"].ToString();
        if (RequiresDevicePkce && form["code_challenge_method"] != "S256")
        {
            return new() { ["error"] = "invalid_request" };
        }

        return new()
        {
            ["device_code"] = "device",
            ["user_code"] = "ABCD",
            ["verification_uri"] = $"{Issuer}/confirm",
            ["interval"] = 1,
        };
    }

    private JsonObject Redeem(HttpRequest request, IFormCollection form)
    {
        bool namesClientTwice = request.Headers.Authorization.Count > 0 && form.ContainsKey("client_id");
        if (!IsAuthenticated(request, form) || namesClientTwice)
        {
            return new() { ["error"] = "invalid_client" };
        }

        byte[] digest = SHA256.HashData(Encoding.ASCII.GetBytes(form["code_verifier"].ToString()));
        bool hasDeviceProof = _deviceChallenge.Length == 0 || _deviceChallenge == Base64Url.EncodeToString(digest);
        if (form["device_code"] == "device" && hasDeviceProof)
        {
            return Interlocked.Increment(ref _polls) == 1
                ? new() { ["error"] = "authorization_pending" }
                : new() { ["id_token"] = Sign(Claims(ClientId, (string)User["sub"]!)), ["access_token"] = "access" };
        }

        return
            _codes.TryGetValue(form["code"].ToString(), out var code)
            && code.Challenge == Base64Url.EncodeToString(digest)
            ? new() { ["id_token"] = code.Token, ["access_token"] = "access" }
            : new() { ["error"] = "invalid_grant" };
    }
}
