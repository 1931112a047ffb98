using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Dashboard;

public sealed class DashboardTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;
    private RunningDashboard _dashboard = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Counts.Add(new ServiceCounts());
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Rejected, error: "no such image"));
        _daemon.Control.Networks.Add(Records.Network("back"));
        _daemon.Control.Files.Add(Records.File(FileKind.Secret, "password", "swordfish"));
        _dashboard = await RunningDashboard.StartAsync(_daemon);
    }

    public async Task DisposeAsync()
    {
        await _dashboard.DisposeAsync();
        await _daemon.DisposeAsync();
    }

    [Fact]
    public async Task Lists_the_nodes_of_a_placement_with_their_tasks_and_obstacles()
    {
        _daemon.Control.Fits.Add(new NodeFit { NodeId = "full", Obstacles = { new PlacementObstacle { Detail = "no memory" } } });
        _daemon.Control.Fits.Add(new NodeFit { NodeId = "used", Active = 2 });
        JsonNode placement = JsonNode.Parse(await _dashboard.Browser.GetStringAsync(new Uri("placement?of=web", UriKind.Relative)))!;
        Assert.Equal(
            """[{"id":"used","tasks":2,"obstacles":[]},{"id":"full","tasks":0,"obstacles":["no memory"]}]""", placement["listed"]!.ToJsonString());
    }

    [Fact]
    public void Tells_the_page_why_a_node_cannot_start_tasks()
    {
        var node = Records.Node(Records.W1, "w1");
        Assert.Null(Cluster.Dashboard.ObjectJson.Of(node.ToModel())["taskObstacle"]);
        node.Description.TaskObstacle = "the disk is full";
        Assert.Equal("the disk is full", (string?)Cluster.Dashboard.ObjectJson.Of(node.ToModel())["taskObstacle"]);
    }

    [Theory]
    [InlineData("", "text/html", "<cluster-app>")]
    [InlineData("app.js", "text/javascript", "customElements.define")]
    [InlineData("xterm.js", "text/javascript", " as Terminal}")]
    [InlineData("style.css", "text/css", "color-scheme: light dark")]
    [InlineData("icon.svg", "image/svg+xml", "<svg")]
    public async Task Shows_the_page_where_only_its_own_scripts_run(string path, string type, string part)
    {
        using HttpResponseMessage response = await _dashboard.Browser.GetAsync(new Uri(path, UriKind.Relative));
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(type, response.Content.Headers.ContentType!.MediaType);
        Assert.Contains(part, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        string policy = response.Headers.GetValues("Content-Security-Policy").Single();
        Assert.StartsWith("default-src 'none'; script-src 'self';", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe-", policy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/live")]
    [InlineData("/00000000000000000000000000000000/")]
    [InlineData("/00000000000000000000000000000000/live")]
    public async Task Refuses_who_lacks_the_secret(string path)
    {
        using HttpResponseMessage response = await _dashboard.Browser.GetAsync(new Uri(path, UriKind.Relative));
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }

    [Theory]
    [InlineData("Host", "rebound.example")]
    [InlineData("Host", "localhost.rebound.example")]
    [InlineData("Origin", "http://other.example")]
    [InlineData("Host", "127.0.0.1.rebound.example")]
    [InlineData("Origin", "http://127.0.0.1:9")]
    [InlineData("Origin", "null")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Content-Type", "text/plain")]
    public async Task Refuses_other_pages_even_with_the_secret(string header, string value)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri("restart", UriKind.Relative));
        request.Content = new StringContent(OfService().ToJsonString(), Encoding.UTF8, header == "Content-Type" ? value : "application/json");
        if (header != "Content-Type") request.Headers.Add(header, value);
        using HttpResponseMessage response = await _dashboard.Browser.SendAsync(request);
        Assert.True(response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound, $"{response.StatusCode}");
        Assert.Empty(_daemon.Control.Changes);
    }

    [Theory]
    [InlineData("127.0.0.1:9")]
    [InlineData("localhost:9")]
    [InlineData("localhost")]
    public async Task Accepts_a_browser_behind_another_forwarded_port(string host)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri("restart", UriKind.Relative));
        request.Content = new StringContent(OfService().ToJsonString(), Encoding.UTF8, "application/json");
        request.Headers.Add("Host", host);
        request.Headers.Add("Origin", $"http://{host}");
        using HttpResponseMessage response = await _dashboard.Browser.SendAsync(request);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Tells_the_state_and_then_each_change_with_who_made_it()
    {
        using StreamReader live = new(await _dashboard.Browser.GetStreamAsync(new Uri("live", UriKind.Relative)));
        JsonNode state = await RunningDashboard.ReadEventAsync(live, "state");
        Assert.True((bool?)state["viewer"]!["mayChange"]);
        Assert.Equal("w1", (string?)state["node"]![0]!["name"]);
        Assert.Equal("lab/web:1", (string?)state["service"]![0]!["image"]);
        Assert.Equal("rejected", (string?)state["task"]![0]!["state"]);
        Assert.Equal("no such image", (string?)state["task"]![0]!["error"]);
        Assert.Equal("10.0.1.0/24", (string?)state["network"]![0]!["subnet"]);
        Assert.Equal("password", (string?)state["file"]![0]!["name"]);
        Assert.DoesNotContain("swordfish", state.ToJsonString(), StringComparison.Ordinal);

        _daemon.Watch.Send(new WatchBatch
        {
            Version = 10,
            Actor = "user:olga",
            Events =
            {
                new WatchEvent { Service = Records.Web(5), PreviousService = Records.Web(2) },
                new WatchEvent { Deleted = true, Task = _daemon.Control.Tasks[0] },
            },
        });
        JsonNode changes = await RunningDashboard.ReadEventAsync(live, "changes");
        Assert.Equal(5, (int?)changes["changes"]![0]!["object"]!["replicas"]);
        Assert.Equal("task", (string?)changes["changes"]![1]!["kind"]);
        Assert.True((bool?)changes["changes"]![1]!["isGone"]);
        JsonNode told = Assert.Single(changes["events"]!.AsArray())!;
        Assert.Equal("user:olga", (string?)told["by"]);
        Assert.Equal("5", (string?)told["details"]!["replicas.new"]);
    }

    [Fact]
    public async Task Sends_tasks_as_columns_to_a_page_that_asks_for_them()
    {
        Uri address = new("live?tasks=columns", UriKind.Relative);
        using StreamReader live = new(await _dashboard.Browser.GetStreamAsync(address));
        Assert.Equal("rejected", (string?)(await RunningDashboard.ReadEventAsync(live, "state"))["task"]!["state"]![0]);
    }

    [Fact]
    public async Task Names_its_limit_instead_of_listing_a_million_tasks()
    {
        _daemon.Control.Counts[0].Desired = 1_000_000;
        using StreamReader live = new(await _dashboard.Browser.GetStreamAsync(new Uri("live", UriKind.Relative)));
        string? error = (string?)(await RunningDashboard.ReadEventAsync(live, "trouble"))["error"];
        Assert.StartsWith("this cluster has 1000000 tasks, and the dashboard shows at most 100000", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tells_who_leads_and_who_follows()
    {
        using StreamReader live = new(await _dashboard.Browser.GetStreamAsync(new Uri("live", UriKind.Relative)));
        JsonNode managers = await RunningDashboard.ReadEventAsync(live, "managers");
        Assert.Equal(Records.M1, (string?)managers["leader"]);
        Assert.False((bool?)managers["members"]![1]!["isActive"]);
    }

    [Fact]
    public async Task Says_in_the_stream_what_is_wrong_with_the_cluster()
    {
        _daemon.Watch.IsMissing = true;
        using StreamReader live = new(await _dashboard.Browser.GetStreamAsync(new Uri("live", UriKind.Relative)));
        Assert.Equal("no watch", (string?)(await RunningDashboard.ReadEventAsync(live, "trouble"))["error"]);
    }

    [Fact]
    public async Task Shows_what_containers_print()
    {
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(Records.Task(1, 1, TaskState.Running).Id, "hello\n", LogStream.Stderr) } });
        using StreamReader logs = new(await _dashboard.Browser.GetStreamAsync(new Uri($"logs?service={Records.ServiceId}", UriKind.Relative)));
        JsonNode line = (await RunningDashboard.ReadEventAsync(logs, "logs"))["lines"]![0]!;
        Assert.Equal("hello", (string?)line["text"]);
        Assert.True((bool?)line["isError"]);
        Assert.True(_daemon.Logs.Asked!.Follow);
    }

    [Theory]
    [InlineData("find=ORDER", "order 1 paid,order 2 failed")]
    [InlineData("find=order+-paid", "order 2 failed")]
    [InlineData("stream=stdout", "ready,order 1 paid")]
    [InlineData("until=1664403200000", "ready,order 1 paid")]
    public async Task Searches_the_logs_of_a_stack(string filter, string found)
    {
        _daemon.Control.Services[0].Spec.Labels["com.docker.stack.namespace"] = "shop";
        string task = _daemon.Control.Tasks[0].Id;
        LogLine last = FakeLogs.Line(task, "order 2 failed", LogStream.Stderr);
        last.AtTicks += TimeSpan.TicksPerSecond;
        _daemon.Logs.Batches.Add(
            new LogBatch { Lines = { FakeLogs.Line(task, "ready"), FakeLogs.Line(task, "order 1 paid"), last } });
        Uri address = new($"logs?stack=shop&{filter}", UriKind.Relative);
        using StreamReader logs = new(await _dashboard.Browser.GetStreamAsync(address));
        JsonArray lines = (await RunningDashboard.ReadEventAsync(logs, "logs"))["lines"]!.AsArray();
        Assert.Equal(found, string.Join(',', lines.Select(line => (string?)line!["text"])));
        Assert.Equal(Records.ServiceId, _daemon.Logs.Asked!.ServiceId);
    }

    [Fact]
    public async Task Compresses_the_live_stream_so_that_each_event_arrives_at_once()
    {
        using HttpClient browser = new(new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.GZip });
        using StreamReader live = new(await browser.GetStreamAsync(new Uri(_dashboard.Browser.BaseAddress!, "live")));
        Assert.Equal("w1", (string?)(await RunningDashboard.ReadEventAsync(live, "state"))["node"]![0]!["name"]);
        _daemon.Watch.Send(new WatchBatch { Version = 10, Events = { new WatchEvent { Service = Records.Web(5) } } });
        JsonNode changes = await RunningDashboard.ReadEventAsync(live, "changes");
        Assert.Equal(5, (int?)changes["changes"]![0]!["object"]!["replicas"]);
    }

    [Fact]
    public async Task Shows_the_differences_between_revisions()
    {
        _daemon.Control.Services[0].PreviousSpec = _daemon.Control.Services[0].Spec.Clone();
        _daemon.Control.Services[0].Spec.Container.Env.Add("MODE=new");
        Uri address = new($"service-revisions?of={Records.ServiceId}", UriKind.Relative);
        JsonNode revisions = JsonNode.Parse(await _dashboard.Browser.GetStringAsync(address))!;
        Assert.Equal(2, (int?)revisions[0]!["number"]);
        Assert.Equal("TaskTemplate.ContainerSpec.Env: + MODE=new",
            (string?)revisions[0]!["changes"]![0]!["fields"]![0]);
        Assert.Null(revisions[1]!["changes"]);
    }

    [Fact]
    public async Task Changes_by_the_same_calls_as_the_commands()
    {
        Assert.Equal(200, (await _dashboard.PostAsync("scale", OfService(("replicas", "5")))).Status);
        Assert.Equal(200, (await _dashboard.PostAsync("restart", OfService())).Status);
        Assert.Equal(200, (await _dashboard.PostAsync("rollback", OfService())).Status);
        Assert.Equal(200, (await _dashboard.PostAsync("availability", new JsonObject { ["node"] = Records.W1, ["to"] = "drain" })).Status);
        Assert.Equal(200, (await _dashboard.PostAsync("remove", OfService())).Status);

        UpdateServiceRequest scaled = Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[0]);
        Assert.Equal(5, scaled.Spec.Replicas);
        Assert.Equal(25, scaled.RequestId.Length);
        Assert.Equal(1, Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[1]).Spec.ForceUpdate);
        Assert.IsType<RollbackServiceRequest>(_daemon.Control.Changes[2]);
        Assert.Equal(NodeAvailability.Drain, Assert.IsType<UpdateNodeRequest>(_daemon.Control.Changes[3]).Spec.Availability);
        Assert.Equal(Records.ServiceId, Assert.IsType<RemoveServiceRequest>(_daemon.Control.Changes[4]).ServiceId);
    }

    [Theory]
    [InlineData("pause", UpdateAction.Pause)]
    [InlineData("advance", UpdateAction.Continue)]
    [InlineData("abort", UpdateAction.Abort)]
    public async Task Steers_an_update(string path, UpdateAction action)
    {
        Assert.Equal(200, (await _dashboard.PostAsync(path, OfService())).Status);
        Assert.Equal(action, Assert.IsType<SteerUpdateRequest>(Assert.Single(_daemon.Control.Changes)).Action);
    }

    [Fact]
    public async Task Continues_an_update_that_was_paused_on_request()
    {
        _daemon.Control.Services[0].Update = new() { State = UpdateState.Paused, Message = "paused on request" };
        Assert.Equal(200, (await _dashboard.PostAsync("continue", OfService())).Status);
        Assert.Equal(UpdateAction.Continue, Assert.IsType<SteerUpdateRequest>(_daemon.Control.Changes[^1]).Action);
    }

    [Fact]
    public async Task Restores_the_chosen_revision_of_a_stack()
    {
        JsonObject given = new() { ["stack"] = "k1", ["revision"] = 3 };
        Assert.Equal(200, (await _dashboard.PostAsync("rollback-stack", given)).Status);
        RollbackStackRequest sent = Assert.IsType<RollbackStackRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal(("k1", 3), (sent.StackId, sent.Revision));
    }

    [Fact]
    public async Task Shows_what_a_rollback_reopens_as_the_command_does()
    {
        const string Opens = "service web: port 80/tcp becomes public";
        _daemon.Control.RollbackWarnings.Add(Opens);

        Assert.Equal(Opens, (string?)(await _dashboard.PostAsync("rollback", OfService())).Answer["openings"]![0]);
        Assert.Equal(Opens, (string?)(await _dashboard.PostAsync("rollback-stack", new() { ["stack"] = "k1" })).Answer["openings"]![0]);
        Assert.Equal($"warning: {Opens}\n", (await _daemon.RunAsync("service", "rollback", "-d", "web")).Error);
    }

    [Fact]
    public async Task Hands_on_why_the_cluster_refuses()
    {
        _daemon.Control.FailNext(StatusCode.PermissionDenied);
        (int status, JsonNode answer) = await _dashboard.PostAsync("scale", OfService(("replicas", "5")));
        Assert.Equal(403, status);
        Assert.Equal("as planned", (string?)answer["error"]);

        (status, answer) = await _dashboard.PostAsync("scale", OfService(("replicas", "many")));
        Assert.Equal(409, status);
        Assert.Equal("'many' is not a number of replicas", (string?)answer["error"]);
        Assert.Equal(404, (await _dashboard.PostAsync("explode", [])).Status);
    }

    [Fact]
    public async Task Changes_a_service_by_what_was_changed_in_a_form()
    {
        _daemon.Control.Services[0].Spec.Container.Env.AddRange(["MODE=old", "KEY=two\nlines"]);
        JsonObject was = await FormAsync();
        Assert.Equal("lab/web:1", (string?)was["image"]);
        Assert.Equal("MODE=old", (string?)was["environment"]);
        Assert.Equal("published=8080,target=80,protocol=tcp,mode=host", (string?)was["ports"]);

        _daemon.Control.Images["lab/web:2"] = new ResolvedImage { Reference = "lab/web:2", Warning = "lab/web:2 is nowhere" };
        (int status, JsonNode answer) = await ChangeAsync(was, ("image", "lab/web:2"), ("environment", "MODE=new\r\nLEVEL=3\r\n"));
        Assert.Equal((200, "image lab/web:2 is nowhere"), (status, (string?)answer["warnings"]![0]));
        ServiceSpec changed = Assert.IsType<UpdateServiceRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
        Assert.Equal("lab/web:2", changed.Container.Image);
        Assert.Equal(["MODE=new", "LEVEL=3", "KEY=two\nlines"], changed.Container.Env);
        Assert.Equal(8080, (int)Assert.Single(changed.Ports).PublishedPort);
    }

    [Theory]
    [InlineData("image", "Lab/Web", "is not an image reference")]
    [InlineData("environment", "=x", "the name is empty")]
    [InlineData("ports", "8080:80\n99999", "'99999' is not a port")]
    [InlineData("ports", "2377:80", "nodes need it themselves")]
    public async Task Says_at_the_field_what_is_refused(string field, string text, string reason)
    {
        (int status, JsonNode answer) = await ChangeAsync(await FormAsync(), (field, text));
        Assert.Equal((409, field), (status, (string?)answer["field"]));
        Assert.Contains(reason, (string?)answer["error"], StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Says_at_the_field_what_managers_refuse_and_overwrites_nobody()
    {
        JsonObject was = await FormAsync();
        _daemon.Control.FailNext(StatusCode.FailedPrecondition);
        (_, JsonNode answer) = await ChangeAsync(was, ("ports", "8081:80"));
        Assert.Equal(("ports", "as planned"), ((string?)answer["field"], (string?)answer["error"]));

        _daemon.Control.Services[0].Spec.Container.Env.Add("MODE=theirs");
        (_, answer) = await ChangeAsync(was, ("environment", "MODE=mine"));
        Assert.Equal("environment", (string?)answer["field"]);
        Assert.Contains("another user has changed this", (string?)answer["error"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST / HTTP/1.1\r\nHost: x\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 99999999\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 0\r\nContent-Length: 1\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\nHost\r\n\r\n")]
    [InlineData("\r\n\r\n")]
    public async Task Survives_a_malformed_request(string request)
    {
        using System.Net.Sockets.TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, _dashboard.Browser.BaseAddress!.Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request));
        using StreamReader answer = new(client.GetStream());
        Assert.StartsWith("HTTP/1.1 4", await answer.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Equal(200, (await _dashboard.PostAsync("restart", OfService())).Status);
    }

    [Fact]
    public async Task Ends_with_Ctrl_C_also_while_somebody_watches()
    {
        using StreamReader live = new(await _dashboard.Browser.GetStreamAsync(new Uri("live", UriKind.Relative)));
        await RunningDashboard.ReadEventAsync(live, "state");
        Assert.Equal(0, await _dashboard.InterruptAsync());
    }

    [Fact]
    public async Task Says_which_port_it_cannot_have()
    {
        int taken = _dashboard.Browser.BaseAddress!.Port;
        string error = await _daemon.FailAsync("dashboard", "--port", $"{taken}");
        Assert.Contains($"port {taken} of 127.0.0.1 cannot be used", error, StringComparison.Ordinal);
        Assert.Contains("--port 70000 is not a valid port", await _daemon.FailAsync("dashboard", "--port", "70000"), StringComparison.Ordinal);
    }

    private static JsonObject OfService(params (string Name, string Value)[] more)
    {
        JsonObject given = new() { ["service"] = Records.ServiceId };
        foreach ((string name, string value) in more) given[name] = value;
        return given;
    }

    private async Task<JsonObject> FormAsync() => JsonNode.Parse(
        await _dashboard.Browser.GetStringAsync(new Uri($"form?service={Records.ServiceId}", UriKind.Relative)))!.AsObject();

    /// <summary>What the form showed, and what was typed in place of it.</summary>
    private Task<(int Status, JsonNode Answer)> ChangeAsync(JsonObject was, params (string Name, string Value)[] typed)
    {
        JsonObject given = OfService([.. was.Select(field => (field.Key, (string)field.Value!)), .. typed]);
        given["was"] = was.DeepClone();
        return _dashboard.PostAsync("change", given);
    }
}
