using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Manager.Routes;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Cluster.UnitTests.Routes.Certificates;

/// <summary>An ACME server that verifies nothing, follows the test's clock, and fails on request.</summary>
internal sealed class FakeAcmeServer(TimeProvider time) : IAsyncDisposable
{
    /// <summary>The identifier of the first order's certificate: the example of RFC 9773, 4.1.</summary>
    public const string FirstRenewalId = "aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE";

    private readonly Lock _lock = new();
    private WebApplication _server = null!;

    public string Pem { get; } = TestCertificates.ForLoopback();

    public string DirectoryUrl => UrlOf("directory");

    /// <summary>All requests for new orders, including refused ones.</summary>
    public ConcurrentQueue<Order> Orders { get; } = new();

    /// <summary>By step and host, as in "certificate a.test". Each fault happens once.</summary>
    public ConcurrentDictionary<string, (int Status, string RetryAfter)> Faults { get; } = new();

    /// <summary>Hosts that begin with this are never validated.</summary>
    private const string StuckPrefix = "stuck";

    public bool IsIssuing { get; set; } = true;

    public bool HasRevokedFirst { get; set; }

    public async Task StartAsync()
    {
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(TimeSpan.Zero);
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(X509Certificate2.CreateFromPem(Pem, Pem)))
        );
        _server = builder.Build();
        _server.Run(RespondAsync);
        await _server.StartAsync();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private string UrlOf(string step, int order = -1) => $"{_server.Urls.First()}/{step}/{order}";

    private async Task RespondAsync(HttpContext context)
    {
        JsonNode? signed = HttpMethods.IsPost(context.Request.Method)
            ? await JsonNode.ParseAsync(context.Request.Body)
            : null;
        JsonNode? payload = $"{signed?["payload"]}" is { Length: > 0 } text
            ? JsonNode.Parse(Base64Url.DecodeFromChars(text))
            : null;
        context.Response.Headers["Replay-Nonce"] = "nonce";
        context.Response.Headers.Date = time.GetUtcNow().ToString("R");
        string body;
        lock (_lock)
        {
            body = Respond(context.Request.Path.Value!.Split('/'), payload, context.Response);
        }

        await context.Response.WriteAsync(body);
    }

    private string Respond(string[] path, JsonNode? payload, HttpResponse response)
    {
        string step = path[1];
        int index = int.Parse(path[2], CultureInfo.InvariantCulture);
        if (step == "new")
        {
            index = Orders.Count;
            Orders.Enqueue(
                new($"{payload!["identifiers"]![0]!["value"]}", $"{payload["profile"]}", $"{payload["replaces"]}")
            );
        }

        Order? order = Orders.ElementAtOrDefault(index);
        if (Faults.TryRemove($"{step} {order?.Host}".Trim(), out var fault))
        {
            response.StatusCode = fault.Status;
            response.Headers.RetryAfter = fault.RetryAfter;
            return """{"detail":"not now\u001b[2J"}""";
        }

        response.Headers.Location = UrlOf("order", index);
        if (order is not null)
        {
            return Advance(order, index, step, payload, response);
        }

        if (step == "renewal")
        {
            DateTimeOffset start = time.GetUtcNow().AddDays(HasRevokedFirst && path[3] == FirstRenewalId ? -2 : 60);
            return $$$"""{"suggestedWindow":{"start":"{{{start:O}}}","end":"{{{start.AddDays(1):O}}}"}}""";
        }

        return $$"""
            {
              "newNonce": "{{UrlOf("nonce")}}", "newAccount": "{{UrlOf("account")}}", "newOrder": "{{UrlOf("new")}}",
              "renewalInfo": "{{UrlOf("renewal")}}", "meta": { "profiles": { "shortlived": "six days" } }
            }
            """;
    }

    private string Advance(Order order, int index, string step, JsonNode? payload, HttpResponse response)
    {
        switch (step)
        {
            case "challenge":
                order.IsValidated = !order.Host.StartsWith(StuckPrefix, StringComparison.Ordinal);
                return "{}";
            case "authorization":
                string challenge = $"\"token\": \"t{index}\", \"url\": \"{UrlOf("challenge", index)}\"";
                return $$"""
                    {
                      "status": "{{(order.IsValidated ? "valid" : "pending")}}",
                      "challenges": [ { "type": "http-01", {{challenge}} }, { "type": "tls-alpn-01", {{challenge}} } ]
                    }
                    """;
            case "finalize":
                order.Certificate = Issue(order, index, $"{payload!["csr"]}");
                return "{}";
            case "certificate":
                return order.Certificate!;
            default:
                string finalized = IsIssuing ? "valid" : "processing";
                response.Headers.RetryAfter = "3600";
                return $$"""
                    {
                      "status": "{{(order.Certificate is null ? "ready" : finalized)}}",
                      "authorizations": [ "{{UrlOf("authorization", index)}}" ],
                      "finalize": "{{UrlOf("finalize", index)}}", "certificate": "{{UrlOf("certificate", index)}}"
                    }
                    """;
        }
    }

    private string Issue(Order order, int index, string csr)
    {
        var request = CertificateRequest.LoadSigningRequest(Base64Url.DecodeFromChars(csr), HashAlgorithmName.SHA256);
        byte[] authority = Convert.FromHexString("69885B6B87464041E1B37B847BA0AE2CDE01C8D4");
        request.CertificateExtensions.Add(SiteRoot.NamesOf(order.Host));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(authority)
        );
        using ECDsa key = SiteRoot.NewKey();
        DateTimeOffset now = time.GetUtcNow();
        byte[] serial = [0x87, 0x65, 0x43, (byte)(0x21 + index)];
        using X509Certificate2 issued = request.Create(
            new X500DistinguishedName("CN=fake"),
            X509SignatureGenerator.CreateForECDsa(key),
            now,
            now.AddDays(90),
            serial
        );
        return issued.ExportCertificatePem();
    }

    internal sealed record Order(string Host, string Profile, string Replaces)
    {
        public bool IsValidated { get; set; }

        public string? Certificate { get; set; }
    }
}
