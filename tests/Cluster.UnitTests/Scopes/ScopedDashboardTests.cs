using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Api.V1;
using Cluster.Dashboard.Server;
using Cluster.Manager.EventLoop;
using Cluster.Testing;
using Cluster.UnitTests.Architecture;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.DockerApi;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>Aims every action and query of the dashboard at another stack. One without a rule here fails.</summary>
public sealed partial class ScopedDashboardTests : IAsyncLifetime
{
    private const string Hidden = "no such";
    private const string Denied = "is limited to the stacks";
    private const string ForAdministrators = "is not an administrator";
    private const string Reduced = "";

    /// <summary>For each path: its method, the kind of object that it is asked for, and words of an operator's answer.</summary>
    private static readonly Dictionary<string, (string Method, string Of, string Words)> Rules = new(
        StringComparer.Ordinal
    )
    {
        ["change"] = ("POST", "service", Hidden),
        ["scale"] = ("POST", "service", Hidden),
        ["restart"] = ("POST", "service", Hidden),
        ["continue"] = ("POST", "service", Hidden),
        ["pause"] = ("POST", "service", Hidden),
        ["advance"] = ("POST", "service", Hidden),
        ["abort"] = ("POST", "service", Hidden),
        ["rollback"] = ("POST", "service", Hidden),
        ["remove"] = ("POST", "service", Hidden),
        ["check"] = ("POST", "stack", Denied),
        ["deploy"] = ("POST", "stack", Denied),
        ["rollback-stack"] = ("POST", "stack", Hidden),
        ["follow-git"] = ("POST", "stack", Denied),
        ["sync-git"] = ("POST", "stack", Hidden),
        ["pause-git"] = ("POST", "stack", Hidden),
        ["resume-git"] = ("POST", "stack", Hidden),
        ["quotas"] = ("GET", "node", Reduced),
        ["remove-stack"] = ("POST", "stack", Hidden),
        ["availability"] = ("POST", "node", Denied),
        ["node-labels"] = ("POST", "node", Denied),
        ["create-secret"] = ("POST", "secret", Denied),
        ["update-secret"] = ("POST", "secret", Hidden),
        ["remove-secret"] = ("POST", "secret", Hidden),
        ["volume-command"] = ("POST", "node", "No such volume"),
        ["config"] = ("GET", "config", Hidden),
        ["volume"] = ("GET", "node", "is not connected"),
        ["service"] = ("GET", "service", Hidden),
        ["split"] = ("GET", "service", Hidden),
        ["placement"] = ("GET", "service", Hidden),
        ["service-revisions"] = ("GET", "service", Hidden),
        ["form"] = ("GET", "service", Hidden),
        ["figures"] = ("GET", "service", Hidden),
        ["logs"] = ("GET", "service", Hidden),
        ["stack-revisions"] = ("GET", "stack", Hidden),
        ["export"] = ("GET", "stack", Reduced),
        ["task"] = ("GET", "task", Hidden),
        ["network"] = ("GET", "network", Reduced),
        ["way"] = ("GET", "service", Denied),
        ["node"] = ("GET", "node", Reduced),
        ["failure-points"] = ("GET", "node", Reduced),
        ["unprotected"] = ("GET", "node", Reduced),
        ["paths"] = ("GET", "node", Reduced),
        ["images"] = ("GET", "node", Reduced),
        ["routes"] = ("GET", "node", Reduced),
        ["route-logs"] = ("GET", "service", Reduced),
        ["volumes"] = ("GET", "node", Reduced),
        ["copies"] = ("GET", "node", Reduced),
        ["history"] = ("GET", "node", Reduced),
        ["usage"] = ("GET", "service", Reduced),
        ["timeline"] = ("GET", "task", "no longer exists"),
        ["alerts"] = ("GET", "node", Reduced),
        ["add-silence"] = ("POST", "stack", Denied),
        ["end-silence"] = ("POST", "silence", "there is no silence"),
        ["identities"] = ("GET", "node", ForAdministrators),
        ["audit"] = ("GET", "user", ForAdministrators),
        ["revoke-identity"] = ("POST", "name", ForAdministrators),
        ["unblock-logins"] = ("POST", "name", ForAdministrators),
        ["login-link"] = ("POST", "name", ForAdministrators),
        ["add-receiver"] = ("POST", "receiver", "reaches the host"),
        ["test-receiver"] = ("POST", "receiver", "there is no receiver"),
        ["resume-receiver"] = ("POST", "receiver", "there is no receiver"),
        ["remove-receiver"] = ("POST", "receiver", "there is no receiver"),
    };

    /// <summary>Streams without an end. The live state has a test of its own, and the shell makes the call of an exec.</summary>
    private static readonly string[] Streams = ["live", "shell"];

    private readonly int _port = FreePorts.Next();
    private DockerPort _people = null!;
    private DashboardServer _server = null!;
    private TwoStacks _stacks = null!;

    public async Task InitializeAsync()
    {
        _people = await DockerPort.OpenAsync();
        _stacks = await TwoStacks.DeployAsync(_people.Daemon.Control);
        _server = new DashboardServer(
            new DashboardOptions
            {
                Address = new IPEndPoint(IPAddress.Loopback, _port),
                CertificateAsync = _people.CertifyAsync,
                NodeSocketPath = _people.Daemon.Socket,
                CliPath = Path.Combine(
                    AppContext.BaseDirectory.Replace(
                        "tests/Cluster.UnitTests",
                        "src/Cluster.Cli",
                        StringComparison.Ordinal
                    ),
                    "cluster"
                ),
                Ids = new SystemIds(),
                TimeProvider = TimeProvider.System,
                Logger = NullLogger.Instance,
            }
        );
        await _server.StartAsync(CancellationToken.None);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        await _people.DisposeAsync();
    }

    [Fact]
    public void Every_action_and_query_has_a_rule()
    {
        IEnumerable<string> served =
            from file in Sources.Files("src/Cluster.Dashboard", "*.cs")
            from Match table in RoutingSwitch().Matches(Sources.Read(file))
            from Match path in RoutedPath().Matches(table.Value)
            select path.Groups["path"].Value;
        string[] ruled = [.. Rules.Keys, .. Streams];
        string[] missing = [.. served.Except(ruled, StringComparer.Ordinal)];
        Assert.True(
            missing.Length == 0,
            $"Add {string.Join(", ", missing)} to {nameof(Rules)}, and a valid body to {nameof(BodyAsync)}."
        );
        Assert.Empty(ruled.Except(served, StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(UserRole.Reader)]
    [InlineData(UserRole.Operator)]
    public async Task Nothing_shows_or_changes_anything_of_another_stack(UserRole role)
    {
        using HttpClient client = _people.Connect(await _stacks.IssueAsync(role), port: _port);
        string node = (await _people.Daemon.Node.GetStatusAsync(new())).NodeId;
        List<string> wrong = [];
        foreach ((string path, (string method, string kind, string words)) in Rules)
        {
            string id = _stacks.ForeignIds.GetValueOrDefault(kind, node);
            string address = path switch
            {
                "audit" => "/audit",
                "volume" => $"/volume?of=canary_data/{id}",
                _ => $"/{path}?of={id}&{kind}={id}&tasks={id}",
            };
            string? body = method == "POST" ? await BodyAsync(client, path, kind, id) : null;
            (int status, string text) = await DockerPort.AskAsync(client, method, address, body);

            _stacks.AssertNoLeak(address + body, text);

            // The node has no agent, so it counts as down after a while.
            text = text.Replace("it is down", "is not connected", StringComparison.Ordinal);
            bool isDeniedByRole =
                role == UserRole.Reader && text.Contains("read-only access", StringComparison.Ordinal);
            bool isAsRuled = words == Reduced ? status == 200 : text.Contains(words, StringComparison.Ordinal);
            if (!isAsRuled && !isDeniedByRole)
            {
                wrong.Add($"{path}: {status} {text}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        await _stacks.AssertForeignIsUnchangedAsync();
    }

    [Fact]
    public async Task The_page_shows_and_changes_the_own_stack()
    {
        using HttpClient client = _people.Connect(await _stacks.IssueAsync(UserRole.Operator), port: _port);
        using StreamReader live = new(await client.GetStreamAsync("/live"));
        JsonNode state = await RunningDashboard.ReadEventAsync(live, "state");
        _stacks.AssertNoLeak("live", state.ToJsonString());
        Assert.Equal("staging_web", (string?)Assert.Single(state["service"]!.AsArray())!["name"]);

        using StringContent scale = new(
            """{"service":"staging_web","replicas":"3"}""",
            Encoding.UTF8,
            "application/json"
        );
        using HttpResponseMessage scaled = await client.PostAsync("/scale", scale);

        Assert.Equal(
            (HttpStatusCode.OK, 3),
            (scaled.StatusCode, (await _stacks.GetAsync("staging_web")).Spec.Replicas)
        );
    }

    /// <summary>Returns a body that is valid for the action, so that only the scope stands in its way.</summary>
    private static async Task<string> BodyAsync(HttpClient client, string action, string kind, string id)
    {
        JsonObject body = action switch
        {
            "change" => await FormAsync(client),
            "check" or "deploy" => new()
            {
                ["name"] = "canary",
                ["text"] = "services: {web: {image: 'staging-web:1'}}",
            },
            "add-receiver" => new()
            {
                ["name"] = "hook",
                ["type"] = "webhook",
                ["url"] = "http://127.0.0.1:1/",
            },
            "follow-git" => new() { ["url"] = "https://127.0.0.1:1/canary.git", ["files"] = "compose.yml" },
            "node-labels" => new() { ["labels"] = "zone=a" },
            "create-secret" or "update-secret" or "remove-secret" => new()
            {
                ["kind"] = "secret",
                ["name"] = "canary_key",
                ["id"] = id,
                ["content"] = "eA==",
            },
            "volume-command" => new() { ["action"] = "create-snapshot", ["volume"] = "canary_data" },
            "login-link" => new() { ["role"] = "reader" },
            "add-silence" => new() { ["for"] = "1h" },
            _ => new()
            {
                ["replicas"] = "3",
                ["revision"] = 1,
                ["to"] = "drain",
            },
        };
        body[kind] = id;
        return body.ToJsonString();
    }

    private static async Task<JsonObject> FormAsync(HttpClient client)
    {
        JsonObject form = JsonNode.Parse(await client.GetStringAsync("/form?service=staging_web"))!.AsObject();
        form["was"] = form.DeepClone();
        form["replicas"] = "3";
        return form;
    }

    [GeneratedRegex(
        @"(?:(?:PageAction|PageQuery|InsightRead)\? Find|Task ChooseAsync)\(.*?^    \};",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex RoutingSwitch();

    [GeneratedRegex("""^        (?:\("(?:GET|POST)", )?"(?<path>[a-z-]+)"\)? (?:=>|when)""", RegexOptions.Multiline)]
    private static partial Regex RoutedPath();
}
