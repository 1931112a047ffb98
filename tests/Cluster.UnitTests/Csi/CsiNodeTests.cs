using Cluster.Agent.Csi;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Api.CsiWire;
using Cluster.Model.Csi;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Csi;

/// <summary>A node's part in cluster volumes, against the <see cref="TestDriver"/> on a real socket.</summary>
public sealed class CsiNodeTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly TaskId DriverTask = new(1), UserTask = new(2);
    private static readonly NodeId Here = new(3);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1), Short = TimeSpan.FromMilliseconds(200);

    private readonly string _directory = Directory.CreateTempSubdirectory("csi").FullName;
    private readonly FakeStorage _storage = new();
    private readonly TestDriver _driver;
    private CsiNode _node;
    private ContainerPlan _driverPlan = null!;
    private CsiVolume _volume = new()
    {
        Id = new(4),
        Spec = CsiScene.Spec("data") with
        {
            FsType = "ext4", Options = Labels.Empty.With("tier", "fast"), Requisite = [Labels.Empty.With("zone", "a")],
        },
        Attachments = [new(Here, "w1", CsiAttachmentState.Attaching)],
        Snapshots = [new("monday", 9, default) { Parameters = Labels.Empty.With("class", "cold") }],
    };

    private ulong _number;

    public CsiNodeTests()
    {
        _driver = new(_storage, "w1");
        _node = new(_directory, _driver, TimeProvider.System, NullLogger.Instance);
    }

    public async Task InitializeAsync()
    {
        _driverPlan = _node.Prepare(Plan(DriverTask, new() { Image = "a", Labels = Labels.Empty.With(CsiDriver.SocketLabel, "/csi/csi.sock") }), []);
        await _driver.StartAsync(Path.Combine(_driverPlan.Container.Mounts[0].Source, "csi.sock"));
        await DriversAsync(1);
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _driver.DisposeAsync();
        if (Directory.Exists(_directory)) Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Finds_a_driver_also_after_a_restart_and_notices_its_death()
    {
        CsiDriver found = _node.Drivers.Single();
        Assert.Equal(("test.csi", "w1", 7, "a"), (found.Name, found.NodeHandle, found.MaxVolumes, found.Topology.Get("zone")));
        Assert.Equal((CsiFeatures)1023 & ~CsiFeatures.AttachReadOnly, found.Features);
        Assert.Equal([("/csi", null), (_directory + "/volumes", "rshared")],
            _driverPlan.Container.Mounts.Select(static one => (one.Target, one.Propagation)));

        string boot = _node.Boot;
        await _node.DisposeAsync();
        _node = new(_directory, _driver, TimeProvider.System, NullLogger.Instance);
        _node.Resume([DriverTask]);
        await DriversAsync(1);
        Assert.Equal(boot, _node.Boot);

        await _driver.DisposeAsync();
        await DriversAsync(0);
        Assert.Equal("the driver test.csi does not respond", (await CallAsync(CsiCallKind.Create)).Error);
    }

    [Fact]
    public async Task Makes_each_call_twice_with_the_effect_of_once()
    {
        await MountAsync();
        CreateVolumeRequest create = _driver.Requests.OfType<CreateVolumeRequest>().First();
        Assert.Equal(
            ("fast", "s3cret", "a", "ext4"),
            (create.Parameters["tier"], create.Secrets["password"], create.AccessibilityRequirements.Requisite[0].Segments["zone"],
                create.VolumeCapabilities[0].Mount.FsType));
        NodePublishRequest publish = _driver.Requests.OfType<NodePublishRequest>().First();
        Assert.Equal(("/dev/sdb", "p"), (publish.PublishContext["device"], publish.VolumeContext["pool"]));
        Assert.Equal((MountType.Bind, publish.TargetPath), Use().Container.Mounts.Select(static one => (one.Type, one.Source)).Single());

        await TwiceAsync(CsiCallKind.Expand);
        await TwiceAsync(CsiCallKind.ExpandOnNode);
        Assert.Equal(10, _storage.Disks.Values.Single().NodeBytes);
        _volume = _volume.With(_volume.Snapshots[0] with { Handle = (await TwiceAsync(CsiCallKind.CreateSnapshot)).Handle });
        Assert.Single(_storage.Snapshots);
        Assert.Equal("cold", _driver.Requests.OfType<CreateSnapshotRequest>().First().Parameters["class"]);

        await _node.RemovedAsync(UserTask);
        foreach (CsiCallKind kind in (CsiCallKind[])[CsiCallKind.Unmount, CsiCallKind.Detach, CsiCallKind.DeleteSnapshot, CsiCallKind.Delete])
            await TwiceAsync(kind);
        Assert.Empty(_storage.Breaches);
        Assert.Empty(_storage.Disks);
        Assert.Empty(Directory.GetFileSystemEntries(_directory + "/volumes"));
    }

    [Fact]
    public async Task Unmounts_nothing_that_a_container_has_and_gives_none_a_volume_that_is_not_mounted()
    {
        await MountAsync();
        Assert.Equal("rw", Use(isBlock: true).BlockVolumes.Single().Access);
        Assert.Equal("a container still uses the volume", (await CallAsync(CsiCallKind.Unmount, Short)).Error);

        await _node.RemovedAsync(UserTask);
        await TwiceAsync(CsiCallKind.Unmount);
        _driver.ForgetsToMount = true;
        Assert.StartsWith("the driver reports success, but", (await CallAsync(CsiCallKind.Mount)).Error, StringComparison.Ordinal);
        Assert.True(Assert.Throws<RuntimeException>(() => Use()).IsTemporary);
    }

    [Fact]
    public async Task Refuses_a_call_that_a_newer_one_has_overtaken()
    {
        await MountAsync();
        await TwiceAsync(CsiCallKind.Unmount);
        _number -= 3;
        Assert.Equal("a newer call has superseded this one", (await CallAsync(CsiCallKind.Mount)).Error);
        Assert.Equal(FakeStorage.Step.Attached, _storage.Disks.Values.Single().Nodes["w1"]);
    }

    [Theory]
    [InlineData(StatusCode.ResourceExhausted, true, "ResourceExhausted: no (5GiB are free)")]
    [InlineData(StatusCode.Internal, false, "Internal: no")]
    public async Task Tells_a_refusal_from_an_error_that_may_have_had_an_effect(StatusCode code, bool isRefused, string error)
    {
        _driver.Before = (_, _) => throw new RpcException(new Status(code, "no"));
        Assert.Equal(new CsiResult { Error = error, IsRefused = isRefused }, await CallAsync(CsiCallKind.Create));
    }

    [Fact]
    public async Task Gives_up_on_a_driver_that_hangs()
    {
        _driver.Before = static (_, ct) => Task.Delay(Long, TimeProvider.System, ct);
        CsiResult result = await CallAsync(CsiCallKind.Create, Short);
        Assert.Equal((true, false), (result.Error.Length > 0, result.IsRefused));
    }

    private async Task MountAsync()
    {
        CsiResult created = await TwiceAsync(CsiCallKind.Create);
        _volume = _volume with { Info = new(created.Handle, 10, created.Context, [], created.NeedsAttach) };
        _volume = _volume.With(_volume.Attachments[0] with { Context = (await TwiceAsync(CsiCallKind.Attach)).Context });
        await TwiceAsync(CsiCallKind.Mount);
    }

    private async Task<CsiResult> TwiceAsync(CsiCallKind kind)
    {
        CsiResult first = await CallAsync(kind);
        Assert.Equal("", first.Error);
        Assert.Equal(first, await CallAsync(kind));
        return first;
    }

    private Task<CsiResult> CallAsync(CsiCallKind kind, TimeSpan? timeout = null)
    {
        CsiCall call = new(kind, ++_number, Here, timeout ?? Long) { NodeId = Here, Snapshot = "monday", Bytes = 10 };
        return _node.CallAsync(new() { Volume = (_volume with { Call = call }).ToProto(), Secrets = { ["password"] = "s3cret" } }, default);
    }

    private ContainerPlan Use(bool isBlock = false) =>
        _node.Prepare(Plan(UserTask, new() { Image = "a", Mounts = [CsiScene.MountOf("data")] }), [new(0, _volume.Id, "data", isBlock, "")]);

    private static ContainerPlan Plan(TaskId task, ContainerSpec container) =>
        new() { TaskId = task, ServiceId = new(1), TaskName = "a", Container = container, Network = (NetworkSandbox)null! };

    private async Task DriversAsync(int count)
    {
        using CancellationTokenSource limit = new(Long, TimeProvider.System);
        while (_node.Drivers.Count != count) await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, limit.Token);
    }
}
