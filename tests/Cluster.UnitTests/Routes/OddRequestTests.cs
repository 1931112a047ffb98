using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cluster.UnitTests.Routes;

/// <summary>Requests as browsers and bots really send them, and the limits that docs/routes.md states.</summary>
public sealed class OddRequestTests : RunningProxy
{
    private const string End = "Host: a.org\r\nConnection: close\r\n\r\n";

    [Theory]
    [InlineData("GET / HTTP/1.0\r\nHost: a.org\r\n\r\n", 200)]
    [InlineData("GET / HTTP/1.1\nHost: a.org:80\nConnection: close\n\n", 200)]
    [InlineData("GET http://a.org/x HTTP/1.1\r\n" + End, 200)]
    [InlineData("PROPFIND /dav HTTP/1.1\r\n" + End, 200)]
    [InlineData("POST / HTTP/1.1\r\n" + End, 200)]
    [InlineData("GET /?q={a|b}&r=100% HTTP/1.1\r\nUser-Agent: Bj\u00f6rn\r\n" + End, 200)]
    [InlineData("GET / HTTP/1.1\r\nContent-Length: 2\r\n" + End + "ab", 200)]
    [InlineData("GET / HTTP/1.0\r\n\r\n", 404)]
    [InlineData("GET / HTTP/1.1\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.1\r\nHost: b.org\r\n" + End, 400)]
    [InlineData("GET /%00 HTTP/1.1\r\n" + End, 400)]
    [InlineData("GET / HTTP/1.1\r\nBad Name: 1\r\n" + End, 400)]
    [InlineData("OPTIONS * HTTP/1.1\r\n" + End, 400)]
    [InlineData("GET /%zz HTTP/1.1\r\n" + End, 400)]
    [InlineData("GET /100% HTTP/1.1\r\n" + End, 400)]
    [InlineData("GET /\u0001 HTTP/1.1\r\n" + End, 400)]
    [InlineData("GET /a/../b..%41 HTTP/1.1\r\n" + End, 200)]
    [InlineData("GET /a/../../etc/passwd HTTP/1.1\r\n" + End, 400)]
    [InlineData("GET /.%2e%2Fetc/passwd HTTP/1.1\r\n" + End, 400)]
    [InlineData("GET /?q=\u00fc HTTP/1.1\r\n" + End, 400)]
    [InlineData("TRACE / HTTP/1.1\r\n" + End, 405)]
    [InlineData("CONNECT a.org:80 HTTP/1.1\r\nHost: a.org:80\r\nConnection: close\r\n\r\n", 405)]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n" + End + "0\r\n\r\n", 501)]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\nContent-Length: 5\r\n" + End + "0\r\n\r\n", 400)]
    [InlineData("POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n" + End + "0\r\n\r\n", 400)]
    [InlineData("GET / HTTP/3.0\r\n" + End, 505)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: -1\r\n" + End, 400)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n" + End + "ab", 400)]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n" + End + "zz\r\n", 400)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 11\r\nExpect: 100-continue\r\n" + End, 413)]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n" + End + "b\r\n12345678901\r\n0\r\n\r\n", 413)]
    public async Task Gets_its_status_at_once(string request, int status)
    {
        await RouteAsync("a.org,max-body=10");
        Assert.StartsWith($"HTTP/1.1 {status} ", await SendAsync(80, request), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(16_000, 0, 200)]
    [InlineData(17_000, 0, 414)]
    [InlineData(0, 64_000, 200)]
    [InlineData(0, 66_000, 431)]
    public async Task Long_urls_and_many_cookies_pass_up_to_the_limits(int url, int cookies, int status)
    {
        await RouteAsync("a.org");
        string cookie = string.Concat(Enumerable.Repeat("name=123; ", cookies / 10));
        string answer = await SendAsync(80, $"GET /{new string('a', url)} HTTP/1.1\r\nCookie: {cookie}a=1\r\n{End}");
        Assert.StartsWith($"HTTP/1.1 {status} ", answer, StringComparison.Ordinal);
    }

    [Fact]
    public void No_spelling_of_a_header_imitates_the_proxy()
    {
        HeaderDictionary headers = new() { ["X_Forwarded-For"] = "a", ["x_real_ip"] = "a", ["Api_Key"] = "a" };
        ForwardedHeaders.RemoveUntrusted(headers, isFromProxy: false);
        Assert.Equal(["Api_Key"], headers.Keys);
    }

    [Fact]
    public async Task A_request_may_arrive_byte_by_byte()
    {
        await RouteAsync("a.org");
        string request = $"PUT /file HTTP/1.1\r\nContent-Length: 300\r\n{End}{new string('x', 300)}";
        Assert.Contains("/file 300", await SendAsync(80, [.. request.Select(char.ToString)]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("//admin")]
    [InlineData("/%61dmin/")]
    [InlineData("/./admin")]
    [InlineData("/public/../admin")]
    [InlineData("/public/%2e%2e%2Fadmin")]
    [InlineData("/public/..;/admin")]
    [InlineData("/admin;x/users")]
    [InlineData("/public\\..\\admin")]
    public async Task No_spelling_of_a_path_avoids_its_guard(string path)
    {
        await RouteAsync("a.org", "a.org/admin,allow=10.0.0.1");
        Assert.StartsWith(
            "HTTP/1.1 403 ", await SendAsync(80, $"GET {path} HTTP/1.1\r\n{End}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.org/admin,tls=off,allow=10.0.0.1", "a.org", 404)]
    [InlineData("a.org/admin,exact,tls=off,deny=127.0.0.1", "a.org/admin", 404)]
    [InlineData("a.org/admin,tls=off,allow=10.0.0.1", "*.org/admin", 404)]
    [InlineData("a.org/admin,tls=off,allow=10.0.0.1", "a.org/admin,tls=required", 200)]
    [InlineData("a.org/admin,tls=off", "a.org", 200)]
    public async Task Https_does_not_avoid_the_guard_of_a_plain_route(string plain, string other, int status)
    {
        await RouteAsync(plain, other, "a.org/elsewhere");
        using HttpResponseMessage response = await Client.GetAsync(new Uri("https://a.org/admin"));
        Assert.Equal(status, (int)response.StatusCode);
    }

    [Theory]
    [InlineData("/a%2Fb//c%2561?d=%2F", "/a%2Fb//c%2561?d=%2F")]
    [InlineData("/admin/../x%20y?z", "/x%20y?z")]
    [InlineData("/x/../admin//../y", "/y")]
    [InlineData("/x/../admin/a%2F../../y", "/y")]
    [InlineData("/files/a/../../files/b", "/data/b")]
    public async Task The_task_gets_the_clients_spelling_unless_it_is_ambiguous(string sent, string received)
    {
        await RouteAsync("a.org", "a.org/admin,allow=10.0.0.1", "a.org/files,strip,prefix=/data");
        Assert.Contains(
            $"127.0.0.1 {received} 0", await SendAsync(80, $"GET {sent} HTTP/1.1\r\n{End}"), StringComparison.Ordinal);
    }
}
