using System.Net;
using Cluster.Containers.Registries;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Xunit;

namespace Cluster.UnitTests.Containers.Registries;

/// <summary>Registries without TLS, with identity tokens, with redirects, and busy ones.</summary>
public sealed class RegistryDialectTests
{
    private const string Name = "registry.example.org", Manifest = Name + "/v2/web/manifests/1";

    private static readonly ImageReference Image = ImageReference.Parse(Name + "/web:1").Value;
    private static readonly Registry Alice = new() { Name = Name, User = "a", Password = "b" };

    private readonly List<string> _asked = [];

    [Theory]
    [InlineData(HttpRequestError.SecureConnectionError, "Cannot determine the frame size")]
    [InlineData(HttpRequestError.ConnectionError, "Connection refused")]
    public async Task Uses_plain_http_only_where_the_cluster_says_so(HttpRequestError kind, string cause)
    {
        await Assert.ThrowsAsync<RegistryException>(() => GetAsync(Alice, Answer));
        Assert.Equal([$"https://{Manifest} "], _asked);
        _asked.Clear();
        await GetAsync(Alice with { IsInsecure = true }, Answer);
        Assert.Equal(
            [$"https://{Manifest} ", $"http://{Manifest} ", $"http://{Name}/token?service=s&scope=repository%3Aweb%3Apull Basic YTpi",
            $"http://{Manifest} Bearer abc"],
            _asked);

        HttpResponseMessage Answer(HttpRequestMessage request) => request.RequestUri!.Scheme == "https"
            ? throw new HttpRequestException(kind, "failed", new IOException(cause))
            : WithToken(request, $"http://{Name}/token");
    }

    [Fact]
    public async Task A_bad_certificate_is_no_reason_to_leave_out_tls()
    {
        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => GetAsync(
            Alice with { IsInsecure = true }, _ =>
                throw new HttpRequestException(HttpRequestError.SecureConnectionError, "not trusted")));
        Assert.Contains("--ca-cert", error.Message, StringComparison.Ordinal);
        Assert.Single(_asked);
    }

    [Fact]
    public async Task Exchanges_an_identity_token_as_oauth_has_it()
    {
        string? form = null;
        await GetAsync(Alice with { User = Registry.IdentityTokenUser, Password = "t+1" }, request =>
        {
            if (request.Method == HttpMethod.Post) form = new StreamReader(request.Content!.ReadAsStream()).ReadToEnd();
            return WithToken(request, "https://auth.example.org/token");
        });
        Assert.Equal("service=s&scope=repository%3Aweb%3Apull&grant_type=refresh_token&refresh_token=t%2B1&client_id=cluster", form);
        Assert.Equal(
            [$"https://{Manifest} ", "https://auth.example.org/token ", $"https://{Manifest} Bearer abc"], _asked);
    }

    /// <summary>The handler does as the framework's: it changes the request's address and drops its login.</summary>
    [Theory]
    [InlineData(Name, true)]
    [InlineData("other.example.org", false)]
    public async Task Shows_the_login_after_a_redirect_only_to_the_registry_itself(string host, bool isShown)
    {
        Exception? error = await Record.ExceptionAsync(() => GetAsync(Alice, request =>
        {
            if (request.RequestUri!.AbsolutePath.StartsWith("/v2/", StringComparison.Ordinal))
                (request.RequestUri, request.Headers.Authorization) = (new Uri($"https://{host}/moved"), null);
            return WithToken(request, $"https://{host}/token");
        }));
        Assert.Equal(isShown, error is null);
        Assert.Equal(isShown, _asked.Exists(line => line.Contains("Basic", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(0, 2, 3, null)]
    [InlineData(0, 9, 4, "registry.example.org responded with 429, and asks to retry in 0 s")]
    [InlineData(3600, 1, 1, "registry.example.org responded with 429, and asks to retry in 3600 s")]
    public async Task Obeys_retry_after(int seconds, int refusals, int requests, string? message)
    {
        Exception? error = await Record.ExceptionAsync(() => GetAsync(null, _ => _asked.Count > refusals
            ? new HttpResponseMessage { Content = new StringContent("{}") }
            : new HttpResponseMessage(
                HttpStatusCode.TooManyRequests) { Headers = { RetryAfter = new(TimeSpan.FromSeconds(seconds)) } }));
        Assert.Equal((requests, message), (_asked.Count, error?.Message));
    }

    private static HttpResponseMessage WithToken(HttpRequestMessage request, string realm)
    {
        if (request.RequestUri!.AbsolutePath == "/token")
            return new() { Content = new StringContent("""{"access_token":"abc"}""", null, "application/json") };
        if (request.Headers.Authorization?.Parameter == "abc") return new() { Content = new StringContent("{}") };
        return new(HttpStatusCode.Unauthorized)
        {
            Headers = { WwwAuthenticate = { new("Bearer", $"realm=\"{realm}\",service=s") } },
        };
    }

    private async Task GetAsync(Registry? known, Func<HttpRequestMessage, HttpResponseMessage> answer)
    {
        using RegistryClient client = RegistryClientTests.Client(request =>
        {
            _asked.Add($"{request.RequestUri} {request.Headers.Authorization}");
            return answer(request);
        }, known);
        await client.ManifestAsync(Image, null, CancellationToken.None);
    }
}
