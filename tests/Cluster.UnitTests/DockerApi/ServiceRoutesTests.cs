using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

public sealed class ServiceRoutesTests : IAsyncLifetime
{
    private const string Web = """{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"lab/web:1"}}}""";

    private DockerSocket _docker = null!;

    private FakeControl Control => _docker.Daemon.Control;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        _docker.Daemon.Node.Role = NodeRole.Manager;
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Creates_with_the_digest_that_the_image_stands_for()
    {
        string pinned = "lab/web:1@sha256:" + new string('a', 64);
        Control.Images["lab/web:1"] = new ResolvedImage { Reference = pinned };
        JsonNode answer = await _docker.PostAsync("/v1.44/services/create", Web);
        Assert.Equal(Records.ServiceId, (string?)answer["ID"]);
        Assert.Equal(pinned, Assert.IsType<CreateServiceRequest>(Assert.Single(Control.Changes)).Spec.Container.Image);
    }

    [Fact]
    public async Task Makes_up_a_name_where_there_is_none()
    {
        await _docker.PostAsync("/services/create", """{"TaskTemplate":{"ContainerSpec":{"Image":"lab/web:1"}}}""");
        Assert.Matches("^web-[0-9a-z]{5}$", Assert.IsType<CreateServiceRequest>(Assert.Single(Control.Changes)).Spec.Name);
    }

    /// <summary>Docker's own command asks first, and writes the answer into the spec; others change the image only, and leave the rest.</summary>
    [Fact]
    public async Task Tells_the_platforms_of_an_image_and_takes_them()
    {
        const string Digest = "@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
        Control.Images["web:1"] = new() { Reference = "web:1" + Digest, Platforms = { new ImagePlatform { Os = "linux", Architecture = "arm64" } } };
        Control.Images["web:2"] = new() { Reference = "web:2" + Digest, Platforms = { new ImagePlatform { Os = "linux", Architecture = "amd64" } } };
        JsonNode told = (await _docker.GetAsync("/distribution/web:1/json"))["Platforms"]![0]!;
        Assert.Equal(("linux", "arm64"), ((string?)told["os"], (string?)told["architecture"]));

        await _docker.PostAsync("/services/create", $$$$"""
            {"Name":"web","TaskTemplate":{
             "ContainerSpec":{"Image":"web:1{{{{Digest}}}}"},"Placement":{"Platforms":[{"Architecture":"arm64","OS":"linux"}]}}}
            """);
        JsonNode spec = (await _docker.GetAsync("/services/web"))["Spec"]!;
        Assert.Equal("arm64", (string?)spec["TaskTemplate"]!["Placement"]!["Platforms"]![0]!["Architecture"]);
        spec["TaskTemplate"]!["ContainerSpec"]!["Image"] = "web:2";
        await _docker.PostAsync("/services/web/update?version=7", spec.ToJsonString());
        Assert.Equal("amd64", Assert.Single(Assert.IsType<UpdateServiceRequest>(Control.Changes[^1]).Spec.Placement.Platforms).Architecture);
        spec["TaskTemplate"]!["Placement"]!["Platforms"]![0]!["Architecture"] = "s390x";
        await _docker.PostAsync("/services/web/update?version=7", spec.ToJsonString());
        Assert.Equal("s390x", Assert.Single(Assert.IsType<UpdateServiceRequest>(Control.Changes[^1]).Spec.Placement.Platforms).Architecture);
    }

    [Fact]
    public async Task Tells_the_cluster_the_login_that_comes_with_a_service()
    {
        string login = Convert.ToBase64String(Encoding.UTF8.GetBytes("""{"username":"olga","password":"secret"}"""));
        using HttpResponseMessage response = await _docker.SendAsync(
            HttpMethod.Post, "/services/create", Web.Replace("lab/web:1", "r.example.org/web", StringComparison.Ordinal), ("X-Registry-Auth", login));
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        Registry registry = Assert.IsType<SetRegistryRequest>(Control.Changes[0]).Registry;
        Assert.Equal(("r.example.org", "olga", "secret"), (registry.Name, registry.User, registry.Password));
        SetRegistryRequest request = Assert.IsType<SetRegistryRequest>(Control.Changes[0]);
        Assert.Equal(("web", "web"), (request.Repository, request.Service));
    }

    [Fact]
    public async Task Lists_with_counts_for_those_who_know_them()
    {
        Control.Services.Add(Records.Web());
        Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 1 });
        JsonNode shown = Assert.Single((await _docker.GetAsync("/v1.41/services?status=true")).AsArray())!;
        Assert.Equal((1, 2), ((int)shown["ServiceStatus"]!["RunningTasks"]!, (int)shown["ServiceStatus"]!["DesiredTasks"]!));
        Assert.Null((await _docker.GetAsync("/v1.40/services?status=true"))[0]!["ServiceStatus"]);
        Assert.Empty((await _docker.GetAsync("/services?filters={\"name\":{\"db\":true}}")).AsArray());
    }

    [Theory]
    [InlineData("""{"Replicas":4}""", 4)]
    [InlineData("{}", 6)]
    public async Task A_client_that_knows_no_range_of_replicas_keeps_it(string replicated, int count)
    {
        Service web = Records.Web(replicas: 6);
        web.Spec.Scaling = new()
        {
            MinReplicas = 2, MaxReplicas = 9, CpuPercent = 60, TimeZone = "UTC", DownDelayTicks = 200_000_000,
            IdleTicks = 300_000_000, Schedule = { new AutoscalingTime { Cron = "@daily", Replicas = 3 } },
        };
        Control.Services.Add(web);
        JsonNode spec = (await _docker.GetAsync("/services/web"))["Spec"]!;
        spec["Mode"]!["Replicated"] = JsonNode.Parse(replicated);
        await _docker.PostAsync("/services/web/update?version=7", spec.ToJsonString());
        ServiceSpec sent = Assert.IsType<UpdateServiceRequest>(Assert.Single(Control.Changes)).Spec;
        Assert.Equal((count, web.Spec.Scaling), (sent.Replicas, sent.Scaling));
    }

    [Fact]
    public async Task Updates_what_was_inspected_and_goes_back()
    {
        Control.Services.Add(Records.Web());
        JsonNode spec = (await _docker.GetAsync("/services/web"))["Spec"]!;
        spec["Mode"]!["Replicated"]!["Replicas"] = 5;
        await _docker.PostAsync("/services/web/update?version=7", spec.ToJsonString());
        UpdateServiceRequest update = Assert.IsType<UpdateServiceRequest>(Assert.Single(Control.Changes));
        Assert.Equal((7UL, 5), (update.Version, update.Spec.Replicas));

        await _docker.PostAsync("/services/web/update?version=8&rollback=previous", spec.ToJsonString());
        Assert.Equal(8UL, Assert.IsType<RollbackServiceRequest>(Control.Changes[^1]).Version);
    }

    [Theory]
    [InlineData("""{"Parallelism":2}""", UpdateStrategy.Canary, 2)]
    [InlineData("null", UpdateStrategy.Canary, 2)]
    [InlineData("""{"Strategy":"rolling"}""", UpdateStrategy.Unspecified, 0)]
    public async Task Keeps_a_strategy_that_the_client_does_not_know(string policy, UpdateStrategy strategy, int steps)
    {
        Control.Services.Add(Records.Web());
        Control.Services[0].Spec.Update = new() { Strategy = UpdateStrategy.Canary, Steps = { 10, 50 } };
        JsonNode spec = (await _docker.GetAsync("/services/web"))["Spec"]!;
        spec["UpdateConfig"] = JsonNode.Parse(policy);
        await _docker.PostAsync("/services/web/update?version=7", spec.ToJsonString());
        UpdatePolicy sent = Assert.IsType<UpdateServiceRequest>(Control.Changes[^1]).Spec.Update;
        Assert.Equal((strategy, steps), (sent.Strategy, sent.Steps.Count));
    }

    [Theory]
    [InlineData(StatusCode.Aborted, 500, "update out of sequence")]
    [InlineData(StatusCode.InvalidArgument, 400, "as planned")]
    [InlineData(StatusCode.Unimplemented, 501, "as planned")]
    public async Task Refuses_in_the_words_that_clients_know(StatusCode code, int status, string message)
    {
        Control.Services.Add(Records.Web());
        Control.FailNext(code);
        (int Status, string Message) error = await _docker.RefusedAsync(HttpMethod.Post, "/services/web/update?version=7", Web);
        Assert.Equal(status, error.Status);
        Assert.StartsWith(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_is_being_removed_is_gone()
    {
        Control.Services.Add(Records.Web());
        Control.Counts.Add(new ServiceCounts());
        using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Delete, "/services/web");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Empty((await _docker.GetAsync("/services")).AsArray());
        Assert.Equal(404, (await _docker.RefusedAsync(HttpMethod.Get, "/services/web")).Status);
    }

    [Fact]
    public async Task Tasks_come_with_what_they_are_made_from_and_their_networks()
    {
        Control.Services.Add(Records.Web());
        Control.Counts.Add(new ServiceCounts());
        Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        Control.Networks.Add(Records.Network("back"));
        Cluster.Api.V1.Task running = Records.Task(1, 1, TaskState.Running);
        running.Addresses.Add(new AttachedAddress { NetworkId = Records.NetworkId, Address = "10.0.1.5" });
        Control.Tasks.AddRange([running, Records.Task(2, 2, TaskState.Failed, TaskState.Shutdown)]);
        JsonNode task = Assert.Single((await _docker.GetAsync(
            "/tasks?filters={\"service\":[\"web\"],\"desired-state\":[\"running\"],\"node\":[\"w1\"],\"_up-to-date\":[\"true\"]}")).AsArray())!;
        Assert.Equal("lab/web:1", (string?)task["Spec"]!["ContainerSpec"]!["Image"]);
        Assert.Equal("10.0.1.5/24", (string?)task["NetworksAttachments"]![0]!["Addresses"]![0]);
        Assert.Equal("back", (string?)task["NetworksAttachments"]![0]!["Network"]!["Spec"]!["Name"]);
    }
}
