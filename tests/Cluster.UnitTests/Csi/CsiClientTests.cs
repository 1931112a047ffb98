using System.Text.Json.Nodes;
using Cluster.Control.Api;
using Cluster.Model.Csi;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.DockerApi;
using Xunit;

namespace Cluster.UnitTests.Csi;

/// <summary>Cluster volumes in the command line and in Docker's API.</summary>
public sealed class CsiClientTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    private FakeDaemon Daemon => _docker.Daemon;

    private CsiScene Csi => Daemon.CsiVolumes.Csi;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Creates_changes_and_removes_a_volume()
    {
        Csi.Scene.Do(t => SecretCommands.Create(t, new() { Kind = SecretKind.Secret, Name = "key", Content = [1] }, Csi.Scene.Ids));
        Assert.Equal("data\n", await Daemon.OkAsync(
            "volume", "create", "-d", "test.csi", "-o", "tier=fast", "--type", "block", "--scope", "multi", "--sharing", "onewriter",
            "--required-bytes", "1G", "--limit-bytes", "4G", "--group", "g", "--secret", "password=key", "--availability", "pause",
            "--topology-required", "zone=a,rack=1", "--topology-preferred", "rack=1,zone=a", "data"));
        Labels place = Labels.Empty.With("zone", "a").With("rack", "1");
        Assert.Equal(
            CsiScene.Spec("data") with
            {
                Options = Labels.Empty.With("tier", "fast"), IsBlock = true, IsMultiNode = true, Sharing = CsiSharing.OneWriter, Group = "g",
                RequiredBytes = 1L << 30, LimitBytes = 4L << 30, Secrets = Labels.Empty.With("password", "key"), Requisite = [place],
                Preferred = [place], Availability = CsiAvailability.Pause,
            },
            Csi["data"].Spec);

        await OkAsync("update --availability active --required-bytes 2G data");
        Assert.Equal("data,g,test.csi,active,created\n",
            await Daemon.OkAsync("volume", "ls", "--cluster", "--format", "{{.Name}},{{.Group}},{{.Driver}},{{.Availability}},{{.Status}}"));
        Assert.Equal("2147483648\n", await OkAsync("inspect data -f {{.ClusterVolume.Info.CapacityBytes}}"));
        Assert.Equal("data\n", await OkAsync("rm data"));
        Assert.Empty(Csi.Storage.Disks);
    }

    [Theory]
    [InlineData("create --scope multi a", "--scope is for volumes of CSI drivers: add --driver")]
    [InlineData("create -d test.csi --sharing some a", "--sharing: 'some' is not allowed: none, readonly, onewriter, all")]
    [InlineData("create -d test.csi --topology-required zone a", "--topology-required: 'zone' is not allowed: write KEY=VALUE")]
    [InlineData("create -d test.csi --required-bytes 2G --limit-bytes 1G a", "the required size is above the limit")]
    [InlineData("create -d test.csi --secret password=none a", "no such secret: none")]
    [InlineData("create -d nfs a", "you can use local, test.csi")]
    [InlineData("update --availability drain a", "--availability is for volumes of CSI drivers")]
    public async Task Says_what_is_wrong(string command, string error) =>
        Assert.Contains(error, await Daemon.FailAsync(["volume", .. command.Split(' ')]), StringComparison.Ordinal);

    [Fact]
    public async Task Leaves_no_refused_volume_and_forgets_a_stuck_one_only_by_force()
    {
        Csi.Fault = static _ => new() { Error = "too large", IsRefused = true };
        Assert.Equal("cluster: volume a: creating failed: too large\n", await Daemon.FailAsync("volume", "create", "-d", "test.csi", "a"));
        Assert.Empty(Csi.Scene.State.CsiVolumes);

        Csi.Fault = static _ => CsiResult.Failed("no route");
        Assert.Contains(
            "no route; the managers keep trying", await Daemon.FailAsync("volume", "create", "-d", "test.csi", "a"), StringComparison.Ordinal);
        Assert.Contains("'cluster volume rm --force a'", await Daemon.FailAsync("volume", "rm", "--force", "a"), StringComparison.Ordinal);
        await OkAsync("rm --force a");
        Assert.Empty(Csi.Scene.State.CsiVolumes);
    }

    [Fact]
    public async Task Takes_restores_and_removes_a_snapshot()
    {
        await OkAsync("create -d test.csi --fs-type xfs --mount-flag noatime data");
        Assert.Equal("monday\n", await OkAsync("snapshot create data monday"));
        Assert.Equal("monday\n", await OkAsync("snapshot ls -q data"));
        Assert.Contains("--to", await Daemon.FailAsync("volume", "restore", "data", "monday"), StringComparison.Ordinal);
        await OkAsync("restore --to copy data monday");
        Assert.Equal(("xfs", "noatime"), (Csi["copy"].Spec.FsType, Csi["copy"].Spec.MountFlags.Single()));
        Assert.Equal(Csi.Storage.Snapshots.Keys.Single(), Csi.Storage.Get(Csi["copy"].Info!.Handle).Source);
        await OkAsync("snapshot rm data monday");
        Assert.Empty(Csi.Storage.Snapshots);
    }

    [Fact]
    public async Task Passes_the_parameters_of_a_snapshot_or_says_why_it_cannot()
    {
        await OkAsync("create -d test.csi data");
        Assert.Contains("--opt is for volumes of CSI drivers", await FailAsync("snapshot create -o a=1 local"), StringComparison.Ordinal);
        Assert.Contains("write KEY=VALUE", await FailAsync("snapshot create -o a data"), StringComparison.Ordinal);
        Assert.Contains("until all managers run", await FailAsync("snapshot create -o a=1 data"), StringComparison.Ordinal);
        Daemon.Control.Cluster.FeatureLevel = Cluster.Model.FeatureLevels.Third;
        Assert.Contains("too long", await FailAsync($"snapshot create -o a={new string('x', 2000)} data"), StringComparison.Ordinal);
        Assert.Contains("is too old to pass", await FailAsync("snapshot create -o a=1 data early"), StringComparison.Ordinal);
        await OkAsync("snapshot rm data early");
        Assert.Empty(Csi.Storage.Snapshots);

        Csi.Scene.SetNode(Csi["data"].Controller, static node => node with { Description = node.Description with { IdentifiesVolumes = true } });
        await OkAsync("snapshot create --opt class=cold -o a=1 data monday");
        Assert.Equal(Labels.Empty.With("class", "cold").With("a", "1"), Csi["data"].FindSnapshot("monday")!.Parameters);
        Assert.Contains("\"class\": \"cold\"", await OkAsync("inspect data"), StringComparison.Ordinal);

        Task<string> FailAsync(string command) => Daemon.FailAsync(["volume", .. command.Split(' ')]);
    }

    [Fact]
    public async Task Serves_the_requests_of_dockers_command_line()
    {
        JsonNode created = await _docker.PostAsync("/volumes/create", """
            {"Name":"data","Driver":"test.csi","DriverOpts":{"tier":"fast"},"ClusterVolumeSpec":{"Group":"g","Availability":"active",
             "AccessMode":{"Scope":"multi","Sharing":"all","BlockVolume":{}},"CapacityRange":{"RequiredBytes":10,"LimitBytes":0},
             "AccessibilityRequirements":{"Requisite":[{"Segments":{"zone":"a"}}]}}}
            """);
        CsiVolumeSpec spec = CsiScene.Spec("data") with
        {
            Options = Labels.Empty.With("tier", "fast"), Group = "g", IsMultiNode = true, Sharing = CsiSharing.All, IsBlock = true,
            RequiredBytes = 10, Requisite = [Labels.Empty.With("zone", "a")],
        };
        Assert.Equal((spec, "global"), (Csi["data"].Spec, (string?)created["Scope"]));
        Csi.AddService("web", 1, "data");
        JsonNode volume = (await _docker.GetAsync("/volumes/data"))["ClusterVolume"]!;
        Assert.Equal("published", (string?)volume["PublishStatus"]![0]!["State"]);
        Assert.Single((await _docker.GetAsync("""/volumes?filters={"driver":["test.csi"]}"""))["Volumes"]!.AsArray());
        Assert.Equal((409, "volume data is in use by service web"), await _docker.RefusedAsync(HttpMethod.Delete, "/volumes/data"));

        volume["Spec"]!["Availability"] = "drain";
        string path = $"/volumes/{volume["ID"]}?version={volume["Version"]!["Index"]}", body = $$"""{"Spec":{{volume["Spec"]}}}""";
        using HttpResponseMessage updated = await _docker.SendAsync(HttpMethod.Put, path, body);
        Assert.Equal((200, spec with { Availability = CsiAvailability.Drain }), ((int)updated.StatusCode, Csi["data"].Spec));
        Assert.Contains("out of sequence", (await _docker.RefusedAsync(HttpMethod.Put, path, body)).Message, StringComparison.Ordinal);
    }

    private Task<string> OkAsync(string command) => Daemon.OkAsync(["volume", .. command.Split(' ')]);
}
