using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Manager.Alerts;
using Cluster.Model.Alerts;
using Cluster.Testing.Connections;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Alerts;

/// <summary>Receivers on loopback that behave badly. Real mail and ntfy servers are in the lab.</summary>
public sealed class DeliveryClientTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly RecordingServer _server = new(IPAddress.Loopback);

    private ReceiverSpec Webhook =>
        AlertScene.Spec() with
        {
            Url = $"{_server.Url}/hooks/s3cret?key=k3y-value",
            Token = "t0ken",
        };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task Posts_json_with_the_id_and_the_credentials()
    {
        Assert.Equal(new(DeliveryOutcome.Delivered, Response: "HTTP 200 OK ok"), await SendAsync(Webhook));
        await SendAsync(Webhook with { Token = "", Username = "alice", Password = "pw" });

        RecordedRequest request = _server.Requests[0];
        Assert.Equal(("POST", "/hooks/s3cret?key=k3y-value"), (request.Method, request.Path));
        Assert.Equal("application/json", request.Headers["Content-Type"]);
        Assert.Equal((string?)request.Json["id"], request.Headers["Idempotency-Key"]);
        Assert.Equal(
            ["Bearer t0ken", "Basic YWxpY2U6cHc="],
            _server.Requests.Select(static one => one.Headers["Authorization"])
        );
    }

    [Fact]
    public async Task Posts_to_ntfy_above_the_topic_and_keeps_the_query()
    {
        await SendAsync(Webhook with { Type = ReceiverType.Ntfy });
        RecordedRequest request = Assert.Single(_server.Requests);
        Assert.Equal(("/hooks/?key=k3y-value", "s3cret"), (request.Path, (string?)request.Json["topic"]));
    }

    [Theory]
    [InlineData(400, DeliveryOutcome.Rejected, "HTTP 400 Bad Request")]
    [InlineData(404, DeliveryOutcome.Failed, "HTTP 404 Not Found")]
    [InlineData(429, DeliveryOutcome.Failed, "HTTP 429 Too Many Requests")]
    [InlineData(
        307,
        DeliveryOutcome.Failed,
        "HTTP 307 Temporary Redirect: redirects are not followed, so give the final URL"
    )]
    public async Task Reports_a_refusal_without_the_secrets_that_it_repeats(
        int status,
        DeliveryOutcome outcome,
        string error
    )
    {
        _server.Respond = request =>
            RecordingServer.Response(
                status,
                $"no\n{request.Path} for {request.Headers["Authorization"]}",
                "Location: /other\r\n"
            );
        Assert.Equal(new(outcome, error, "no /***/***?key=*** for Bearer ***"), await SendAsync(Webhook));
        Assert.Single(_server.Requests);
    }

    [Fact]
    public async Task Reports_a_refusal_without_the_credentials_of_the_template()
    {
        _server.Respond = static _ => RecordingServer.Response(400, "bad routing_key R0UT1NG+k3y, or user s3cond", "");
        string template = """{{$user := "s3cond"}}{"routing_key" : "R0UT1NG+k3y", "user": "{{$user}}"}""";
        DeliveryResult result = await SendAsync(Webhook with { Template = template });
        Assert.Equal("bad routing_key ***, or user ***", result.Response);
    }

    [Fact]
    public async Task Sends_nothing_if_the_template_fails_for_a_message()
    {
        DeliveryResult result = await SendAsync(Webhook with { Template = "{{.title}}" });
        Assert.Equal(DeliveryOutcome.Rejected, result.Outcome);
        Assert.StartsWith("the template fails for a message", result.Error, StringComparison.Ordinal);
        Assert.Empty(_server.Requests);
    }

    [Fact]
    public void A_template_needs_feature_level_four()
    {
        ControlScene older = new(featureLevel: Cluster.Model.FeatureLevels.Third);
        ReceiverSpec spec = Webhook with { Template = "{}" };
        string error = older
            .Refuses(tx => Cluster.Control.Alerts.ReceiverCommands.Add(tx, spec, replaces: false, older.Ids))
            .Message;
        Assert.Contains("until all managers run this version", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reads_only_the_start_of_a_response_that_never_ends()
    {
        _server.Respond = static _ =>
            $"HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n{new string('x', 100_000)}";
        DeliveryResult result = await SendAsync(Webhook);
        Assert.Equal((DeliveryOutcome.Delivered, 300), (result.Outcome, result.Response.Length));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    [InlineData("smtp")]
    [InlineData("smtps")]
    public async Task Gives_up_on_a_server_that_hangs(string scheme)
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        DeliveryResult result = await SendAsync(SpecFor(scheme, silent.LocalEndpoint), TimeSpan.FromMilliseconds(300));
        Assert.Equal(new(DeliveryOutcome.Failed, "no response within 300ms"), result);
    }

    [Theory]
    [InlineData("http")]
    [InlineData("smtp")]
    public async Task Does_not_name_the_host_that_refuses_the_connection(string scheme)
    {
        using Socket closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        DeliveryResult result = await SendAsync(SpecFor(scheme, closed.LocalEndPoint!));
        Assert.Equal("connection failed: Connection refused", result.Error);
        Assert.DoesNotContain("127.0.0.1", result.Response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sends_nothing_to_a_mail_server_without_starttls_unless_told_to()
    {
        (DeliveryResult refused, string heard) = await SendMailAsync("220 hello\r\n", hasNoTls: false);
        Assert.StartsWith("the server does not offer STARTTLS", refused.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("MAIL FROM", heard, StringComparison.Ordinal);

        (DeliveryResult sent, heard) = await SendMailAsync("220 hello\r\n", hasNoTls: true);
        Assert.Equal(new(DeliveryOutcome.Delivered, Response: "SMTP 250 ok"), sent);
        Assert.Contains("TEST: test message", heard, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hangs_up_on_a_mail_server_whose_response_is_too_long()
    {
        string greeting = string.Concat(Enumerable.Repeat("220-and more\r\n", 50_000));
        (DeliveryResult result, _) = await SendMailAsync(greeting, hasNoTls: true);
        Assert.Equal(
            (DeliveryOutcome.Failed, "the server's responses are too long"),
            (result.Outcome, result.Response)
        );
    }

    private static ReceiverSpec SpecFor(string scheme, EndPoint server) =>
        AlertScene.Spec() with
        {
            Type = scheme is "smtp" or "smtps" ? ReceiverType.Smtp : ReceiverType.Webhook,
            Url = $"{scheme}://{server}",
            MailFrom = "cluster@example.org",
            MailTo = ["ops@example.org"],
        };

    private static Task<DeliveryResult> SendAsync(ReceiverSpec receiver, TimeSpan? timeout = null) =>
        new DeliveryClient(TimeProvider.System).SendAsync(
            AlertMessage.ForTest("1", new(1), receiver, ControlScene.Start),
            timeout ?? Patience,
            CancellationToken.None
        );

    /// <summary>Plays a mail server that offers no extensions and accepts everything.</summary>
    private static async Task<(DeliveryResult Result, string Heard)> SendMailAsync(string greeting, bool hasNoTls)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        Task<DeliveryResult> sending = SendAsync(SpecFor("smtp", listener.LocalEndpoint) with { HasNoTls = hasNoTls });
        using TcpClient client = await listener.AcceptTcpClientAsync();
        NetworkStream stream = client.GetStream();
        using StreamReader reader = new(stream);
        StringBuilder heard = new();
        try
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes(greeting));
            bool isInData = false;
            while (await reader.ReadLineAsync() is { } line)
            {
                heard.AppendLine(line);
                isInData = line == "DATA" || (isInData && line != ".");
                if (!isInData || line == "DATA")
                {
                    await stream.WriteAsync(Encoding.ASCII.GetBytes(isInData ? "354 go on\r\n" : "250 ok\r\n"));
                }
            }
        }
        catch (IOException)
        {
            // The client has hung up.
        }

        return (await sending, heard.ToString());
    }
}
