using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.DockerApi;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>The warning that replicas split the data of a local volume, in every client.</summary>
public sealed class VolumeSplitTests : IAsyncLifetime
{
    private const string Warning = "writes to the local volume data, so its data will split";

    private static readonly Mount Data = new()
    {
        Type = MountType.Volume,
        Source = "data",
        Target = "/data",
    };

    private DockerSocket _docker = null!;

    private FakeDaemon Daemon => _docker.Daemon;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        Daemon.Node.Role = Cluster.Api.V1.NodeRole.Manager;
        Daemon.Control.Services.Add(Records.Service(Database(replicas: 1, Data).ToProto()));
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Theory]
    [InlineData("data", true)]
    [InlineData("{{.Service.Name}}-data", true)]
    [InlineData("data.Task", true)]
    [InlineData("data-{{.Task.Slot}}", false)]
    [InlineData("data-{{ .Node.Hostname }}", false)]
    [InlineData("", false)]
    [InlineData("share", false)]
    public void Only_a_volume_that_all_replicas_name_splits(string source, bool splits) =>
        Assert.Equal(
            splits,
            VolumeSplit.Find(Database(replicas: 2, Data with { Source = source }), ["share"]).Count > 0
        );

    [Fact]
    public void Other_mounts_and_modes_do_not_split()
    {
        Mount[] harmless =
        [
            Data with
            {
                ReadOnly = true,
            },
            Data with
            {
                Storage = new() { FileSystem = "nfs", Device = ":/export" },
            },
            Data with
            {
                Type = MountType.Cluster,
            },
            Data with
            {
                Type = MountType.Bind,
                Source = "/srv",
            },
        ];
        Assert.Empty(VolumeSplit.Find(Database(replicas: 2, harmless), []));
        Assert.Empty(VolumeSplit.Find(Database(replicas: 1, Data), []));
        Assert.Empty(VolumeSplit.Find(Database(replicas: 2, Data) with { Mode = ServiceMode.Global }, []));
    }

    [Theory]
    [InlineData("scale -d db=2", true)]
    [InlineData("scale -d db=1", false)]
    [InlineData("update -d --replicas 2 db", true)]
    [InlineData("update -d --replicas 1..4 --scale-on cpu=60% db", true)]
    [InlineData("create -d --name new --replicas 2 --mount src=data,dst=/data db:1", true)]
    [InlineData("create -d --name new --mount src=data,dst=/data db:1", false)]
    public async Task Commands_warn_on_standard_error_and_succeed(string command, bool warns)
    {
        CliResult result = await Daemon.RunAsync(["service", .. command.Split(' ')]);
        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Equal(warns, result.Error.Contains(Warning, StringComparison.Ordinal));
        Assert.DoesNotContain(Warning, result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_update_warns_only_if_it_adds_replicas_or_volumes()
    {
        Daemon.Control.Services[0].Spec.Replicas = 2;
        Assert.Equal("", (await Daemon.RunAsync("service", "update", "-d", "--env-add", "A=1", "db")).Error);
        CliResult result = await Daemon.RunAsync("service", "update", "-d", "--mount-add", "src=logs,dst=/logs", "db");
        Assert.Contains("the local volume logs", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_that_was_created_as_a_network_share_does_not_split()
    {
        Daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        Daemon.Control.Nodes[^1].Description.SharedVolumes.Add("data");
        Assert.Equal("", (await Daemon.RunAsync("service", "scale", "-d", "db=2")).Error);
    }

    [Fact]
    public async Task A_deployment_warns()
    {
        Daemon.Input = """
            services:
              db: {image: "db:1", volumes: ["data:/data"], deploy: {replicas: 2}}
            volumes:
              data: {name: data}
            """;
        CliResult result = await Daemon.RunAsync("stack", "deploy", "-d", "-c", "-", "shop");
        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Contains(
            $"warning: service shop_db has 2 replicas and {Warning}",
            result.Error,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("/services/create")]
    [InlineData("/services/db/update?version=7")]
    public async Task Dockers_api_warns(string path)
    {
        const string Body = """
            {"Name":"db","Mode":{"Replicated":{"Replicas":2}},"TaskTemplate":{"ContainerSpec":
              {"Image":"db:1","Mounts":[{"Type":"volume","Source":"data","Target":"/data"}]}}}
            """;
        JsonNode answer = await _docker.PostAsync(path, Body);
        Assert.Contains(Warning, answer["Warnings"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dashboard_learns_it_before_it_scales()
    {
        await using RunningDashboard dashboard = await RunningDashboard.StartAsync(Daemon);
        string answer = await dashboard.Browser.GetStringAsync(new Uri("split?of=db", UriKind.Relative));
        Assert.Equal("data", (string?)Assert.Single(JsonNode.Parse(answer)!["volumes"]!.AsArray()));
        Assert.Empty(Daemon.Control.Changes);
    }

    private static ServiceSpec Database(int replicas, params Mount[] mounts) =>
        new()
        {
            Name = "db",
            Replicas = replicas,
            Container = new() { Image = "db:1", Mounts = [.. mounts] },
        };
}
