using System.Net;
using Cluster.Agent.Runtime;
using Cluster.Api.Errors;
using Cluster.Containers.Containerd;
using Cluster.Containers.Registries;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Testing;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Containers.Registries;

/// <summary>Headers, mirrors and proxies on the way to a registry.</summary>
public sealed class RegistryTransportTests
{
    private static readonly CancellationToken Ct = CancellationToken.None;

    [Fact]
    public async Task Sends_a_user_agent_and_no_cookies()
    {
        string address = $"localhost:{FreePorts.Next()}";
        using HttpListener registry = new() { Prefixes = { $"http://{address}/" } };
        registry.Start();
        using RegistryClient client = new((_, _) => Task.FromResult(RegistryAccess.None), TimeProvider.System);
        for (int i = 0; i < 2; i++)
        {
            Task pulling = client.ManifestAsync(ImageReference.Parse($"{address}/web").Value, null, Ct);
            Task<HttpListenerContext> arriving = registry.GetContextAsync();
            Assert.Same(arriving, await Task.WhenAny(arriving, pulling));
            HttpListenerContext context = await arriving;
            Assert.StartsWith("clusterd/", context.Request.UserAgent, StringComparison.Ordinal);
            Assert.Null(context.Request.Headers["Cookie"]);
            context.Response.AddHeader("Set-Cookie", "sid=1; Path=/");
            context.Response.Close();
            await pulling;
        }
    }

    [Fact]
    public async Task Keeps_the_path_of_a_mirror_and_reports_its_failure()
    {
        List<string> asked = [];
        using RegistryClient client = RegistryClientTests.Client(
            request =>
            {
                asked.Add(request.RequestUri!.ToString());
                return new HttpResponseMessage(HttpStatusCode.BadGateway);
            },
            new Registry { Name = "docker.io", Mirrors = ["near.test/hub/cache"] }
        );
        ImageReference image = ImageReference.Parse("nginx:1").Value;
        MirroredRegistry source = await MirroredRegistry.OfAsync(client, image, NullLogger.Instance, Ct);

        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() =>
            source.ManifestAsync(image, null, Ct)
        );

        Assert.Equal("https://near.test/v2/hub/cache/library/nginx/manifests/1", asked[0]);
        Assert.Equal(
            "docker.io responded with 502; mirror near.test/hub/cache: near.test responded with 502",
            error.Message
        );
    }

    [Fact]
    public void An_error_of_containerd_does_not_blame_the_leader()
    {
        RuntimeException failure = ContainerdFailure.Of(
            "pull an image",
            new RpcException(new(StatusCode.Unknown, "bad gzip"))
        );

        string text = RpcErrorText.Of(new RpcException(new(StatusCode.Unavailable, failure.Message)));

        Assert.Equal("pull an image: containerd: bad gzip (Unknown)", text);
    }

    [Fact]
    public void A_lost_node_does_not_blame_the_leader() =>
        Assert.Equal(
            RpcErrorText.NodeLost,
            RpcErrorText.Of(new RpcException(new(StatusCode.Unavailable, RpcErrorText.NodeLost)))
        );

    [Theory]
    [InlineData("", "https://example.org", false)]
    [InlineData("", "https://localhost:5000", true)]
    [InlineData("", "https://127.0.0.2", true)]
    [InlineData("", "https://[::1]:5000", true)]
    [InlineData("*", "https://example.org", true)]
    [InlineData("other.test, Example.org", "https://example.org", true)]
    [InlineData("example.org", "https://a.b.example.org:5000", true)]
    [InlineData("example.org", "https://badexample.org", false)]
    [InlineData(".example.org", "https://example.org", false)]
    [InlineData(".example.org", "https://a.example.org", true)]
    [InlineData("*.example.org", "https://a.example.org", true)]
    [InlineData("*.example.org", "https://example.org", false)]
    [InlineData("example.org:443", "https://example.org", true)]
    [InlineData("example.org:5000", "https://example.org", false)]
    [InlineData("192.0.2.7", "https://192.0.2.7:5000", true)]
    [InlineData("192.0.2.7:5001", "https://192.0.2.7:5000", false)]
    [InlineData("192.0.2.9/25", "https://192.0.2.127", true)]
    [InlineData("192.0.2.0/25", "https://192.0.2.128", false)]
    [InlineData("192.0.2.0/99,:,/", "https://192.0.2.0", false)]
    [InlineData("0.0.0.0/0", "https://example.org", false)]
    [InlineData("2001:db8::/32", "https://[2001:db8::1]", true)]
    [InlineData("2001:db8::1", "https://[2001:db8::1]", true)]
    [InlineData("[2001:db8::1]:5000", "https://[2001:db8::1]:5000", true)]
    public void Reads_no_proxy_as_docker_does(string exceptions, string destination, bool isDirect)
    {
        Dictionary<string, string> variables = new() { ["HTTPS_PROXY"] = "proxy.test:3128", ["no_proxy"] = exceptions };

        EnvironmentProxy proxy = new(variables.GetValueOrDefault);

        Assert.Equal(isDirect, proxy.IsBypassed(new Uri(destination)));
    }

    [Fact]
    public void Gives_each_scheme_its_proxy_and_each_proxy_its_login()
    {
        Dictionary<string, string> variables = new()
        {
            ["HTTPS_PROXY"] = "http://alice:p%40ss@secure.test:3128",
            ["https_proxy"] = "ignored.test",
            ["http_proxy"] = "plain.test:8080",
        };
        EnvironmentProxy proxy = new(variables.GetValueOrDefault);

        Uri secure = proxy.GetProxy(new Uri("https://example.org"))!;
        Uri plain = proxy.GetProxy(new Uri("http://example.org"))!;

        Assert.Equal(("http://secure.test:3128/", "http://plain.test:8080/"), (secure.ToString(), plain.ToString()));
        Assert.Equal("p@ss", proxy.Credentials!.GetCredential(secure, "Basic")!.Password);
        Assert.Null(proxy.Credentials.GetCredential(plain, "Basic"));
        Assert.True(new EnvironmentProxy(_ => null).IsBypassed(new Uri("https://example.org")));
    }
}
