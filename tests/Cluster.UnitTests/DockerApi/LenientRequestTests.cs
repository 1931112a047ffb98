using System.Text;
using System.Text.Json.Nodes;
using Cluster.Agent.Runtime;
using Cluster.Containers.Runtime;
using Cluster.DockerApi.Services;
using Cluster.DockerFormat.Reading;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Requests that Docker accepts and libraries send, and the parts of the answers that they read.</summary>
public sealed class LenientRequestTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Passes_over_fields_that_docker_does_not_know()
    {
        await RunAsync("web", """ "abortSignal":"x","HostConfig":{"Colour":"red"} """);
        JsonNode command = await _docker.PostAsync("/containers/web/exec", """{"Cmd":["true"],"id":"web"}""");
        using HttpResponseMessage started = await _docker.SendAsync(
            HttpMethod.Post, $"/exec/{command["Id"]}/start", """{"Detach":true,"hijack":true,"stdin":true}""");
        Assert.Equal(200, (int)started.StatusCode);
    }

    [Theory]
    [InlineData("NonRecursive", """ "HostConfig":{"Mounts":[{"Type":"bind","BindOptions":{"NonRecursive":true}}]} """)]
    [InlineData(
        "MacAddress", """ "NetworkingConfig":{"EndpointsConfig":{"a.b":{"MacAddress":"02:00:00:00:00:01"}}} """)]
    [InlineData("GwPriority", """ "NetworkingConfig":{"EndpointsConfig":{"a":{"GwPriority":1}}} """)]
    public async Task Refuses_fields_that_docker_would_act_on(string field, string json) => Assert.Contains(
        field, (await _docker.RefusedAsync(HttpMethod.Post, "/containers/create", Body(json))).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("")]
    [InlineData("127.0.0.1")]
    public async Task Host_port_0_is_a_free_port_and_is_shown_as_it_was_sent(string address)
    {
        JsonNode shown = await RunAsync("web", Publishing("0", address));
        Assert.Matches("^[1-9][0-9]+$", PortOf(shown));
        JsonNode sent = shown["HostConfig"]!["PortBindings"]!["80/tcp"]![0]!;
        Assert.Equal((address, "0"), ((string?)sent["HostIp"], (string?)sent["HostPort"]));
    }

    [Fact]
    public async Task Each_start_takes_a_free_port_of_a_range()
    {
        string range = Publishing("19431-19432");
        JsonNode first = await RunAsync("a", range), second = await RunAsync("b", range);
        Assert.Equal(("19431", "19432"), (PortOf(first), PortOf(second)));
        Assert.Equal("19431-19432", (string?)second["HostConfig"]!["PortBindings"]!["80/tcp"]![0]!["HostPort"]);

        await _docker.PostAsync("/containers/create?name=c", Body(range));
        Assert.StartsWith(
            "all ports of 19431-19432/tcp are allocated",
            (await _docker.RefusedAsync(HttpMethod.Post, "/containers/c/start")).Message, StringComparison.Ordinal);
        (await _docker.SendAsync(HttpMethod.Delete, "/containers/b?force=1")).Dispose();
        await _docker.PostAsync("/containers/c/start", "");
        Assert.Equal("19432", PortOf(await _docker.GetAsync("/containers/c/json")));
    }

    [Theory]
    [InlineData("GET", "logs?stdout=1&tail=-1")]
    [InlineData("GET", "logs?stdout=1&tail=many")]
    [InlineData("POST", "attach?stdout=1&logs=1")]
    public async Task Sends_all_lines(string method, string request)
    {
        await RunAsync("talks", """ "Entrypoint":["print","hello"] """);
        using HttpResponseMessage log = await _docker.SendAsync(new HttpMethod(method), "/containers/talks/" + request);
        Assert.EndsWith("hello\n", await log.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_followed_log_ends_with_the_run_of_a_container_that_restarts()
    {
        await RunAsync("again", """ "Entrypoint":["exit","1"],"HostConfig":{"RestartPolicy":{"Name":"always"}} """);
        using HttpResponseMessage log =
            await _docker.SendAsync(HttpMethod.Get, "/containers/again/logs?stdout=1&follow=1");
        await log.Content.ReadAsStringAsync().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.True((bool?)(await _docker.GetAsync("/containers/again/json"))["State"]!["Running"]);
    }

    [Fact]
    public void A_command_of_one_empty_word_clears_the_entrypoint_of_a_service()
    {
        const string Service = """{"TaskTemplate":{"ContainerSpec":{"Command":[""],"Args":["sleep","1"]}}}""";
        Cluster.Model.Specs.ServiceSpec created = ServiceReader.Read(JsonNode.Parse(Service)!.AsObject());
        Assert.Equal(["sleep", "1"], created.Container.Command);
        Assert.Empty(created.Container.Args);

        // A client changes the arguments in what it was shown.
        JsonObject shown = Cluster.DockerFormat.ServiceJson.Of(created);
        shown["TaskTemplate"]!["ContainerSpec"]!["Args"]![1] = "2";
        Cluster.Model.Specs.ContainerSpec updated = ServiceReader.Read(JsonNode.Parse(shown.ToJsonString())!.AsObject()).Container;
        Assert.Equal(["sleep", "2"], updated.Command);
        Assert.Empty(updated.Args);
    }

    [Fact]
    public async Task Takes_a_variable_without_a_value()
    {
        Assert.Equal("NOTSET", (string?)(await RunAsync("web", """ "Env":["NOTSET"] """))["Config"]!["Env"]![0]);
        const string Service = """{"TaskTemplate":{"ContainerSpec":{"Env":["NOTSET","A="]}}}""";
        Assert.Equal(["A="], ServiceReader.Read(JsonNode.Parse(Service)!.AsObject()).Container.Env);
    }

    [Fact]
    public void Passes_over_the_empty_logins_that_a_logout_leaves() =>
        Assert.Empty(RegistryLogins.AllOf(Convert.ToBase64String(Encoding.UTF8.GetBytes("""{"auths": {}}"""))));

    [Fact]
    public async Task Takes_long_names_and_tells_the_addresses_on_a_network()
    {
        string name = "act-" + new string('a', 200);
        await _docker.PostAsync(
            "/networks/create", $$$"""{"Name":"{{{name}}}","IPAM":{"Config":[{"Subnet":"10.9.0.0/24"}]}}""");
        JsonNode shown = await RunAsync(
            name, $$""" "NetworkingConfig":{"EndpointsConfig":{"{{name}}":{"Aliases":["{{name}}"]} } } """);

        JsonNode endpoint = shown["NetworkSettings"]!["Networks"]![name]!;
        Assert.Equal(
            ("10.9.0.2", 24, "02:42:0a:09:00:02"),
            ((string?)endpoint["IPAddress"], (int?)endpoint["IPPrefixLen"], (string?)endpoint["MacAddress"]));
        Assert.Equal(
            "10.9.0.1", (string?)(await _docker.GetAsync("/networks/" + name))["IPAM"]!["Config"]![0]!["Gateway"]);
    }

    [Fact]
    public async Task Gives_addresses_of_both_families_with_their_prefix_length()
    {
        await _docker.PostAsync("/networks/create", """{"Name":"six","EnableIPv6":true}""");
        JsonNode shown = await RunAsync("web", """ "HostConfig":{"NetworkMode":"six"} """);
        JsonNode own = (await _docker.GetAsync("/networks/six"))["Containers"]![(string)shown["Id"]!]!;
        Assert.Matches("^[0-9a-f:]+/[0-9]+$", (string?)own["IPv6Address"]);
    }

    [Fact]
    public async Task Shows_the_settings_of_the_image_beside_those_of_the_container()
    {
        JsonNode config = (await RunAsync("web", """ "Env":["B=2"] """))["Config"]!;
        Assert.Equal(("""["B=2","A=1"]""", 12), (config["Env"]!.ToJsonString(), ((string)config["Hostname"]!).Length));
        Assert.Equal("""["A=2"]""", (await RunAsync("other", """ "Env":["A=2"] """))["Config"]!["Env"]!.ToJsonString());
    }

    [Fact]
    public async Task Shows_mounts_as_they_were_sent()
    {
        JsonNode host = (await RunAsync("web", """
            "HostConfig":{"Binds":["av:/data:rw"],"Mounts":[{"Type":"volume","Source":"bv","Target":"/more"}]}
            """))["HostConfig"]!;
        Assert.Equal("av:/data:rw", (string?)Assert.Single(host["Binds"]!.AsArray()));
        Assert.Equal("bv", (string?)Assert.Single(host["Mounts"]!.AsArray())!["Source"]);
    }

    [Fact]
    public async Task Newer_versions_count_containers_and_sum_up_the_disk()
    {
        await RunAsync("web", """ "Tty":false """);
        Assert.Equal(-1, (int?)(await _docker.GetAsync("/v1.50/images/json"))[0]!["Containers"]);
        Assert.Null((await _docker.GetAsync("/v1.51/system/df"))["ContainerUsage"]);
        JsonNode usage = (await _docker.GetAsync("/v1.52/system/df?verbose=1"))["ContainerUsage"]!;
        Assert.Equal(
            (1, 1, 1), ((int?)usage["TotalCount"], (int?)usage["ActiveCount"], usage["Items"]!.AsArray().Count));
        string other = Uri.EscapeDataString("""{"os":"linux","architecture":"s390x"}""");
        Assert.Equal(
            400, (await _docker.RefusedAsync(HttpMethod.Get, $"/images/lab/web:1/json?platform={other}")).Status);
    }

    [Theory]
    [InlineData("", "not a tar archive")]
    [InlineData("&changes=RUN+true", "'RUN true' is not one of")]
    public async Task Refuses_an_import_that_makes_no_sense(string query, string reason) => Assert.Contains(
        reason, (await _docker.RefusedAsync(HttpMethod.Post, "/images/create?fromSrc=-" + query, "text")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("OomKillDisable", "true")]
    [InlineData("MemorySwappiness", "0")]
    public async Task Warns_of_a_setting_that_docker_discards_too(string field, string value)
    {
        JsonNode made =
            await _docker.PostAsync("/containers/create", Body($$""" "HostConfig":{"{{field}}":{{value}} } """));
        string? warning = (string?)Assert.Single(made["Warnings"]!.AsArray());
        Assert.StartsWith($"{field} is discarded", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Warns_of_a_log_option_that_changes_no_line()
    {
        JsonNode made = await _docker.PostAsync("/containers/create", Body(
            """ "HostConfig":{"LogConfig":{"Type":"json-file","Config":{"compress":"true","max-size":"1m"}}} """));
        string? warning = (string?)Assert.Single(made["Warnings"]!.AsArray());
        Assert.StartsWith("the log option compress is discarded", warning, StringComparison.Ordinal);
        JsonNode shown = await _docker.GetAsync($"/containers/{made["Id"]}/json");
        Assert.Equal("""{"max-size":"1m"}""", shown["HostConfig"]!["LogConfig"]!["Config"]!.ToJsonString());
    }

    [Fact]
    public async Task Sends_events_of_commands_and_signals()
    {
        await RunAsync("web", """ "Tty":false """);
        JsonNode command = await _docker.PostAsync("/containers/web/exec", """{"Cmd":["true"]}""");
        using HttpResponseMessage ran = await _docker.SendAsync(HttpMethod.Post, $"/exec/{command["Id"]}/start", "{}");
        await ran.Content.ReadAsByteArrayAsync();
        await _docker.PostAsync("/containers/web/kill?signal=HUP", "");

        const string Filters = """{"container":["web"],"event":["exec_create","exec_start","exec_die","kill"]}""";
        using HttpResponseMessage events =
            await _docker.SendAsync(HttpMethod.Get, $"/events?since=1&until={DateTime.UtcNow:O}&filters={Filters}");
        Assert.Equal(
            ["exec_create: true", "exec_start: true", "exec_die", "kill"],
            (await events.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(static line => (string?)JsonNode.Parse(line)!["Action"]));
    }

    [Fact]
    public async Task Pushes_all_tags_of_a_name_without_one()
    {
        _docker.Daemon.Images.References.AddRange(["r.example.org/web:2", "r.example.org/web:3"]);
        using HttpResponseMessage pushed = await _docker.SendAsync(HttpMethod.Post, "/images/r.example.org/web/push");
        Assert.Matches("(?s)\"2: digest.*\"3: digest", await pushed.Content.ReadAsStringAsync());
    }

    [Fact]
    public void Top_with_arguments_keeps_the_rows_of_the_container()
    {
        const string Table = "USER PID CMD\nroot 1 init 7\nweb 7 serve\n";
        Assert.Equal("USER PID CMD\nweb 7 serve\n", ProcessTable.RowsOf(Table, [7]));
        Assert.Throws<RuntimeException>(() => ProcessTable.RowsOf("CMD\nserve\n", [7]));
    }

    private static string Body(string fields) => """{"Image":"lab/web:1",""" + fields + "}";

    private static string Publishing(string port, string address = "") =>
        $$""" "HostConfig":{"PortBindings":{"80/tcp":[{"HostIp":"{{address}}","HostPort":"{{port}}"}]} } """;

    private static string? PortOf(JsonNode shown) =>
        (string?)shown["NetworkSettings"]!["Ports"]!["80/tcp"]![0]!["HostPort"];

    private async Task<JsonNode> RunAsync(string name, string fields)
    {
        await _docker.PostAsync($"/containers/create?name={name}", Body(fields));
        await _docker.PostAsync($"/containers/{name}/start", "");
        return await _docker.GetAsync($"/containers/{name}/json");
    }
}
