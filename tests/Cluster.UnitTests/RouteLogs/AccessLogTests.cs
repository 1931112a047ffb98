using System.Net;
using Cluster.Model.Ids;
using Cluster.Model.Routes;
using Cluster.Proxy.Http;
using Cluster.Proxy.RouteLogs;
using Cluster.Testing;
using Cluster.UnitTests.Routes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.RouteLogs;

/// <summary>What a running proxy logs.</summary>
public sealed class AccessLogTests : RunningProxy
{
    private const string Rest = " HTTP/1.1\r\nHost: a.org\r\nConnection: close\r\n";

    [Fact]
    public async Task Logs_a_request_as_the_client_sent_it_but_without_secrets()
    {
        await RouteAsync("a.org/api,strip,request-header=Host:inner.org");
        Client.DefaultRequestVersion = HttpVersion.Version20;
        Client.DefaultRequestHeaders.Add("User-Agent", "test/1");
        Client.DefaultRequestHeaders.Add("Authorization", "Bearer SECRET");
        string body = await Client.GetStringAsync("https://a.org/api/a%20b?token=SECRET");

        V1.RouteLogEntry entry = Assert.Single(await WaitForAsync(1));
        V1.RouteLogEntry expected = new()
        {
            Client = "127.0.0.1",
            Scheme = "https",
            Host = "a.org",
            Method = "GET",
            Path = "/api/a%20b",
            Protocol = "HTTP/2",
            Status = 200,
            Bytes = body.Length,
            UserAgent = "test/1",
            Service = "web",
            ServiceId = new ServiceId(1).ToString(),
            TaskId = new TaskId(1).ToString(),
            AtTicks = entry.AtTicks,
            DurationTicks = entry.DurationTicks,
            NextOffset = entry.NextOffset,
        };
        Assert.Equal(expected, entry);
        Assert.True(entry.DurationTicks > 0);
    }

    [Theory]
    [InlineData("b.org", "GET /LONG" + Rest, 414, "Request line too long")]
    [InlineData("b.org", "GET /?SECRET" + Rest + "Cookie: LONG\r\n", 431, "Request headers too long")]
    [InlineData("b.org", "GET /" + Rest + "Cookie SECRET\r\n", 400, "Invalid request header")]
    [InlineData("b.org", "GET / HTTP/1.1\r\nHost: me:SECRET@a.org\r\n", 400, "Invalid Host header")]
    [InlineData("b.org", "SECRET\r\n", 400, "Invalid request line")]
    [InlineData("b.org", "GET http://me:SECRET@a.org/x?SECRET" + Rest, 404, "no route matches")]
    [InlineData("a.org", "POST /" + Rest + "Transfer-Encoding: chunked\r\n\r\nSECRET\r\n", 400, "Bad chunk size")]
    [InlineData("a.org", "TRACE /" + Rest, 405, "TRACE")]
    [InlineData("a.org", "GET /drop" + Rest, 502, "no valid response")]
    [InlineData("a.org,port=CLOSED", "GET /" + Rest, 502, "Connection refused")]
    [InlineData("a.org,timeout=1s", "GET /silent" + Rest, 504, "no progress")]
    [InlineData("a.org,deny=127.0.0.1", "GET /" + Rest, 403, "address")]
    [InlineData("a.org,max-body=1", "POST /" + Rest + "Content-Length: 2\r\n", 413, "max-body")]
    [InlineData("a.org,redirect=https://b.org", "GET /?SECRET" + Rest, 302, "redirect")]
    public async Task Logs_each_response_of_its_own_once_with_a_reason(
        string route,
        string request,
        int status,
        string reason
    )
    {
        await RouteAsync(route.Replace("CLOSED", $"{FreePorts.Next()}"), "last.org");
        await SendAsync(80, request.Replace("LONG", new string('x', 70_000)) + "\r\n");
        await WaitForAsync(1);
        await Client.GetStringAsync("http://last.org/");

        V1.RouteLogEntry entry = Assert.Single(await WaitForAsync(2), entry => entry.Host != "last.org");
        Assert.Equal((status, "127.0.0.1"), (entry.Status, entry.Client));
        Assert.Contains(reason, entry.Reason);
        Assert.DoesNotContain("SECRET", entry.ToString());
    }

    [Fact]
    public async Task Logs_a_refusal_after_another_request_of_its_connection()
    {
        await RouteAsync("a.org");
        await SendAsync(80, "GET /first HTTP/1.1\r\nHost: a.org\r\n\r\nnonsense\r\n\r\n");
        Assert.Equal(
            [(200, "/first"), (400, "")],
            (await WaitForAsync(2)).Select(entry => (entry.Status, entry.Path)).Order()
        );
    }

    [Fact]
    public async Task Logs_too_many_headers_of_HTTP2()
    {
        await RouteAsync("a.org");
        Client.DefaultRequestVersion = HttpVersion.Version20;
        for (int number = 0; number < 1100; number++)
        {
            Client.DefaultRequestHeaders.Add($"h{number}", "1");
        }

        using HttpResponseMessage response = await Client.GetAsync("https://a.org/");
        V1.RouteLogEntry entry = Assert.Single(await WaitForAsync(1));
        Assert.Equal((431, 431, "https", "a.org"), ((int)response.StatusCode, entry.Status, entry.Scheme, entry.Host));
    }

    [Fact]
    public async Task Logs_an_unexpected_exception()
    {
        await using AccessLog log = new(TimeProvider.System);
        log.Configure(AccessLogMode.On, LogDirectory);
        RequestHandler handler = new(
            () => throw new InvalidCastException(),
            () => throw new InvalidCastException(),
            () => throw new InvalidCastException(),
            null!,
            TimeProvider.System
        )
        {
            Log = log,
        };
        DefaultHttpContext context = new() { Connection = { RemoteIpAddress = IPAddress.Loopback } };
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = "/";

        await Assert.ThrowsAsync<InvalidCastException>(() => handler.HandleAsync(context));
        V1.RouteLogEntry entry = Assert.Single(await WaitForAsync(1));
        Assert.Equal((500, "internal error of the proxy: InvalidCastException"), (entry.Status, entry.Reason));
    }

    [Theory]
    [InlineData("a.org", "TLS handshake refused: no route serves this name over HTTPS")]
    [InlineData("b.org,tls=passthrough,deny=127.0.0.1", "the client's address is not allowed")]
    public async Task Logs_a_refused_handshake(string route, string reason)
    {
        await RouteAsync(route);
        await Assert.ThrowsAsync<HttpRequestException>(() => Client.GetAsync("https://b.org/"));
        V1.RouteLogEntry entry = (await WaitForAsync(1))[0];
        Assert.Equal(("tls", "b.org", reason), (entry.Scheme, entry.Host, entry.Reason));
    }

    [Fact]
    public async Task Logs_TCP_connections()
    {
        await RouteAsync("tcp:5432");
        string response = await SendAsync(5432, $"GET /{Rest}\r\n");
        V1.RouteLogEntry entry = Assert.Single(await WaitForAsync(1));
        Assert.Equal(
            ("tcp:5432", "web", response.Length, ""),
            (entry.Host, entry.Service, (int)entry.Bytes, entry.Reason)
        );

        await SendAsync(5432, $"GET /drop{Rest}\r\n");
        entry = (await WaitForAsync(2))[1];
        Assert.Equal(
            (V1.RouteLogKind.ServerError, "the connection to the task was reset or timed out"),
            (entry.Kind, entry.Reason)
        );

        await RouteAsync([], "tcp:5432");
        await SendAsync(5432);
        Assert.Equal("the service has no healthy task", (await WaitForAsync(3))[2].Reason);
    }

    [Fact]
    public async Task Logs_only_what_the_setting_asks_for()
    {
        foreach (AccessLogMode mode in (AccessLogMode[])[AccessLogMode.Off, AccessLogMode.Errors, AccessLogMode.On])
        {
            Assigned = new(new ProxySettings { AccessLog = mode });
            await RouteAsync("a.org");
            await SendAsync(80, $"GET /{mode}{Rest}\r\n");
            await SendAsync(80, $"TRACE /{mode}{Rest}\r\n");
        }

        Assert.Equal(
            ["GET /On", "TRACE /Errors", "TRACE /On"],
            (await WaitForAsync(3)).Select(entry => $"{entry.Method} {entry.Path}").Order()
        );
    }

    private async Task<List<V1.RouteLogEntry>> WaitForAsync(int count)
    {
        List<V1.RouteLogEntry> entries = [];
        using CancellationTokenSource ending = new(TimeSpan.FromMinutes(1));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            StoredLog.SearchAsync(LogDirectory, new() { Request = new() { Follow = true } }, TakeAsync, ending.Token)
        );
        Assert.True(entries.Count >= count, $"the log has only: {string.Join(", ", entries)}");
        return entries;

        Task TakeAsync(V1.RouteLogBatch batch)
        {
            entries.AddRange(batch.Entries);
            return entries.Count >= count ? ending.CancelAsync() : Task.CompletedTask;
        }
    }
}
