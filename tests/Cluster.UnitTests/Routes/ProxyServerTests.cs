using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Metrics;
using Cluster.Proxy.Hosting;
using Xunit;

namespace Cluster.UnitTests.Routes;

public sealed class ProxyServerTests : RunningProxy
{
    private const string Password = "open sesame, a long password";

    [Fact]
    public async Task Counts_a_request_that_its_client_gave_up_as_a_slow_response()
    {
        await RouteAsync("a.org");
        using CancellationTokenSource patience = new();
        Task<HttpResponseMessage> request = Client.GetAsync("http://a.org/silent", patience.Token);
        while ((await ReadCountersAsync()).Counters[^1].InProgress == 0) await Task.Delay(10);
        await Task.Delay(TimeSpan.FromSeconds(1.5));
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        while ((await ReadCountersAsync()).Counters[^1].Buckets.Sum() == 0) await Task.Delay(10, limit.Token);
        Cluster.Api.V1.ProxyCounters task = (await ReadCountersAsync()).Counters[^1];
        Assert.Equal((1, 0), (task.Buckets.Skip(10).Sum(), task.Errors));
    }

    [Theory]
    [InlineData("$apr1$abcdefgh$8nIx0NIQTwPxHZUGp4yyB1")]
    [InlineData("$2y$04$abcdefghijklmnopqrstuuR5NwFqdGph54Ni.TK2O9u0qtmaq0r86")]
    [InlineData("{SHA}59ViFVYm7JRwES2o4VipywedhmA=")]
    public async Task Asks_for_the_password(string hash)
    {
        await RouteAsync($"a.org,auth=ann:{hash}");
        Assert.Equal(401, await StatusAsync("http://a.org/"));
        foreach ((string login, int status) in new[] { ($"ann:{Password}", 200), ("ann:wrong", 401),
            ($"bob:{Password}", 401), ("ann:", 401) })
        {
            Client.DefaultRequestHeaders.Authorization =
                new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
            Assert.Equal(status, await StatusAsync("http://a.org/"));
        }
    }

    [Theory]
    [InlineData("http://a.org/apiary?x=%20", "/site/apiary?x=%20")]
    [InlineData("https://a.org/api/users?x", "/users?x")]
    [InlineData("http://A.org./api", "/")]
    [InlineData("http://a.org/api/v2", "/exact/api/v2")]
    [InlineData("https://shop.a.org/api", "/wild/api")]
    [InlineData("http://deep.shop.a.org/", "/any/")]
    public async Task Chooses_the_narrowest_host_and_the_longest_path(string url, string target)
    {
        await RouteAsync("*,prefix=/any", "*.a.org,prefix=/wild", "a.org,prefix=/site", "a.org/api,strip",
            "a.org/api/v2,exact,prefix=/exact");
        Assert.Equal($"127.0.0.1 {target} 0", await Client.GetStringAsync(url));
    }

    [Theory]
    [InlineData("a.org,tls=required", "https://a.org/x?y", 301)]
    [InlineData("a.org,redirect=https://b.org/new", "https://b.org/new/x?y", 302)]
    [InlineData(
        "a.org,redirect-from=^http://a.org/(x),redirect=http://b.org/${1}x,permanent", "http://b.org/xx?y", 301)]
    [InlineData("a.org,allow=10.0.0.0/8", null, 403)]
    [InlineData("a.org,allow=127.0.0.9/8,deny=127.0.0.1", null, 403)]
    [InlineData("a.org,allow=127.0.0.9/8", null, 200)]
    [InlineData("b.org", null, 404)]
    public async Task Answers_by_itself(string route, string? location, int status)
    {
        await RouteAsync(route);
        using HttpResponseMessage response = await Client.GetAsync("http://a.org/x?y");
        Assert.Equal((status, location), ((int)response.StatusCode, response.Headers.Location?.OriginalString));
    }

    [Theory]
    [InlineData("//login")]
    [InlineData("/./login")]
    [InlineData("/%6cogin")]
    [InlineData("/x/%2e%2e/login")]
    public async Task Redirects_every_spelling_of_a_path(string path)
    {
        await RouteAsync("a.org,redirect-from=^http://a.org/login,redirect=https://a.org/login");
        string response = await SendAsync(80, $"GET {path}?next=//a HTTP/1.1\r\nHost: a.org\r\nConnection: close\r\n\r\n");
        Assert.Contains("Location: https://a.org/login?next=//a\r\n", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wider_route_does_not_serve_a_guarded_path_without_tls()
    {
        await RouteAsync("a.org", "a.org/admin,tls=required,allow=10.0.0.1");
        Assert.Equal((403, 403), (await StatusAsync("http://a.org/admin"), await StatusAsync("https://a.org/admin")));
    }

    [Fact]
    public async Task Tells_the_task_the_true_client_and_changes_headers()
    {
        await RouteAsync(
            "a.org,request-header=X-Tier:gold,request-header=X-Secret:,response-header=Server:,response-header=X-Frame-Options:DENY");
        foreach (string name in (string[])["X-Forwarded-For", "X-Real-Ip", "X-Secret", "X-Tier"])
            Client.DefaultRequestHeaders.Add(name, "10.6.6.6");
        using HttpResponseMessage response = await Client.GetAsync("https://a.org/");
        string[] names = ["Got-X-Forwarded-For", "Got-X-Real-Ip", "Got-X-Forwarded-Proto", "Got-Host", "Got-X-Tier",
            "X-Frame-Options"];
        Assert.Equal(
            ["127.0.0.1", "127.0.0.1", "https", "a.org", "gold", "DENY"], names.SelectMany(response.Headers.GetValues));
        Assert.False(response.Headers.Contains("Got-X-Secret") || response.Headers.Contains("Server"));
    }

    [Fact]
    public async Task Sends_a_body_to_another_task_if_the_first_refuses_the_connection()
    {
        await RouteAsync([1, 3], "a.org");
        for (int i = 0; i < 4; i++)
        {
            using HttpResponseMessage response = await Client.PostAsync("http://a.org/", new StringContent("order"));
            Assert.Equal("127.0.0.1 / 5", await response.Content.ReadAsStringAsync());
        }

        MetricsText text = new();
        ProxyMetrics.Write(text, await ReadCountersAsync());
        string[] lines = text.ToString().Split('\n');
        Assert.Contains("cluster_route_errors_total{service=\"web\"} 0", lines);
        Assert.Contains(lines, static line =>
            line.StartsWith("cluster_route_task_errors_total", StringComparison.Ordinal) && line[^1] != '0');
    }

    [Fact]
    public async Task Never_repeats_a_request_that_may_have_had_an_effect()
    {
        await RouteAsync([1, 2], "a.org");
        using HttpResponseMessage response = await Client.PostAsync("http://a.org/drop", new StringContent("order"));
        Assert.Equal((HttpStatusCode.BadGateway, 1), (response.StatusCode, Dropped));
        Assert.Equal(502, await StatusAsync("http://a.org/drop"));
        Assert.True(Dropped >= 4);
    }

    [Fact]
    public async Task Keeps_a_request_that_a_task_did_not_survive_from_the_last_task()
    {
        await RouteAsync([1, 2], "a.org");
        Assert.Equal(502, await StatusAsync("http://a.org/drop"));
        Assert.Single(DroppingTasks.Distinct());
    }

    [Fact]
    public async Task Repeats_a_request_on_the_last_task_if_its_url_was_answered_before()
    {
        await RouteAsync([1, 2], "a.org");
        Client.DefaultRequestHeaders.Add("Drop-At", "nowhere");
        Assert.Equal(200, await StatusAsync("http://a.org/page"));
        Client.DefaultRequestHeaders.Remove("Drop-At");
        Client.DefaultRequestHeaders.Add("Drop-At", "127.0.0.1");
        for (int i = 0; i < 4; i++) Assert.StartsWith("127.0.0.2 ", await Client.GetStringAsync("http://a.org/page"), StringComparison.Ordinal);
        Assert.NotEmpty(DroppingTasks);
    }

    [Fact]
    public async Task Keeps_a_client_with_its_task_until_that_leaves()
    {
        await RouteAsync([1, 2], "a.org,sticky");
        string first = await Client.GetStringAsync("http://a.org/");
        for (int i = 0; i < 3; i++) Assert.Equal(first, await Client.GetStringAsync("http://a.org/"));
        await RouteAsync([first[8] == '1' ? 2 : 1], "a.org,sticky");
        Assert.NotEqual(first, await Client.GetStringAsync("http://a.org/"));
        await RouteAsync([], "a.org,sticky");
        Assert.Equal(503, await StatusAsync("http://a.org/"));
    }

    [Theory]
    [InlineData("ws://a.org/", 1)]
    [InlineData("wss://a.org/", 2)]
    public async Task A_websocket_outlives_the_removal_of_its_task(string url, int version)
    {
        await RouteAsync("a.org");
        using ClientWebSocket socket = new();
        socket.Options.HttpVersion = version == 2 ? HttpVersion.Version20 : HttpVersion.Version11;
        await socket.ConnectAsync(new Uri(url), Client, default);
        await RouteAsync([2], "a.org");
        await socket.SendAsync("hello"u8.ToArray(), WebSocketMessageType.Text, true, default);
        Assert.Equal(5, (await socket.ReceiveAsync(new byte[10], default)).Count);
    }

    [Fact]
    public async Task Passes_events_on_at_once_and_ends_a_silent_request()
    {
        await RouteAsync("a.org", "a.org/silent,timeout=50ms");
        using StreamReader events = new(await Client.GetStreamAsync("http://a.org/events"));
        Assert.Equal("data: first", await events.ReadLineAsync());
        Assert.Equal(504, await StatusAsync("http://a.org/silent"));
        LastEvent.SetResult();
    }

    [Fact]
    public async Task Speaks_http2_to_a_task_for_grpc()
    {
        await RouteAsync($"a.org,port={GrpcPort}");
        Client.DefaultRequestVersion = HttpVersion.Version20;
        using HttpResponseMessage response =
            await Client.PostAsync("https://a.org/shop.Cart/Add",
                new StringContent("12345", new MediaTypeHeaderValue("application/grpc")));
        Assert.Equal(["0"], response.TrailingHeaders.GetValues("grpc-status"));
    }

    [Fact]
    public async Task Passes_tls_through_by_name_and_tcp_by_port()
    {
        await RouteAsync($"own.org,tls=passthrough,port={TlsPort}", $"a.org,scheme=https,port={TlsPort}", "tcp:5432");
        using HttpResponseMessage passed = await Client.GetAsync("https://own.org/"),
        ended = await Client.GetAsync("https://a.org/");
        Assert.Equal((true, false), (passed.Headers.Contains("Got-Host"), passed.Headers.Contains("Got-X-Real-Ip")));
        Assert.True(ended.Headers.Contains("Got-X-Real-Ip"));
        Assert.EndsWith(
            "127.0.0.1 /raw 0", await SendAsync(5432, "GET /raw HTTP/1.0\r\n\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Answers_both_challenges_in_spite_of_guards()
    {
        Assert.Equal("token", (await RouteAsync("a.org,tls=required,allow=10.0.0.1")).Challenge);
        Assert.Equal("token.account", await Client.GetStringAsync("http://a.org/.well-known/acme-challenge/token"));
        await using SslStream tls = new(await ConnectAsync(443), false, static (_, shown, _, _) =>
            ((X509Certificate2)shown!).Extensions["1.3.6.1.5.5.7.1.31"] is { Critical: true });
        await tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "a.org", ApplicationProtocols = [new("acme-tls/1")] });
        Assert.Equal("acme-tls/1", tls.NegotiatedApplicationProtocol.ToString());
    }

    private async Task<int> StatusAsync(string url)
    {
        using HttpResponseMessage response = await Client.GetAsync(url);
        return (int)response.StatusCode;
    }
}
