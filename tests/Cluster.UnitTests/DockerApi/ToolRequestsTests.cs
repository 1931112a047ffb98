using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

/// <summary>What tools ask for that people run beside a cluster, in the words that they use, and what they look for in the answers.</summary>
public sealed class ToolRequestsTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    private FakeControl Control => _docker.Daemon.Control;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        _docker.Daemon.Node.Role = NodeRole.Manager;
        Service web = Records.Web();
        web.Spec.Labels["swarm.cronjob.enable"] = "true";
        web.Spec.Labels["swarm.cronjob.schedule"] = "@daily";
        web.Spec.Networks.Add(new NetworkAttachment { Name = "back", Id = Records.NetworkId });
        web.Addresses.Add(new AttachedAddress { NetworkId = Records.NetworkId, Address = "10.0.1.2" });
        Cluster.Api.V1.Task task = Records.Task(1, 1, TaskState.Running);
        task.Addresses.Add(new AttachedAddress { NetworkId = Records.NetworkId, Address = "10.0.1.5" });
        Control.Services.Add(web);
        Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 1 });
        Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        Control.Networks.Add(Records.Network("back"));
        Control.Tasks.Add(task);
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    /// <summary>Every 15 seconds, older ones by the oldest version.</summary>
    [Theory]
    [InlineData("/v1.24")]
    [InlineData("/v1.44")]
    public async Task Traefik_finds_where_services_and_their_tasks_are(string version)
    {
        Assert.Equal("1.54", (string?)(await _docker.GetAsync(version + "/version"))["ApiVersion"]);
        JsonNode service = Assert.Single((await _docker.GetAsync(version + "/services")).AsArray())!;
        Assert.Equal("vip", (string?)service["Spec"]!["EndpointSpec"]!["Mode"]);
        JsonNode network = Assert.Single(
            (await _docker.GetAsync(version + """/networks?filters={"scope":{"swarm":true}}""")).AsArray(),
            one => (string?)one!["Id"] == (string?)service["Endpoint"]!["VirtualIPs"]![0]!["NetworkID"])!;
        Assert.Equal(("back", "10.0.1.2/24"), ((string?)network["Name"], (string?)service["Endpoint"]!["VirtualIPs"]![0]!["Addr"]));
        JsonNode task = Assert.Single((await _docker.GetAsync(
            $$$"""{{{version}}}/tasks?filters={"desired-state":{"running":true},"service":{"{{{service["ID"]}}}":true}}""")).AsArray())!;
        Assert.Equal(("running", 1), ((string?)task["Status"]!["State"], (int?)task["Slot"]));
        Assert.Equal((string?)task["ID"], (string?)task["Status"]!["ContainerStatus"]!["ContainerID"]);
        Assert.Equal((string?)network["Id"], (string?)task["NetworksAttachments"]![0]!["Network"]!["ID"]);
        Assert.Equal("10.0.1.5/24", (string?)task["NetworksAttachments"]![0]!["Addresses"]![0]);
        Assert.Equal("192.0.2.1", (string?)(await _docker.GetAsync($"{version}/nodes/{task["NodeID"]}"))["Status"]!["Addr"]);
    }

    /// <summary>It takes away all replicas, and sends the spec back with another number that forces them anew.</summary>
    [Fact]
    public async Task Swarm_cronjob_runs_a_service_when_its_time_has_come()
    {
        using HttpResponseMessage events = await _docker.SendAsync(HttpMethod.Get, """/v1.44/events?filters={"type":{"service":true}}""");
        Assert.True(events.IsSuccessStatusCode);
        JsonNode service = Assert.Single((await _docker.GetAsync(
            """/v1.44/services?filters={"label":{"swarm.cronjob.enable":true,"swarm.cronjob.schedule":true}}""")).AsArray())!;
        Assert.Equal("ready", (string?)(await _docker.GetAsync("/v1.44/nodes"))[0]!["Status"]!["State"]);
        Assert.Single((await _docker.GetAsync($$$"""/v1.44/tasks?filters={"service":{"{{{service["ID"]}}}":true,"other":true}}""")).AsArray());
        JsonNode spec = service["Spec"]!;
        spec["Mode"]!["Replicated"]!["Replicas"] = 0;
        spec["TaskTemplate"]!["ForceUpdate"] = (long)service["Version"]!["Index"]!;
        spec["Labels"]!["swarm.cronjob.scaledown"] = "true";
        await _docker.PostAsync($"/v1.44/services/{service["ID"]}/update?registryAuthFrom=spec&version=7", spec.ToJsonString());
        ServiceSpec sent = Assert.IsType<UpdateServiceRequest>(Assert.Single(Control.Changes)).Spec;
        Assert.Equal((0, 7L), (sent.Replicas, (long)sent.ForceUpdate));

        _docker.Daemon.Watch.Send(
            new WatchBatch { Version = 9, ClusterTimeTicks = Records.Ago(default), Events = { new WatchEvent { Service = Control.Services[0] } } });
        using StreamReader lines = new(await events.Content.ReadAsStreamAsync());
        Assert.Equal("web", (string?)JsonNode.Parse((await lines.ReadLineAsync())!)!["Actor"]!["Attributes"]!["name"]);
    }

    /// <summary>Its snapshot, then what its pages ask for.</summary>
    [Fact]
    public async Task Portainer_sees_the_machine_and_the_cluster()
    {
        await _docker.PostAsync("/containers/create?name=own", """{"Image":"lab/web:1","HostConfig":{"Binds":["data:/data"]}}""");
        Cluster.Model.Objects.TaskAssignment task = TaskContainerTests.Web;
        task = task with { Template = task.Template with { Container = task.Template.Container with { Mounts = [] } } };
        _docker.Daemon.Local.Containers.Tasks.Begin(new() { NodeId = default }, [(task, new())]);
        using HttpResponseMessage ping = await _docker.SendAsync(HttpMethod.Head, "/_ping");
        Assert.Equal("active/manager", Assert.Single(ping.Headers.GetValues("Swarm")));
        Assert.True((bool?)(await _docker.GetAsync("/info"))["Swarm"]!["ControlAvailable"]);
        JsonArray containers = (await _docker.GetAsync("/containers/json?all=1")).AsArray();
        Assert.Equal(2, containers.Count);
        foreach (JsonNode? container in containers)
            Assert.NotNull((await _docker.GetAsync($"/containers/{container!["Id"]}/json"))["Config"]!["Env"]);
        Assert.Single((await _docker.GetAsync("""/containers/json?all=1&filters={"volume":["data"]}""")).AsArray());
        Assert.Single((await _docker.GetAsync("""/containers/json?all=1&filters={"network":["back"]}""")).AsArray()); // the cluster's
        foreach (string list in (string[])["/images/json", "/networks", "/nodes", "/services", "/tasks", "/secrets", "/configs", "/plugins"])
            Assert.IsType<JsonArray>(await _docker.GetAsync(list));
        Assert.NotNull((await _docker.GetAsync("/volumes"))["Volumes"]);
        Assert.Equal(1_420_000, (long?)(await _docker.GetAsync("/system/df"))["LayersSize"]);
        Assert.Single((await _docker.PostAsync("/containers/prune", ""))["ContainersDeleted"]!.AsArray());
    }

    /// <summary>What is in the body stands in the address, too, and the other way round.</summary>
    [Fact]
    public async Task Dockerode_says_everything_twice()
    {
        string data = new('a', 40_000);
        await _docker.PostAsync($"/secrets/create?Name=key&Data={data}", $$"""{"Name":"key","Data":"{{data}}"}""");
        Control.Files.Add(Records.File(FileKind.Secret, "key"));
        await _docker.PostAsync("/secrets/key/update?Name=key&version=9", """{"Name":"key","version":9,"Labels":{"a":"b"}}""");
        Assert.Equal(9UL, Assert.IsType<UpdateFileRequest>(Control.Changes[^1]).Version);
        await _docker.PostAsync("/containers/create?Image=lab%2Fweb%3A1&name=own", """{"Image":"lab/web:1","name":"own"}""");

        const string Service = """{"Name":"other","TaskTemplate":{"ContainerSpec":{"Image":"lab/web:1"}}}""";
        using HttpResponseMessage created = await _docker.SendAsync(
            HttpMethod.Post, "/services/create", Service, ("X-Registry-Auth", Convert.ToBase64String(Encoding.UTF8.GetBytes(Service))));
        Assert.Equal(201, (int)created.StatusCode);
    }
}
