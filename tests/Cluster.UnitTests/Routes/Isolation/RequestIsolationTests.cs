using System.Globalization;
using Xunit;

namespace Cluster.UnitTests.Routes.Isolation;

/// <summary>Visitors share the proxy's connections to a task, and must never share any bytes.</summary>
public sealed class RequestIsolationTests : RunningProxy
{
    private const int Visitors = 300;
    private const string Utf8Letter = "\u00c3\u00a9";

    /// <summary>The headers that the proxy generates to frame a message, and the values that they can have.</summary>
    private static readonly Dictionary<string, string> FramingHeaders = new(StringComparer.Ordinal)
    {
        ["content-length"] = "^[0-9]+$",
        ["transfer-encoding"] = "^chunked$",
        ["connection"] = "^Upgrade$",
        ["upgrade"] = "^websocket$",
        ["sec-websocket-key"] = "^[A-Za-z0-9+/]{22}==$",
    };

    [Theory]
    [InlineData(1, false, "http")]
    [InlineData(2, false, "h2c")]
    [InlineData(3, true, "http")]
    [InlineData(4, true, "h2c")]
    [InlineData(5, false, "http", ",compress,cache")]
    [InlineData(6, true, "h2c", ",compress,cache")]
    [InlineData(7, false, "http", ",compress,forward-auth=AUTH")]
    [InlineData(8, true, "http", ",compress,forward-auth=AUTH")]
    public async Task Every_request_is_rejected_or_arrives_with_exactly_its_own_bytes(
        int seed,
        bool isHttp2,
        string scheme,
        string middlewares = ""
    )
    {
        await using RecordingServer task = await RecordingServer.StartAsync(isHttp2: scheme == "h2c");
        string options = $"port={task.Port},scheme={scheme},sticky=task,request-header=X-Option:set";
        await using RecordingServer auth = await RecordingServer.StartAsync();
        options += middlewares.Replace("AUTH", $"http://127.0.0.1:{auth.Port}/check", StringComparison.Ordinal);
        await RouteAsync("a.org", $"*,{options}", $"*/api,strip,prefix=/v2,{options}");
        RequestGenerator generator = new(seed, isHttp2, hasWebSockets: isHttp2 && scheme == "http");
        Dictionary<string, RawRequest> sent = new(StringComparer.Ordinal);
        Dictionary<string, int> statuses = new(StringComparer.Ordinal);
        foreach (string visitor in Enumerable.Range(0, Visitors).Select(static number => $"visitor{number}"))
        {
            sent[visitor] = generator.Next(visitor);
            statuses[visitor] = await StatusOfAsync(sent[visitor], isHttp2);
        }

        HashSet<string> arrived = new(StringComparer.Ordinal);
        foreach (RawRequest received in task.Requests)
        {
            string visitor = received.Header(RequestGenerator.VisitorHeader) ?? "";
            AssertForwarded(sent[visitor], received, isHttp2);
            arrived.Add(visitor);
        }

        foreach (string visitor in sent.Keys.Except(arrived, StringComparer.Ordinal))
        {
            int status = statuses[visitor];
            Assert.True(status is 400 or RawHttp2Client.Reset, $"{status} for {sent[visitor].ToHttp1()}");
        }

        if (middlewares.Contains("AUTH", StringComparison.Ordinal))
        {
            Assert.Empty(
                arrived.Except(auth.Requests.Select(static request => request.Header(RequestGenerator.VisitorHeader)))
            );
            Assert.All(auth.Requests, AssertAboutOneVisitor);
        }

        // The property means little unless most requests arrive, over connections that others have used.
        Assert.InRange(arrived.Count, Visitors / 2, Visitors - 1);
        Assert.InRange(task.Connections, 1, arrived.Count / 4);
    }

    [Theory]
    [InlineData("a.org", $"/find?qq={Utf8Letter}lan-and-some-other-words")]
    [InlineData("a.org", $"/moved?{Utf8Letter}")]
    [InlineData("a.org", "/admin x")]
    [InlineData("a.org", "/admin#x")]
    [InlineData("a.org:99999", "/")]
    public async Task Rejects_a_request_that_the_task_would_read_differently(string host, string target)
    {
        await using RecordingServer task = await RecordingServer.StartAsync();
        await RouteAsync($"a.org,port={task.Port}", "a.org/admin,allow=10.0.0.1", "a.org/moved,redirect=https://b.org");
        RawRequest first = new("GET", "/reset?t=ONLY-FOR-THE-FIRST-VISITOR");
        RawRequest second = new("GET", target) { Host = host };

        int[] statuses =
        [
            await StatusOfAsync(first, isHttp2: true),
            await StatusOfAsync(second, isHttp2: true),
            await StatusOfAsync(second, isHttp2: false),
        ];

        Assert.Equal(
            [$"a.org {first.Target}"],
            task.Requests.Select(static request => $"{request.Host} {request.Target}")
        );
        Assert.Equal([200, 400, 400], statuses);
    }

    [Theory]
    [InlineData(false, "http")]
    [InlineData(true, "http")]
    [InlineData(true, "h2c")]
    public async Task Forwards_escaped_targets_and_non_ascii_header_values(bool isHttp2, string scheme)
    {
        await using RecordingServer task = await RecordingServer.StartAsync(isHttp2: scheme == "h2c");
        await RouteAsync("a.org", $"my_site.org,port={task.Port},scheme={scheme}");
        RawRequest request = new("PUT", "/caf%C3%A9%20%23?q={a|b}&color=#fff")
        {
            Host = "my_site.org.:8443",
            Headers = [new("cookie", $"name={Utf8Letter}"), new("content-disposition", "inline; filename=\u00e9.txt")],
        };

        Assert.Equal(200, await StatusOfAsync(request, isHttp2));

        RawRequest received = Assert.Single(task.Requests);
        Assert.Equal(request.Target, received.Target);
        Assert.Equal(request.Host, received.Host);
        Assert.Empty(request.Headers.Except(received.Headers));
    }

    [Fact]
    public async Task Rejects_connect_with_a_path_unless_it_opens_a_websocket()
    {
        await RouteAsync("a.org");
        RawRequest connect = new("CONNECT", "/");
        RawRequest extended = connect with { Headers = [new(":protocol", "connect-udp")] };
        Assert.Equal(405, await StatusOfAsync(connect, isHttp2: false));
        Assert.Equal(405, await StatusOfAsync(extended, isHttp2: true));
    }

    private static void AssertAboutOneVisitor(RawRequest asked)
    {
        string visitor = asked.Header(RequestGenerator.VisitorHeader)!;
        Assert.Equal(("GET", "/check", "", null), (asked.Method, asked.Target, asked.Body, asked.Header("x-injected")));
        Assert.DoesNotMatch("visitor[0-9]", asked.ToHttp1().Replace(visitor, "-", StringComparison.Ordinal));
    }

    private static void AssertForwarded(RawRequest sent, RawRequest received, bool isSecure)
    {
        bool isRewritten = sent.Target.StartsWith("/api/", StringComparison.Ordinal);
        Assert.Equal(isRewritten ? "/v2" + sent.Target["/api".Length..] : sent.Target, received.Target);
        Assert.Matches("^/[!-~]*$", received.Target);
        Assert.Equal(sent.Method == "CONNECT" ? "GET" : sent.Method, received.Method);
        Assert.Equal(sent.Host, received.Host);
        Assert.Equal(sent.Body, received.Body);
        Assert.Empty(received.Trailers);

        List<RawHeader> expected =
        [
            .. sent.Headers.Where(IsForwarded),
            new("x-option", "set"),
            new("x-real-ip", "127.0.0.1"),
            new("x-forwarded-for", "127.0.0.1"),
            new("x-forwarded-host", sent.Host),
            new("x-forwarded-proto", isSecure ? "https" : "http"),
            new("x-forwarded-port", isSecure ? "443" : "80"),
        ];
        if (isRewritten)
        {
            expected.Add(new("x-forwarded-prefix", "/api"));
        }

        Assert.Empty(expected.Except(received.Headers));
        foreach (RawHeader header in received.Headers.Except(expected))
        {
            Assert.Matches(Assert.Contains(header.Name, FramingHeaders), header.Value);
        }
    }

    /// <summary>The proxy replaces its own headers, and drops those whose names are not tokens.</summary>
    private static bool IsForwarded(RawHeader header) =>
        header.Name is not ("x-option" or "x-forwarded-prefix") && header.Name.All(IsTokenCharacter);

    private static bool IsTokenCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || "!#$%&'*+-.^_`|~".Contains(character, StringComparison.Ordinal);

    private async Task<int> StatusOfAsync(RawRequest request, bool isHttp2)
    {
        if (isHttp2)
        {
            await using Stream connection = await ConnectHttp2Async("a.org");
            return await RawHttp2Client.SendAsync(connection, request);
        }

        string response = await SendAsync(80, request.ToHttp1());
        return response.Length == 0
            ? RawHttp2Client.Reset
            : int.Parse(response.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
