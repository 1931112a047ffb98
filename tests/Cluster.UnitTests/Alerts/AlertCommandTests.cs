using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Client.Contexts;
using Cluster.Metrics;
using Cluster.Rpc;
using Cluster.Testing.Connections;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Alerts;

/// <summary><c>cluster alert</c> against a real manager, with receivers on loopback.</summary>
public sealed class AlertCommandTests : IAsyncLifetime
{
    private const string Mail = "--smtp smtp://mail.example.org --from a@example.org";

    private readonly RecordingServer _server = new(IPAddress.Loopback);
    private readonly string _identity = Path.GetTempFileName();
    private RunningManager _manager = null!;

    private string Url => $"{_server.Url}/s3cret";

    public async Task InitializeAsync()
    {
        _manager = await RunningManager.StartWithFailoverAsync();
        using X509Certificate2 user = await _manager.IssueUserAsync("alice", UserRole.Administrator);
        using ECDsa key = user.GetECDsaPrivateKey()!;
        await IdentityBundle
            .Create([_manager.Address.ToString()], user.RawData, key, _manager.Root.RawData)
            .WriteAsync(_identity);
    }

    public async Task DisposeAsync()
    {
        await _manager.DisposeAsync();
        await _server.DisposeAsync();
        File.Delete(_identity);
    }

    [Fact]
    public async Task Adds_tests_lists_and_removes_a_receiver_and_shows_no_secret()
    {
        Assert.Equal(
            "ops\n",
            (await RunAsync($"add ops --slack {Url} --token-file - --severity critical --wait 5s", "t0ken\n")).Output
        );
        Assert.Contains("exists already", (await RunAsync($"add ops --slack {Url}")).Error, StringComparison.Ordinal);
        Assert.Equal(new(0, "ops: delivered (HTTP 200 OK ok)\n", ""), await RunAsync("test ops"));
        Assert.Equal("Bearer t0ken", Assert.Single(_server.Requests).Headers["Authorization"]);
        Assert.Equal("wait=5s severity=critical|ok\n", (await RunAsync("ls --format {{.Settings}}|{{.State}}")).Output);

        _server.Respond = static request => RecordingServer.Response(404, $"no {request.Path}");
        Assert.Equal(new(1, "", "cluster: ops: HTTP 404 Not Found (no /***)\n"), await RunAsync("test ops"));
        Cli.Reports.JsonOutput.AssertHas(
            """{"Name": "ops", "Delivered": false, "Response": "no /***", "Error": "HTTP 404 Not Found"}""",
            Assert.Single(Cli.Reports.JsonOutput.Objects(await RunAsync("test ops --format json"), exitCode: 1))
        );
        Assert.Equal("failing|HTTP 404 Not Found\n", (await RunAsync("ls --format {{.State}}|{{.Error}}")).Output);
        await using RpcChannel channel = _manager.Connect(_manager.ManagerCertificate);
        string listed = (await new Alerting.AlertingClient(channel).ListAlertsAsync(new())).ToString();
        Assert.All(["s3cret", "t0ken", "127.0.0.1"], secret =>
            Assert.DoesNotContain(secret, listed, StringComparison.Ordinal)
        );

        MetricsText metrics = new();
        await _manager.Role.WriteMetricsAsync(metrics, CancellationToken.None);
        Assert.Contains(
            "cluster_alert_receiver_failing{receiver=\"ops\",type=\"slack\"} 1\n",
            metrics.ToString(),
            StringComparison.Ordinal
        );

        CliResult removed = await RunAsync("rm other ops");
        Assert.Equal((1, "ops\n"), (removed.ExitCode, removed.Output));
        Assert.Equal("", (await RunAsync("ls -q")).Output);
    }

    [Fact]
    public async Task Sends_the_body_of_a_template_and_never_shows_it()
    {
        const string Template = """{"key": "k3y", "text": "{{truncate .title 13}}"}""";
        await RunAsync($"add chat --webhook {Url} --cluster-name \"p\" --template-file -", Template);

        Assert.Equal(0, (await RunAsync("test chat")).ExitCode);

        Assert.Equal("[\"p\"] TEST: …", (string?)Assert.Single(_server.Requests).Json["text"]);
        Assert.Contains("template=yes", (await RunAsync("ls")).Output, StringComparison.Ordinal);
        await using RpcChannel channel = _manager.Connect(_manager.ManagerCertificate);
        string listed = (await new Alerting.AlertingClient(channel).ListAlertsAsync(new())).ToString();
        Assert.DoesNotContain("k3y", listed, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("OK (not found)", "the monitor does not know this check")]
    [InlineData("OK (rate limited)", "the monitor ignores the heartbeat")]
    public async Task A_heartbeat_that_the_monitor_ignores_is_failing(string body, string error)
    {
        _server.Respond = _ => RecordingServer.Response(200, body);
        await RunAsync($"add monitor --heartbeat {Url}");
        await WaitForRequestsAsync(1);

        CliResult tested = await RunAsync("test monitor");

        Assert.Equal(1, tested.ExitCode);
        Assert.Contains(error, tested.Error, StringComparison.Ordinal);
        Assert.StartsWith(
            $"failing|{error}",
            (await RunAsync("ls --format {{.State}}|{{.Error}}")).Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Adds_lists_and_ends_a_silence()
    {
        string id = (await RunAsync("silence --for 2h --kind node-down --subject w1 --comment disk")).Output.Trim();
        Assert.Matches($@"{id} +kind=node-down subject=w1 .* UTC +alice +disk\n", (await RunAsync("ls")).Output);
        Assert.Equal(0, (await RunAsync($"unsilence {id}")).ExitCode);
        Assert.Equal("", (await RunAsync("ls --silences -q")).Output);
    }

    [Fact]
    public async Task Warns_of_a_filter_that_matches_nothing()
    {
        const string Warning = "warning: receiver ops selects stack 'shpo', which does not exist: check the name\n";
        Assert.Equal(new(0, "ops\n", Warning), await RunAsync($"add ops --webhook {Url} --stack shpo"));
        Assert.Equal(new(0, "ops: delivered (HTTP 200 OK ok)\n", Warning), await RunAsync("test ops"));

        CliResult silenced = await RunAsync("silence --for 1h --subject w9");
        Assert.Equal(0, silenced.ExitCode);
        Assert.Contains("warning: the cluster has no node", silenced.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refuses_bad_input_with_the_field_and_without_the_secret()
    {
        const string Hook = "--webhook https://example.org/s3cret";
        (string Line, string Error)[] cases =
        [
            ("add ops", "give exactly one of"),
            ($"add ops {Hook} --slack https://example.org", "give exactly one of"),
            ($"add o/ps {Hook}", "name: 'o/ps' is not valid"),
            ("add ops --webhook example.org/s3cret", "url: must have the form https://"),
            ("add ops --webhook file:///s3cret", "url: must have the form https://"),
            ("add ops --webhook https://a:s3cret@example.org", "url: must not contain a login"),
            ("add ops --webhook https://example.org/s3cret\r\nX:", "url: must have at most"),
            ("add ops --ntfy https://example.org/s3cret/", "url: must end with the topic"),
            ($"add ops {Hook} --delay 2h", "delay: must be between"),
            ($"add ops {Hook} --wait 5", "--delay '5' is not a duration"),
            ($"add ops {Hook} --interval 1m", "interval: does not apply"),
            ($"add ops {Hook} --to a@example.org", "to: does not apply"),
            ($"add ops {Hook} --severity high", "use warning or critical"),
            ($"add ops {Hook} --stack shop*", "patterns are not supported"),
            ($"add ops {Hook} --token-file s3cret", "--token-file: no such file"),
            ($"add ops {Hook} --password-file -", "username: is missing"),
            ($"add ops {Hook} --ca-cert -", "ca-cert: must have PEM certificates"),
            ($"add ops {Hook} --template-file -", "template: line 1 of the result is not valid JSON"),
            ("add ops --slack https://example.org --template-file -", "template: does not apply"),
            ("add ops --webhook - --token-file -", "only one value"),
            ($"add ops {Mail}", "to: give 1 to 50 recipients"),
            ($"add ops {Mail} --to a@example.org\r\nDATA", "is not a plain ASCII address"),
            ("add ops --smtp smtps://mail.example.org --no-tls", "no-tls: contradicts"),
            ("add ops --heartbeat https://example.org/s3cret --wait 1s", "delay: does not apply"),
            ("add ops --heartbeat https://example.org/s3cret --interval 0", "interval: must be between"),
            ("silence --for 1h", "give either --all"),
            ("silence --all", "--for is missing"),
            ("silence --for 0 --all", "for: must be between"),
            ("silence --for 1h --kind down", "node-down"),
            ("test nobody", "there is no receiver 'nobody'"),
        ];
        foreach ((string line, string error) in cases)
        {
            CliResult result = await RunAsync(line, "s3cret");
            Assert.Equal(1, result.ExitCode);
            Assert.Contains(error, result.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("s3cret", result.Error, StringComparison.Ordinal);
        }

        Assert.Equal("", (await RunAsync("ls -q")).Output);
    }

    [Fact]
    public async Task A_hanging_heartbeat_delays_neither_another_one_nor_the_shutdown()
    {
        _server.Respond = static request => request.Path == "/hangs" ? null : RecordingServer.Response(200);
        await RunAsync($"add a --heartbeat {_server.Url}/hangs --interval 1s");
        await WaitForRequestsAsync(1);
        await RunAsync("add b --heartbeat - --interval 1s", Url);
        await WaitForRequestsAsync(3);
        Assert.Equal("untested\nok\n", (await RunAsync("ls --format {{.State}}")).Output);

        // An attempt may take 30 s.
        await _manager.StopAsync().WaitAsync(TimeSpan.FromSeconds(20));
        Assert.Single(_server.Requests, static request => request.Path == "/hangs");
    }

    [Fact]
    public async Task The_heartbeat_stores_nothing_and_stops_without_a_quorum()
    {
        await using RunningManager second = await _manager.AddAsync();
        await RunAsync($"add monitor --heartbeat {Url} --interval 1s");
        await WaitForRequestsAsync(2);
        await using (RpcChannel channel = _manager.Connect(_manager.ManagerCertificate))
        {
            AlertReceiver receiver = (await new Alerting.AlertingClient(channel).ListAlertsAsync(new()))
                .Receivers[0]
                .Receiver;
            Assert.Equal(receiver.Meta.CreatedVersion, receiver.Meta.Version);
        }

        await second.StopAsync();
        int before = _server.Requests.Count;
        await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System);
        Assert.InRange(_server.Requests.Count, before, before + 1);

        await second.RestartAsync();
        await WaitForRequestsAsync(before + 2);
    }

    [Fact]
    public async Task A_restored_cluster_has_the_receivers_but_paused()
    {
        await RunAsync($"add monitor --heartbeat {Url} --interval 1s");
        using MemoryStream backup = new();
        await using (RpcChannel channel = _manager.Connect(_manager.ManagerCertificate))
        {
            using var call = new Cluster.Api.V1.Control.ControlClient(channel).CreateBackup(new());
            await foreach (var part in call.ResponseStream.ReadAllAsync())
            {
                part.Data.WriteTo(backup);
            }
        }

        await using RunningManager original = _manager;
        await original.StopAsync();
        _manager = await original.RestoreAsync(backup.ToArray());
        int before = _server.Requests.Count;
        CliResult listed = await RunAsync("ls --format {{.State}}");
        Assert.Equal("paused\n", listed.Output);
        Assert.Contains("'cluster alert resume monitor'", listed.Error, StringComparison.Ordinal);

        CliResult replaced = await RunAsync($"add monitor --replace --heartbeat {Url} --interval 1s");
        Assert.Contains("'cluster alert resume monitor'", replaced.Error, StringComparison.Ordinal);
        Assert.Equal("paused\n", (await RunAsync("ls --format {{.State}}")).Output);

        await RunAsync("resume monitor");
        await WaitForRequestsAsync(before + 2);
        Assert.Equal("/s3cret", _server.Requests[^1].Path);
    }

    private Task<CliResult> RunAsync(string line, string input = "") =>
        CliResult.OfAsync(
            static _ => null,
            secret: null,
            ["alert", .. line.Split(' '), "--identity", _identity, "--host", _manager.Address.ToString()],
            input
        );

    private async Task WaitForRequestsAsync(int count)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2), TimeProvider.System);
        while (_server.Requests.Count < count)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, timeout.Token);
        }
    }
}
