using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Dashboard.Login;
using Cluster.Model.Login;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Dashboard.Server.Login;

/// <summary>
/// One request of a browser that need not be logged in. Its connection to the node's socket has no user's certificate,
/// so it may only call the methods that are open to anyone.
/// </summary>
internal sealed class LoginRequest(HttpContext http, IPEndPoint remote, DashboardOptions options) : IDisposable
{
    private const int MaxBodyBytes = 4 << 10;

    private readonly KestrelExchange _exchange = new(http);
    private readonly DelegatedConnection _node = new(options.NodeSocketPath, [], options.TimeProvider, options.Ids);

    private string Origin => $"https://{http.Request.Host.Value}";

    public static bool Handles(string path) =>
        path == LoginUrls.DiscoveryPath || path.StartsWith("login/", StringComparison.Ordinal);

    public static void ForgetSession(HttpContext http) => http.Response.Cookies.Delete(SessionCookie.Name, Cookie());

    public void Dispose() => _node.Dispose();

    public async Task AnswerAsync(string path, CancellationToken ct)
    {
        try
        {
            await ChooseAsync(path, ct);
        }
        catch (RpcException e)
        {
            await _exchange.RefuseAsync(StatusOf(e), RpcErrorText.Of(e), ct);
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            await _exchange.RefuseAsync(HttpStatusCode.BadRequest, "the page sent an invalid request: reload it", ct);
        }
    }

    /// <summary>Whether people can log in at a provider. False if the managers do not say.</summary>
    public async Task<bool> HasProvidersAsync(CancellationToken ct)
    {
        try
        {
            return (await ReadOptionsAsync(ct)).Providers.Count > 0;
        }
        catch (RpcException)
        {
            return false;
        }
    }

    /// <summary>Lax, because the provider's redirect and links from alerts come from other sites.</summary>
    private static CookieOptions Cookie(TimeSpan? lifetime = null) =>
        new()
        {
            Secure = true,
            HttpOnly = true,
            SameSite = SameSiteMode.Lax,
            Path = "/",
            MaxAge = lifetime,
        };

    private static HttpStatusCode StatusOf(RpcException e) =>
        e.StatusCode switch
        {
            StatusCode.PermissionDenied or StatusCode.Unauthenticated => HttpStatusCode.Forbidden,
            StatusCode.ResourceExhausted => HttpStatusCode.TooManyRequests,
            _ => HttpStatusCode.Conflict,
        };

    private static string TextOf(JsonObject body, string name) =>
        body[name] is JsonValue value && value.TryGetValue(out string? text) ? text : "";

    private static JsonArray ArrayOf(IEnumerable<string> texts) =>
        new([.. texts.Select(static text => JsonValue.Create(text))]);

    private Task ChooseAsync(string path, CancellationToken ct)
    {
        // Users come to these two from other sites. The first changes nothing, and the second checks its state.
        if (_exchange.Method == "GET" && path == LoginUrls.LinkPath)
        {
            return LoginPage.SendAsync(_exchange, HttpStatusCode.OK, "", ct);
        }

        if (_exchange.Method == "GET" && path.EndsWith("/callback", StringComparison.Ordinal))
        {
            return FinishAsync(path, ct);
        }

        if (PageOrigin.WhyRefused(_exchange, Origin, path) is { } refusal)
        {
            return _exchange.RefuseAsync(HttpStatusCode.Forbidden, refusal, ct);
        }

        return (_exchange.Method, path) switch
        {
            ("GET", LoginUrls.DiscoveryPath) => DescribeAsync(ct),
            ("POST", "login/begin") => BeginAsync(ct),
            ("POST", LoginUrls.LinkPath) => RedeemAsync(ct),
            _ => _exchange.RefuseAsync(HttpStatusCode.NotFound, "not found: reload the page", ct),
        };
    }

    private Task<LoginOptions> ReadOptionsAsync(CancellationToken ct) =>
        _node.CallAsync(() => _node.Logins.GetLoginOptionsAsync(new GetLoginOptionsRequest(), _node.Soon(ct)));

    private async Task DescribeAsync(CancellationToken ct)
    {
        LoginOptions cluster = await ReadOptionsAsync(ct);
        JsonObject description = new()
        {
            ["providers"] = ArrayOf(cluster.Providers),
            ["managers"] = ArrayOf(cluster.Managers),
            ["caFingerprint"] = cluster.CaFingerprint,
        };
        await _exchange.SendJsonAsync(description, ct);
    }

    private async Task BeginAsync(CancellationToken ct)
    {
        JsonObject body = await ReadBodyAsync(ct);
        string provider = TextOf(body, "provider");
        BeginLoginRequest request = new()
        {
            Provider = provider,
            RedirectUri = $"{Origin}/{LoginUrls.CallbackPathOf(provider)}",
            ClientAddress = remote.Address.ToString(),
        };
        BeginLoginResponse begun = await _node.CallAsync(() => _node.Logins.BeginLoginAsync(request, _node.Soon(ct)));
        PendingLogin pending = new(
            provider,
            begun.State,
            begun.CodeVerifier,
            PendingLogin.PlaceOf(TextOf(body, "place"))
        );
        http.Response.Cookies.Append(PendingLogin.CookieName, pending.ToCookie(), Cookie(PendingLogin.Lifetime));
        await _exchange.SendJsonAsync(new JsonObject { ["url"] = begun.Url }, ct);
    }

    private async Task FinishAsync(string path, CancellationToken ct)
    {
        PendingLogin? pending = PendingLogin.Read(http.Request.Cookies[PendingLogin.CookieName]);
        if (
            pending is null
            || path != LoginUrls.CallbackPathOf(pending.Provider)
            || !pending.HasState(_exchange.Query("state"))
        )
        {
            const string Reason = "This login has expired, or was not started in this browser. Log in again.";
            await LoginPage.SendAsync(_exchange, HttpStatusCode.Forbidden, Reason, ct);
            return;
        }

        http.Response.Cookies.Delete(PendingLogin.CookieName, Cookie());
        if (_exchange.Query("error") is { } error)
        {
            string reason = $"The provider refused the login: {_exchange.Query("error_description") ?? error}";
            await LoginPage.SendAsync(_exchange, HttpStatusCode.Forbidden, reason, ct);
            return;
        }

        AuthorizationCode code = new()
        {
            Code = _exchange.Query("code") ?? "",
            CodeVerifier = pending.CodeVerifier,
            RedirectUri = $"{Origin}/{path}",
            Issuer = _exchange.Query("iss") ?? "",
        };
        try
        {
            await LogInAsync(new LogInRequest { Provider = pending.Provider, Code = code }, ct);
        }
        catch (RpcException e)
        {
            await LoginPage.SendAsync(_exchange, StatusOf(e), $"The login failed: {RpcErrorText.Of(e)}.", ct);
            return;
        }

        http.Response.Headers.Location = "/" + pending.Place;
        await _exchange.SendAsync(HttpStatusCode.SeeOther, "text/plain", ReadOnlyMemory<byte>.Empty, ct);
    }

    private async Task RedeemAsync(CancellationToken ct)
    {
        await LogInAsync(new LogInRequest { LinkSecret = TextOf(await ReadBodyAsync(ct), "secret") }, ct);
        await _exchange.SendJsonAsync([], ct);
    }

    private async Task LogInAsync(LogInRequest request, CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest signing = new(new X500DistinguishedName(""), key, HashAlgorithmName.SHA256);
        request.CsrDer = ByteString.CopyFrom(signing.CreateSigningRequest());
        request.ClientAddress = remote.Address.ToString();
        LogInResponse response = await _node.CallAsync(() => _node.Logins.LogInAsync(request, _node.Soon(ct)));
        using X509Certificate2 issued = X509CertificateLoader.LoadCertificate(response.Identity.CertificateDer.Span);
        TimeSpan lifetime = issued.NotAfter.ToUniversalTime() - options.TimeProvider.GetUtcNow().UtcDateTime;
        http.Response.Cookies.Append(SessionCookie.Name, SessionCookie.Create(issued.RawData, key), Cookie(lifetime));
    }

    private async Task<JsonObject> ReadBodyAsync(CancellationToken ct)
    {
        byte[] body = new byte[MaxBodyBytes];
        int length = await _exchange.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, ct);
        JsonDocumentOptions strictly = new() { AllowDuplicateProperties = false };
        return JsonNode.Parse(body.AsSpan(0, length), documentOptions: strictly) as JsonObject
            ?? throw new InvalidDataException("the body is not a JSON object");
    }
}
