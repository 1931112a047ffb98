using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Cluster.Manager.Routes.Dns01;

/// <summary>
/// Plays the ACME server for one run of lego, on loopback. lego has no command that only sets a record, and its own orders
/// would lack Retry-After, resumption, profiles and renewal information. So it gets the real challenge's token from
/// here, publishes the record, and removes it when this server fails the authorization. Nothing here is secret.
/// </summary>
internal sealed class LegoEndpoint : IAsyncDisposable
{
    /// <summary>lego polls for a hundred times as many seconds, which outlasts the DNS wait and the validation.</summary>
    private const string PollSeconds = "7";

    /// <summary>Below lego's timeout for a response.</summary>
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _published = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Keeps stray requests from starting the validation early.</summary>
    private readonly string _prefix = $"/{RandomNumberGenerator.GetHexString(32)}/";
    private readonly string _host;
    private readonly string _token;
    private readonly TimeProvider _time;
    private readonly X509Certificate2 _certificate;
    private readonly WebApplication _server;

    public LegoEndpoint(string host, string token, TimeProvider time)
    {
        _host = host;
        _token = token;
        _time = time;
        using ECDsa key = SiteRoot.NewKey();
        CertificateRequest request = new("CN=clusterd", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(SiteRoot.NamesOf(IPAddress.Loopback.ToString()));
        _certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, time.GetUtcNow().AddDays(1));
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(TimeSpan.Zero);
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(_certificate))
        );
        _server = builder.Build();
        _server.Run(RespondAsync);
    }

    public string CertificatePem => _certificate.ExportCertificatePem();

    /// <summary>Completes when lego asks for the validation.</summary>
    public Task Published => _published.Task;

    /// <summary>Returns the URL of the directory.</summary>
    public async Task<Uri> StartAsync(CancellationToken ct)
    {
        await _server.StartAsync(ct);
        return new(UrlOf("directory"));
    }

    /// <summary>Makes lego remove the record and exit.</summary>
    public void Release() => _released.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _certificate.Dispose();
    }

    private string UrlOf(string resource) => _server.Urls.First() + _prefix + resource;

    private async Task RespondAsync(HttpContext context)
    {
        string path = context.Request.Path.ToString();
        string resource = path.StartsWith(_prefix, StringComparison.Ordinal) ? path[_prefix.Length..] : "";
        if (resource == "challenge")
        {
            _published.TrySetResult();
        }
        else if (resource == "authorization" && Published.IsCompleted)
        {
            await _released
                .Task.WaitAsync(MaxHold, _time, context.RequestAborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (Describe(resource) is not { } body)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        IHeaderDictionary headers = context.Response.Headers;
        headers["Replay-Nonce"] = "unused";
        headers.Location = UrlOf(resource);
        headers.Link = $"<{UrlOf("authorization")}>;rel=\"up\"";
        headers.RetryAfter = PollSeconds;
        headers.ContentType = "application/json";
        await context.Response.WriteAsync(body.ToJsonString(), context.RequestAborted);
    }

    private JsonObject? Describe(string resource) =>
        resource switch
        {
            "directory" => new()
            {
                ["newNonce"] = UrlOf("nonce"),
                ["newAccount"] = UrlOf("account"),
                ["newOrder"] = UrlOf("order"),
            },
            "nonce" or "account" => new() { ["status"] = "valid" },
            "order" => new()
            {
                ["status"] = "pending",
                ["identifiers"] = new JsonArray(IdentifierOf(_host)),
                ["authorizations"] = new JsonArray((JsonNode)UrlOf("authorization")),
            },
            "authorization" => new()
            {
                ["status"] = _released.Task.IsCompleted ? "invalid" : "pending",
                ["identifier"] = IdentifierOf(DnsSolvers.DomainOf(_host)),
                ["wildcard"] = _host.StartsWith('*'),
                ["challenges"] = new JsonArray(Describe("challenge")),
            },
            "challenge" => new()
            {
                ["type"] = DnsSolvers.Challenge,
                ["status"] = "pending",
                ["url"] = UrlOf("challenge"),
                ["token"] = _token,
            },
            _ => null,
        };

    private static JsonObject IdentifierOf(string name) => new() { ["type"] = "dns", ["value"] = name };
}
