using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

public sealed class OtherRoutesTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    private FakeControl Control => _docker.Daemon.Control;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        _docker.Daemon.Node.Role = NodeRole.Manager;
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Keeps_secrets_and_shows_only_configs()
    {
        Assert.Equal(Records.FileId, (string?)(await _docker.PostAsync("/secrets/create", """{"Name":"key","Data":"YWJj"}"""))["ID"]);
        Assert.Equal("abc", Assert.IsType<CreateFileRequest>(Assert.Single(Control.Changes)).Spec.Content.ToStringUtf8());
        Control.Files.AddRange([Records.File(FileKind.Secret, "key"), Records.File(FileKind.Config, "site", "hello")]);
        Assert.Null((await _docker.GetAsync("/secrets/key"))["Spec"]!["Data"]);
        Assert.Equal("aGVsbG8=", (string?)(await _docker.GetAsync("/configs?filters={\"names\":[\"site\"]}"))[0]!["Spec"]!["Data"]);
        Assert.StartsWith(
            "Driver ", (await _docker.RefusedAsync(HttpMethod.Post, "/secrets/create", """{"Name":"a","Driver":{"Name":"vault"}}""")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_any_number_of_configs_with_their_contents()
    {
        foreach (string name in (string[])["a", "b", "c"])
        {
            Assert.Equal(Control.Files.Select(file => file.Content.ToBase64()),
                (await _docker.GetAsync("/configs")).AsArray().Select(config => (string?)config!["Spec"]!["Data"]));
            Control.Files.Add(Records.File(FileKind.Config, name, name));
            Control.Files[^1].Id = Records.FileId[..^1] + name;
        }
    }

    [Fact]
    public async Task Lists_a_config_that_gets_new_content_meanwhile_and_none_that_is_removed()
    {
        Control.Files.AddRange([Records.File(FileKind.Config, "changed", "old"), Records.File(FileKind.Config, "removed", "old")]);
        StoredFile changed = Records.File(FileKind.Config, "changed", "new");
        changed.Id = Records.FileId[..^1] + "a";
        Control.AfterListOfFiles = () =>
        {
            Control.Files.Clear();
            Control.Files.Add(changed);
        };
        Assert.Equal(changed.Content.ToBase64(), (string?)Assert.Single((await _docker.GetAsync("/configs")).AsArray())!["Spec"]!["Data"]);
    }

    [Fact]
    public async Task Makes_overlay_networks_and_finds_those_of_the_node()
    {
        const string Overlay = """
            {"Name":"back","Driver":"overlay","CheckDuplicate":true,"IPAM":{"Config":[{"Subnet":"10.9.0.0/24"}]},"Options":{"encrypted":""}}
            """;
        await _docker.PostAsync("/networks/create", Overlay);
        NetworkSpec spec = Assert.IsType<CreateNetworkRequest>(Assert.Single(Control.Changes)).Spec;
        Assert.Equal(("back", "10.9.0.0/24", true), (spec.Name, spec.Subnet, spec.Encrypted));
        Assert.Contains(
            "unknown Driver 'macvlan'",
            (await _docker.RefusedAsync(HttpMethod.Post, "/networks/create", """{"Name":"x","Driver":"macvlan"}""")).Message,
            StringComparison.Ordinal);
        Assert.Equal("host", (string?)(await _docker.GetAsync("/networks/host?scope=swarm"))["Id"]);
        Assert.Equal(403, (await _docker.RefusedAsync(HttpMethod.Delete, "/networks/host")).Status);
    }

    [Fact]
    public async Task Pulls_an_image_and_tells_how_far_it_is()
    {
        using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Post, "/images/create?fromImage=nginx&tag=1");
        string[] lines = (await response.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal((1, 3), ((int?)JsonNode.Parse(lines[0])!["progressDetail"]!["current"], lines.Length));
        Assert.Equal(404, (await _docker.RefusedAsync(HttpMethod.Post, "/images/create?fromImage=lab/none&tag=1")).Status);
    }

    /// <summary>So it ends when the client forgets it.</summary>
    [Fact]
    public async Task A_login_is_checked_and_then_comes_with_what_needs_it()
    {
        const string Login = """{"username":"olga","password":"secret","serveraddress":"r.example.org"}""";
        await _docker.PostAsync("/auth", Login);
        Assert.True(Assert.IsType<SetRegistryRequest>(Assert.Single(Control.Changes)).CheckOnly);
        string header = Convert.ToBase64String(Encoding.UTF8.GetBytes(Login));
        foreach (string path in (string[])["/images/create?fromImage=r.example.org/web&tag=1", "/images/r.example.org/web/push?tag=1"])
        {
            using HttpResponseMessage known = await _docker.SendAsync(HttpMethod.Post, path, "", ("X-Registry-Auth", header));
            Registry login = Assert.Single(_docker.Daemon.Images.Pulled!.Logins);
            Assert.Equal(("r.example.org", "olga", "secret"), (login.Name, login.User, login.Password));
            using HttpResponseMessage unknown = await _docker.SendAsync(HttpMethod.Post, path, "", ("X-Registry-Auth", "e30="));
            Assert.Empty(_docker.Daemon.Images.Pulled!.Logins);
        }

        Assert.Single(Control.Changes);
    }

    [Fact]
    public async Task Saves_and_loads_archives_of_images()
    {
        using HttpResponseMessage saved = await _docker.SendAsync(HttpMethod.Get, "/images/get?names=lab/web:1&names=lab/db");
        Assert.Equal(
            ("application/x-tar", "lab/web:1;lab/db;"), (saved.Content.Headers.ContentType!.MediaType, await saved.Content.ReadAsStringAsync()));
        using HttpResponseMessage one = await _docker.SendAsync(HttpMethod.Get, "/images/lab/web:1/get");
        Assert.Equal("lab/web:1;", await one.Content.ReadAsStringAsync());
        Assert.Equal((404, "No such image: lab/none"), await _docker.RefusedAsync(HttpMethod.Get, "/images/lab/none/get"));
        Assert.Equal(400, (await _docker.RefusedAsync(HttpMethod.Get, "/images/get")).Status);

        Assert.Equal("Loaded image: lab/web:1\n", (string?)(await _docker.PostAsync("/images/load?quiet=1", "archive"))["stream"]);
        Assert.Equal("archive"u8.ToArray(), _docker.Daemon.Images.Loaded);
    }

    [Fact]
    public async Task Cuts_off_an_archive_that_cannot_be_whole()
    {
        _docker.Daemon.Images.IsCutOff = true;
        await Assert.ThrowsAsync<HttpRequestException>(async () =>
        {
            // It may be cut off before the client has heard that it would come.
            using HttpResponseMessage saved = await _docker.SendAsync(HttpMethod.Get, "/images/lab/web:1/get");
            await saved.Content.ReadAsStringAsync();
        });
    }

    [Fact]
    public async Task Names_an_image_and_pushes_it()
    {
        using HttpResponseMessage tagged = await _docker.SendAsync(HttpMethod.Post, "/images/lab/web:1/tag?repo=r.example.org:5000/web&tag=2");
        Assert.Equal((201, ("lab/web:1", "r.example.org:5000/web:2")), ((int)tagged.StatusCode, _docker.Daemon.Images.Tagged));
        using HttpResponseMessage pushed = await _docker.SendAsync(HttpMethod.Post, "/images/r.example.org:5000/web/push?tag=2");
        string last = (await pushed.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries)[^1];
        Assert.Equal("2", (string?)JsonNode.Parse(last)!["aux"]!["Tag"]);
        using HttpResponseMessage removed = await _docker.SendAsync(HttpMethod.Delete, "/images/r.example.org:5000/web:2");
        Assert.Contains("r.example.org:5000/web:2", await removed.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Begins_a_cluster_and_tells_its_tokens()
    {
        _docker.Daemon.Node.State = LocalNodeState.Inactive;
        JsonNode id = await _docker.PostAsync(
            "/swarm/init", """{"ListenAddr":"0.0.0.0:2377","AdvertiseAddr":"192.0.2.1","SubnetSize":24,"Spec":{}}""");
        Assert.Equal("node-1", id.GetValue<string>());
        Assert.Equal("192.0.2.1", _docker.Daemon.Node.Initialised!.AdvertiseAddress);
        _docker.Daemon.Node.State = LocalNodeState.Active;
        Assert.Equal(503, (await _docker.RefusedAsync(HttpMethod.Post, "/swarm/init", "{}")).Status);

        JsonNode swarm = await _docker.GetAsync("/swarm");
        Assert.Equal("WORKER-TOKEN", (string?)swarm["JoinTokens"]!["Worker"]);
        swarm["Spec"]!["Orchestration"]!["TaskHistoryRetentionLimit"] = 9;
        swarm["Spec"]!["Raft"] = JsonNode.Parse("""{"SnapshotInterval":5000,"LogEntriesForSlowFollowers":1200}""");
        await _docker.PostAsync("/swarm/update?version=3&rotateWorkerToken=true", swarm["Spec"]!.ToJsonString());
        ClusterSpec sent = Assert.IsType<UpdateClusterRequest>(Control.Changes[0]).Spec;
        Assert.Equal((9, 5000, 1200), (sent.TaskHistoryLimit, sent.SnapshotInterval, sent.TrailingLogEntries));
        Assert.Equal(NodeRole.Worker, Assert.IsType<RotateJoinTokenRequest>(Control.Changes[1]).Role);
    }

    [Fact]
    public async Task Changes_a_node_as_it_was_inspected()
    {
        Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        JsonNode spec = (await _docker.GetAsync("/nodes/w1"))["Spec"]!;
        spec["Availability"] = "drain";
        await _docker.PostAsync("/nodes/w1/update?version=4", spec.ToJsonString());
        UpdateNodeRequest request = Assert.IsType<UpdateNodeRequest>(Assert.Single(Control.Changes));
        Assert.Equal((NodeAvailability.Drain, "ssd", 4UL), (request.Spec.Availability, request.Spec.Labels["disk"], request.Version));
    }

    [Fact]
    public async Task Sends_logs_in_frames_with_who_printed_them()
    {
        Control.Services.Add(Records.Web());
        _docker.Daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line("t1", "hello"), FakeLogs.Line("t1", "oh", LogStream.Stderr) } });
        _docker.Daemon.Logs.Batches[0].Lines[0].Details = "COLOUR=dark%20red,team=web";
        using HttpResponseMessage response = await _docker.SendAsync(
            HttpMethod.Get, "/v1.44/services/web/logs?stdout=1&stderr=1&details=1&timestamps=1&tail=5");
        Assert.Equal("application/vnd.docker.multiplexed-stream", response.Content.Headers.ContentType!.MediaType);
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        int length = BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(4));
        string[] words = Encoding.UTF8.GetString(body, 8, length).Split(' ');
        Assert.Equal((1, 2), (body[0], body[8 + length]));
        Assert.Equal(
            $"COLOUR=dark%20red,com.docker.swarm.node.id={Records.W1},com.docker.swarm.service.id={Records.ServiceId},"
                + "com.docker.swarm.task.id=t1,team=web",
            words[1]);
        Assert.Equal("hello\n", words[2]);
        Assert.Equal(5, _docker.Daemon.Logs.Asked!.Tail);
        Assert.Equal(400, (await _docker.RefusedAsync(HttpMethod.Get, "/services/web/logs")).Status);
    }

    [Fact]
    public async Task Events_are_one_a_line_and_no_field_is_there_twice_in_another_case()
    {
        Service web = Records.Web(), before = web.Clone();
        before.Spec.Replicas = 1;
        long at = new DateTime(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc).Ticks;
        _docker.Daemon.Watch.Send(
            new WatchBatch { Version = 9, ClusterTimeTicks = at, Events = { new WatchEvent { Service = web, PreviousService = before } } });
        _docker.Daemon.Watch.End();
        using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Get, "/events?since=1700000000.5&filters={\"type\":[\"service\"]}");
        JsonObject json = (JsonObject)JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.Equal(("service", "update"), ((string?)json["Type"], (string?)json["Action"]));
        Assert.Equal("2", (string?)json["Actor"]!["Attributes"]!["replicas.new"]);
        Assert.Equal(json.Count, json.Select(field => field.Key.ToLowerInvariant()).Distinct().Count());
        Assert.Equal(new DateTime(2023, 11, 14, 22, 13, 20, 500, DateTimeKind.Utc).Ticks, _docker.Daemon.Watch.Asked!.SinceTicks);
    }

    /// <summary>Also where there is no cluster.</summary>
    [Fact]
    public async Task Events_tell_of_containers_of_the_machine()
    {
        _docker.Daemon.Node.State = LocalNodeState.Inactive;
        using HttpResponseMessage response =
            await _docker.SendAsync(HttpMethod.Get, "/events?filters={\"label\":[\"a=b\"],\"event\":[\"start\",\"die\",\"destroy\"]}");
        await _docker.PostAsync("/containers/create?name=other", """{"Image":"lab/web:1"}""");
        await _docker.PostAsync(
            "/containers/create?name=brief",
            """{"Image":"lab/web:1","Labels":{"a":"b"},"Entrypoint":["exit","4"],"HostConfig":{"AutoRemove":true}}""");
        await _docker.PostAsync("/containers/brief/start", "");
        using StreamReader lines = new(await response.Content.ReadAsStreamAsync());
        foreach (string action in (string[])["start", "die", "destroy"])
        {
            JsonNode one = JsonNode.Parse((await lines.ReadLineAsync())!)!;
            Assert.Equal((action, "brief", "b"), (
                (string?)one["status"], (string?)one["Actor"]!["Attributes"]!["name"], (string?)one["Actor"]!["Attributes"]!["a"]));
        }
    }

    /// <summary>Whoever reads to the end is not to take a part for all.</summary>
    [Fact]
    public async Task A_stream_that_fails_is_cut()
    {
        // A time that cannot be told in nanoseconds. A client that was cut off before it saw anything asks again by itself.
        WatchBatch bad = new() { Version = 9, ClusterTimeTicks = 1, Events = { new WatchEvent { Service = Records.Web() } } };
        _docker.Daemon.Watch.OnWatch = () => _docker.Daemon.Watch.Send(bad);
        await Assert.ThrowsAnyAsync<HttpRequestException>(async () =>
        {
            using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Get, "/events");
            await response.Content.ReadAsStringAsync();
        });
    }
}
