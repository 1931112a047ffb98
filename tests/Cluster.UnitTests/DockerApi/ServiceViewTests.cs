using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

/// <summary>What Terraform, Portainer, Shepherd and swarm-cronjob expect of a service that they wrote.</summary>
public sealed class ServiceViewTests : IAsyncLifetime
{
    private const string GoLibrary = "Go-http-client/1.1";
    private const string Web = """{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"web:1"}}}""";

    private static readonly string Old = "web:1@sha256:" + new string('a', 64);
    private static readonly string New = "web:1@sha256:" + new string('b', 64);

    private DockerSocket _docker = null!;

    private FakeControl Control => _docker.Daemon.Control;

    private UpdateServiceRequest LastUpdate => Assert.IsType<UpdateServiceRequest>(Control.Changes[^1]);

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        _docker.Daemon.Node.Role = NodeRole.Manager;
        Control.Images["web:1"] = new ResolvedImage
        {
            Reference = Old,
            Platforms =
            {
                new ImagePlatform { Os = "linux", Architecture = "arm64" },
            },
        };
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Shows_no_more_than_the_client_sent()
    {
        await _docker.PostAsync("/services/create", Web);
        JsonNode spec = (await _docker.GetAsync("/services/web"))["Spec"]!;
        Assert.Null(spec["UpdateConfig"]);
        Assert.Null(spec["RollbackConfig"]);
        JsonNode template = spec["TaskTemplate"]!;
        Assert.Null(template["Networks"]);
        Assert.Equal("{}", template["Placement"]!.ToJsonString());
        Assert.Equal("{}", template["Resources"]!.ToJsonString());
        Assert.Equal("default", (string?)template["ContainerSpec"]!["Isolation"]);
        Assert.Equal(Old, (string?)template["ContainerSpec"]!["Image"]);

        await _docker.PostAsync("/services/web/update?version=7", spec.ToJsonString());
        Assert.Equal("arm64", Assert.Single(LastUpdate.Spec.Placement.Platforms).Architecture);
    }

    [Theory]
    [InlineData("?insertDefaults=true", GoLibrary)]
    [InlineData("", "Docker-Client/28.2.2 (linux)")]
    public async Task Shows_the_defaults_on_request_and_to_the_docker_command(string query, string client)
    {
        await _docker.PostAsync("/services/create", Web);
        JsonNode spec = (await SendAsync(client, "/services/web" + query))["Spec"]!;
        Assert.Equal(1, (int?)spec["UpdateConfig"]!["Parallelism"]);
        Assert.Single(spec["TaskTemplate"]!["Placement"]!["Platforms"]!.AsArray());
    }

    [Fact]
    public async Task Shows_a_policy_that_another_client_has_set_since()
    {
        await _docker.PostAsync("/services/create", Web);
        Control.Services[0].Spec.Update = new UpdatePolicy { Parallelism = 3 };
        Assert.Equal(3, (int?)(await _docker.GetAsync("/services/web"))["Spec"]!["UpdateConfig"]!["Parallelism"]);
    }

    [Fact]
    public async Task Shows_what_the_client_sent_although_it_changes_nothing()
    {
        const string Mounts = """
            [{"Type":"volume","Source":"a","Target":"/a","VolumeOptions":{"DriverConfig":{"Name":"local"}}},
             {"Type":"volume","Source":"b","Target":"/b","VolumeOptions":{}},{"Type":"volume","Source":"c","Target":"/c"},
             {"Type":"tmpfs","Target":"/d","TmpfsOptions":{"SizeBytes":4096}}]
            """;
        const string Ports = """
            [{"Protocol":"tcp","TargetPort":80,"PublishedPort":81,"PublishMode":"host","Name":"http"},
             {"Protocol":"tcp","TargetPort":443,"PublishedPort":444,"PublishMode":"ingress"}]
            """;
        await _docker.PostAsync(
            "/services/create",
            $$"""
            {"Name":"web","UpdateConfig":{"Parallelism":1,"Delay":5},"RollbackConfig":{"Parallelism":1},"EndpointSpec":{"Ports":{{Ports}} },
             "TaskTemplate":{"ContainerSpec":{"Image":"web:1","Mounts":{{Mounts}},"Privileges":{"SELinuxContext":{"Disable":true} } } } }
            """
        );
        Control.Services[0].PublishedPorts.Add(Control.Services[0].Spec.Ports[1]);

        JsonNode service = await _docker.GetAsync("/services/web");
        JsonNode container = service["Spec"]!["TaskTemplate"]!["ContainerSpec"]!;
        Assert.Equal(JsonNode.Parse(Mounts)!.ToJsonString(), container["Mounts"]!.ToJsonString());
        Assert.Equal(JsonNode.Parse(Ports)!.ToJsonString(), service["Endpoint"]!["Ports"]!.ToJsonString());
        Assert.True((bool?)container["Privileges"]!["SELinuxContext"]!["Disable"]);
        Assert.Equal(5, (int?)service["Spec"]!["UpdateConfig"]!["Delay"]);
        Assert.Equal("pause", (string?)service["Spec"]!["RollbackConfig"]!["FailureAction"]);
    }

    [Fact]
    public async Task Terraform_reads_the_tag_that_it_wrote_and_scales_without_deploying_it_again()
    {
        await SendAsync(GoLibrary, "/services/create", Web);
        JsonNode spec = (await SendAsync(GoLibrary, "/services/web"))["Spec"]!;
        Assert.Equal("web:1", (string?)spec["TaskTemplate"]!["ContainerSpec"]!["Image"]);

        Control.Images["web:1"] = new ResolvedImage { Reference = New };
        spec["Mode"]!["Replicated"]!["Replicas"] = 3;
        await SendAsync(GoLibrary, "/services/web/update?version=7", spec.ToJsonString());
        Assert.Equal(Old, LastUpdate.Spec.Container.Image);

        spec["TaskTemplate"]!["ForceUpdate"] = 1;
        await SendAsync(GoLibrary, "/services/web/update?version=7", spec.ToJsonString());
        Assert.Equal(New, LastUpdate.Spec.Container.Image);
    }

    [Theory]
    [InlineData("""[{"Target":"back"}]""", "back", false)]
    [InlineData("[]", "back", false)]
    [InlineData("""[{"Target":"front"}]""", "front", true)]
    public async Task Takes_the_older_list_of_networks_only_without_the_newer(string newer, string network, bool warns)
    {
        JsonNode answer = await _docker.PostAsync(
            "/services/create",
            $$"""
            {"Name":"web","Networks":[{"Target":"back"}],"TaskTemplate":{"Networks":{{newer}},"ContainerSpec":{"Image":"web:1"} } }
            """
        );
        Assert.Equal(network, Assert.Single(Control.Services[0].Spec.Networks).Name);
        Assert.Equal(warns, answer["Warnings"] is not null);
    }

    [Theory]
    [InlineData(7UL, "lab/web:1")]
    [InlineData(3UL, "lab/web:0")]
    public async Task The_previous_spec_of_an_unchanged_one_is_itself(ulong repeatedAt, string image)
    {
        Service web = Records.Web();
        web.PreviousSpec = web.Spec.Clone();
        web.PreviousSpec.Container.Image = "lab/web:0";
        web.SpecVersion = 5;
        web.RepeatedAt = repeatedAt;
        Control.Services.Add(web);
        JsonNode previous = (await _docker.GetAsync("/services/web"))["PreviousSpec"]!;
        Assert.Equal(image, (string?)previous["TaskTemplate"]!["ContainerSpec"]!["Image"]);
    }

    [Fact]
    public async Task The_managers_get_the_version_that_the_client_has_read()
    {
        Control.Services.Add(Records.Web());
        await _docker.PostAsync("/services/web/update?version=5", Web);
        Assert.Equal(5UL, LastUpdate.Version);
    }

    [Theory]
    [InlineData(TaskState.Preparing, 0, false)]
    [InlineData(TaskState.Starting, 0, false)]
    [InlineData(TaskState.Starting, 9, true)]
    [InlineData(TaskState.Failed, 0, true)]
    [InlineData(TaskState.Rejected, 0, false)]
    public async Task A_task_has_a_container_id_once_its_process_has_started(TaskState state, int pid, bool hasId)
    {
        Control.Services.Add(Records.Web());
        Control.Counts.Add(new ServiceCounts());
        Control.Tasks.Add(Records.Task(1, 1, state));
        Control.Tasks[0].Status.Pid = pid;
        JsonNode task = (await _docker.GetAsync("/tasks"))[0]!;
        Assert.Equal(hasId ? Control.Tasks[0].Id : "", (string?)task["Status"]!["ContainerStatus"]!["ContainerID"]);
    }

    [Fact]
    public async Task A_node_lists_its_drivers_as_plugins()
    {
        Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        JsonNode plugins = (await _docker.GetAsync("/nodes"))[0]!["Description"]!["Engine"]!["Plugins"]!;
        Assert.Contains("""{"Type":"Network","Name":"overlay"}""", plugins.ToJsonString(), StringComparison.Ordinal);
    }

    private async Task<JsonNode> SendAsync(string client, string path, string? body = null)
    {
        HttpMethod method = body is null ? HttpMethod.Get : HttpMethod.Post;
        using HttpResponseMessage response = await _docker.SendAsync(method, path, body, ("User-Agent", client));
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }
}
