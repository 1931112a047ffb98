using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Containers.Images;
using Cluster.Containers.Registries;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.UnitTests.Rpc;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Containers.Registries;

public sealed class RegistryClientTests
{
    private const string Challenge = """realm="https://auth.example.org/token?a=b",service="example",scope="repository:web:pull" """;

    private static readonly ImageReference Image = ImageReference.Parse("registry.example.org/web:1").Value;

    [Fact]
    public async Task Gets_a_manifest_with_the_token_that_the_registry_asks_for_and_keeps_it()
    {
        List<string> asked = [];
        using RegistryClient client = Client(request =>
        {
            asked.Add($"{request.RequestUri} {request.Headers.Authorization}");
            if (request.RequestUri!.Host == "auth.example.org") return Answer("""{"token":"abc","expires_in":300}""");
            if (request.Headers.Authorization is not null) return Answer("{}");
            HttpResponseMessage error = new(HttpStatusCode.Unauthorized);
            error.Headers.WwwAuthenticate.Add(new AuthenticationHeaderValue("Bearer", Challenge));
            return error;
        });
        (DescriptorDocument descriptor, byte[] content) = await client.ManifestAsync(Image, null, CancellationToken.None);
        Assert.Equal(("{}", BlobDigest.Of("{}"u8), 2), (Encoding.UTF8.GetString(content), descriptor.Digest, descriptor.Size));
        await client.ManifestAsync(Image, null, CancellationToken.None);
        const string manifest = "https://registry.example.org/v2/web/manifests/1";
        Assert.Equal(
        [
            manifest + " ", "https://auth.example.org/token?a=b&service=example&scope=repository%3Aweb%3Apull ", manifest + " Bearer abc",
            manifest + " Bearer abc",
        ], asked);
    }

    /// <summary>Whatever it had said of how long the token counts.</summary>
    [Fact]
    public async Task Gets_another_token_when_the_registry_does_not_take_the_old_one_any_more()
    {
        int tokens = 0, accepted = 1;
        using RegistryClient client = Client(request =>
        {
            if (request.RequestUri!.Host == "auth.example.org") return Answer($$"""{"token":"{{++tokens}}","expires_in":3600}""");
            if (request.Headers.Authorization?.Parameter == $"{accepted}") return Answer("{}");
            HttpResponseMessage error = new(HttpStatusCode.Unauthorized);
            error.Headers.WwwAuthenticate.Add(new AuthenticationHeaderValue("Bearer", Challenge));
            return error;
        });
        await client.ManifestAsync(Image, null, CancellationToken.None);
        accepted = 2;
        await using Stream layer = await client.BlobAsync(Image, BlobDigest.Of("{}"u8), 0, CancellationToken.None);
        Assert.Equal(2, tokens);
    }

    [Theory]
    [InlineData("Bearer", Challenge, "Basic YTpi", "Bearer abc")]
    [InlineData("Basic", "realm=\"x\"", null, "Basic YTpi")]
    public async Task Shows_the_clusters_login_where_one_is_wanted(string scheme, string challenge, string? forToken, string forImage)
    {
        Registry known = new() { Name = "registry.example.org", User = "a", Password = "b" };
        using RegistryClient client = Client(request =>
        {
            if (request.RequestUri!.Host == "auth.example.org")
            {
                Assert.Equal(forToken, request.Headers.Authorization?.ToString());
                return Answer("""{"access_token":"abc"}""");
            }

            if (request.Headers.Authorization?.ToString() == forImage) return Answer("{}");
            HttpResponseMessage error = new(HttpStatusCode.Unauthorized);
            error.Headers.WwwAuthenticate.Add(new AuthenticationHeaderValue(scheme, challenge));
            return error;
        }, known);
        await client.ManifestAsync(Image, null, CancellationToken.None);
        await client.EnterAsync(known.Name, CancellationToken.None);
    }

    [Fact]
    public async Task Asks_mirrors_first_and_the_registry_itself_for_what_they_lack()
    {
        List<string> asked = [];
        Registry known = new() { Name = "registry.example.org", Mirrors = ["down.example.org", "near.example.org:5000"] };
        using RegistryClient client = Client(request =>
        {
            asked.Add(request.RequestUri!.ToString());
            if (request.RequestUri.Host == "down.example.org") throw new HttpRequestException("no route");
            bool isMissing =
                request.RequestUri.Host == "near.example.org" && request.RequestUri.AbsolutePath.Contains("/blobs/", StringComparison.Ordinal);
            return isMissing ? new HttpResponseMessage(HttpStatusCode.NotFound) : Answer("{}");
        }, known);
        MirroredRegistry mirrored = await MirroredRegistry.OfAsync(client, Image, NullLogger.Instance, CancellationToken.None);
        await mirrored.ManifestAsync(Image, null, CancellationToken.None);
        string blob = BlobDigest.Of("{}"u8);
        await using Stream content = await mirrored.BlobAsync(Image, blob, 0, CancellationToken.None);
        Assert.Equal(
        [
            "https://down.example.org/v2/web/manifests/1", "https://near.example.org:5000/v2/web/manifests/1",
            $"https://near.example.org:5000/v2/web/blobs/{blob}", $"https://registry.example.org/v2/web/blobs/{blob}",
        ], asked);

        // What broke off comes from elsewhere, and after something wrong all does.
        asked.Clear();
        await using Stream rest = await mirrored.BlobAsync(Image, blob, 1, CancellationToken.None);
        Assert.True(mirrored.LeaveMirrors());
        await mirrored.ManifestAsync(Image, null, CancellationToken.None);
        Assert.Equal([$"https://registry.example.org/v2/web/blobs/{blob}", "https://registry.example.org/v2/web/manifests/1"], asked);
        Assert.False(mirrored.LeaveMirrors());
    }

    [Fact]
    public async Task Trusts_a_registry_by_the_certificates_that_the_cluster_has_for_it()
    {
        using ECDsa key = ECDsa.Create();
        using X509Certificate2 root = new CertificateRequest("CN=own", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        Registry known = new() { Name = "registry.example.org", Roots = root.ExportCertificatePem() };
        using RegistryClient client = new(
            roots => new Handler(_ => roots?.Any(other => other.RawData.AsSpan().SequenceEqual(root.RawData)) == true
                ? Answer("{}")
                : throw new HttpRequestException(HttpRequestError.SecureConnectionError, "not trusted")),
            (query, _) => Task.FromResult(RegistryAccess.Of(query.Registry == known.Name ? known : null)),
            TimeProvider.System);
        await client.ManifestAsync(Image, null, CancellationToken.None);
        RegistryException other = await Assert.ThrowsAsync<RegistryException>(
            () => client.ManifestAsync(ImageReference.Parse("other.example.org/web:1").Value, null, CancellationToken.None));
        Assert.Equal(
            "other.example.org cannot be reached: not trusted; 'cluster registry login --ca-cert' makes nodes trust it", other.Message);
    }

    [Theory]
    [InlineData(HttpRequestError.NameResolutionError, "Name or service not known", "registry.example.org: no DNS response")]
    [InlineData(
        HttpRequestError.SecureConnectionError, "Cannot determine the frame size or a corrupted frame was received.",
        "registry.example.org cannot be reached: it serves HTTP, not HTTPS; "
            + "'cluster registry login --insecure registry.example.org' makes nodes use it without TLS")]
    [InlineData(HttpRequestError.ConnectionError, "Connection refused", "registry.example.org cannot be reached: Connection refused")]
    public async Task Says_in_a_few_words_why_a_registry_cannot_be_reached(HttpRequestError kind, string cause, string expected)
    {
        using RegistryClient client = new(
            _ => new Handler(_ => throw new HttpRequestException(kind, "in the framework's words", new IOException(cause))),
            (_, _) => Task.FromResult(RegistryAccess.None),
            TimeProvider.System);
        Assert.Equal(
            expected, (await Assert.ThrowsAsync<RegistryException>(() => client.ManifestAsync(Image, null, CancellationToken.None))).Message);
    }

    /// <summary>Whoever poses as a registry would choose what this machine's root asks for.</summary>
    [Fact]
    public async Task Asks_no_address_that_a_registrys_certificate_names()
    {
        using TcpListener named = new(IPAddress.Loopback, 0);
        named.Start();
        await using RpcTestServer server = await RpcTestServer.StartAsync();
        server.ServerCertificate = new TestAuthority("unknown").IssueServer("registry", $"http://{named.LocalEndpoint}/issuer.crt");
        Registry known = new() { Name = $"localhost:{server.TlsPort}", Roots = server.Authority.RootPem };
        using RegistryClient client = new((_, _) => Task.FromResult(RegistryAccess.Of(known)), TimeProvider.System);
        ImageReference image = ImageReference.Parse($"{known.Name}/web:1").Value;
        await Assert.ThrowsAsync<RegistryException>(() => client.ManifestAsync(image, null, CancellationToken.None));
        Assert.False(named.Pending());
    }

    [Fact]
    public async Task Sends_nobody_to_an_unprotected_place_for_a_token()
    {
        List<string> asked = [];
        using RegistryClient client = Client(request =>
        {
            asked.Add(request.RequestUri!.Host);
            HttpResponseMessage error = new(HttpStatusCode.Unauthorized);
            error.Headers.WwwAuthenticate.Add(new AuthenticationHeaderValue("Bearer", "realm=\"http://other.example.org/\""));
            return error;
        });
        await Assert.ThrowsAsync<RegistryException>(() => client.ManifestAsync(Image, null, CancellationToken.None));
        Assert.Equal(["registry.example.org"], asked);
    }

    [Theory]
    [InlineData(HttpStatusCode.PartialContent, "56789")]
    [InlineData(HttpStatusCode.OK, "0123456789")]
    public async Task Reads_a_blob_from_an_offset_whether_the_registry_can_or_not(HttpStatusCode status, string body)
    {
        using RegistryClient client = Client(request =>
        {
            Assert.Equal("bytes=5-", request.Headers.Range!.ToString());
            return Answer(body, status);
        });
        using StreamReader reader = new(await client.BlobAsync(Image, "sha256:x", 5, CancellationToken.None));
        Assert.Equal("56789", await reader.ReadToEndAsync());
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound, """{"errors":[{"code":"MANIFEST_UNKNOWN","message":"manifest unknown"}]}""", false,
        "registry.example.org does not have it (manifest unknown)")]
    [InlineData(HttpStatusCode.Forbidden, "<html>", false,
        "registry.example.org does not have it, or not for everybody: see 'cluster registry login'")]
    [InlineData(
        HttpStatusCode.TooManyRequests, """{"errors":[{"message":"slow down"}]}""", true, "registry.example.org responded with 429 (slow down)")]
    [InlineData(HttpStatusCode.BadGateway, "", true, "registry.example.org responded with 502")]
    public async Task Says_why_there_is_no_image(HttpStatusCode status, string body, bool isTemporary, string message)
    {
        using RegistryClient client = Client(_ => Answer(body, status));
        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => client.ManifestAsync(Image, null, CancellationToken.None));
        Assert.Equal((isTemporary, message), (error.IsTemporary, error.Message));
    }

    [Fact]
    public async Task Refuses_another_manifest_than_the_digest_says()
    {
        using RegistryClient client = Client(_ => Answer("{}"));
        await Assert.ThrowsAsync<ImageFormatException>(() => client.ManifestAsync(Image, BlobDigest.Of("other"u8), CancellationToken.None));
    }

    [Theory]
    [InlineData("nginx", "https://registry-1.docker.io/v2/library/nginx/")]
    [InlineData("registry.example.org:5000/a/b", "https://registry.example.org:5000/v2/a/b/")]
    [InlineData("localhost:5000/a", "https://localhost:5000/v2/a/ http://localhost:5000/v2/a/")]
    [InlineData("127.0.0.1:443/a", "https://127.0.0.1/v2/a/ http://127.0.0.1:443/v2/a/")]
    public void Knows_where_registries_are(string image, string addresses) =>
        Assert.Equal(addresses, string.Join(' ', RegistryAddress.Of(ImageReference.Parse(image).Value)));

    internal static RegistryClient Client(Func<HttpRequestMessage, HttpResponseMessage> answer, Registry? known = null) =>
        new(_ => new Handler(answer), (_, _) => Task.FromResult(RegistryAccess.Of(known)), TimeProvider.System);

    private static HttpResponseMessage Answer(string body, HttpStatusCode status = HttpStatusCode.OK) =>
        new(status) { Content = new StringContent(body, Encoding.UTF8, "application/json") };

    private sealed class Handler(Func<HttpRequestMessage, HttpResponseMessage> answer) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(answer(request));
    }
}
