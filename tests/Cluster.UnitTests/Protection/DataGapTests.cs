using Cluster.Control.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Protection;

/// <summary>The gaps of volumes and other mounts. First tasks go to m1.</summary>
public sealed class DataGapTests
{
    private const string Data = "source=data,target=/data,data=exclusive";

    private readonly ProtectedScene _scene = new();

    [Fact]
    public void A_volume_is_protected_once_a_replica_is_complete()
    {
        RunWithVolume(Data);
        _scene.AssertGaps("single-copy: volume data on m1: cluster volume update --copies 2 --node m1 data");

        AskForCopies(2);
        _scene.AssertGaps("single-copy: volume data on m1: cluster volume inspect --node m1 data");

        VolumeRecord volume = Assert.Single(_scene.Control.State.Volumes);
        VolumeHolder replica = Assert.Single(volume.Holders) with { Copy = new(new(1, 1), _scene.Control.Now) };
        _scene.Control.Change(transaction => transaction.Put(volume.With(replica)));
        _scene.AssertGaps();
    }

    [Fact]
    public void A_replica_on_a_node_that_cannot_run_the_service_is_a_gap()
    {
        RunWithVolume(Data);
        AskForCopies(2);
        VolumeRecord volume = Assert.Single(_scene.Control.State.Volumes);
        VolumeHolder replica = Assert.Single(volume.Holders) with { Copy = new(new(1, 1), _scene.Control.Now) };
        _scene.Control.Change(transaction => transaction.Put(volume.With(replica)));

        _scene.Control.Update(_scene.Control.State.FindServiceByName("db")!.Id, static spec =>
            spec with
            {
                Placement = new() { Constraints = ["node.hostname==m1"] },
            }
        );

        Assert.Equal("no-failover", Assert.Single(_scene.Find()).Kind.Name);
    }

    [Fact]
    public void One_copy_that_a_user_asks_for_is_no_gap()
    {
        _scene.Set(static spec => spec with { VolumeCopies = new(2, default) });
        RunWithVolume(Data);
        Assert.Equal("single-copy", Assert.Single(_scene.Find()).Kind.Name);

        AskForCopies(1);
        _scene.AssertGaps();
    }

    [Theory]
    [InlineData(Data + ",volume-label=cluster.copies=1", ServiceMode.Replicated)]
    [InlineData("source=data,target=/data,data=scratch", ServiceMode.Replicated)]
    [InlineData("source=data,target=/data,readonly", ServiceMode.Replicated)]
    [InlineData(Data, ServiceMode.Global)]
    [InlineData(Data + ",volume-opt=type=nfs,volume-opt=device=:/data,volume-opt=o=addr=nas", ServiceMode.Replicated)]
    [InlineData("type=bind,source=/srv/data,target=/data,data=exclusive", ServiceMode.Replicated)]
    [InlineData("type=bind,source=/var/run/docker.sock,target=/run/docker.sock", ServiceMode.Replicated)]
    public void Declared_data_that_needs_or_can_have_no_replica_is_no_gap(string mount, ServiceMode mode)
    {
        RunWithVolume(mount, mode);
        _scene.AssertGaps();
    }

    [Fact]
    public void An_older_schedule_leaves_out_bind_mounts()
    {
        _scene.Run("db", static spec => ProtectedScene.Mounting(spec, "type=bind,src=/srv/db,dst=/db,data=exclusive"));
        _scene.LabelBackup(BackupScope.Label, "");
        _scene.AssertGaps("not-backed-up: /db of service db: cluster backup schedule");
    }

    [Fact]
    public void Names_the_files_that_only_the_present_task_has()
    {
        ServiceId db = _scene.Run("db", static spec => spec);
        TaskRecord task = Assert.Single(_scene.Control.CurrentOf(db));
        TaskData ofImage = new(TaskDataKind.Volume, task.Id, "db", 1, "/var/lib/db", "anonymous");
        TaskData layer = new(TaskDataKind.Layer, task.Id, "db", 1, "/", "");
        _scene.Report(task.NodeId, new() { TaskData = [ofImage, layer] });

        const string Mount = "cluster service update --mount-add type=volume,source=VOLUME";
        _scene.AssertGaps(
            $"ephemeral-data: /var/lib/db of service db: {Mount},target=/var/lib/db,data=USE db",
            $"ephemeral-data: the writable layer of service db: {Mount},target=PATH,data=USE db"
        );
    }

    [Theory]
    [InlineData("type=bind,source=/srv/my files,target=/data,bind-propagation=rslave,bind-create-src")]
    [InlineData("source=db-{{.Task.Slot}},target=/data,volume-nocopy,volume-subpath=a,volume-opt=size=1G")]
    [InlineData("source=db,target=/data,volume-opt=type=nfs,volume-opt=device=:/db,\"volume-opt=o=addr=nas,soft\"")]
    public void The_fix_of_an_undeclared_mount_keeps_its_other_options(string text)
    {
        string value = FindUndeclared(text);
        Mount declared = MountSyntax.Parse(value.Replace("USE", "exclusive", StringComparison.Ordinal)).Value;
        Assert.Equal(MountSyntax.Parse(text).Value with { Data = DataUse.Exclusive }, declared);
    }

    [Fact]
    public void The_fix_does_not_show_the_password_of_a_share() =>
        Assert.Equal(
            "type=volume,source=db,target=/d,volume-opt=type=cifs,volume-opt=o=OPTIONS,volume-opt=device=//nas/d,data=USE",
            FindUndeclared("src=db,dst=/d,volume-opt=type=cifs,volume-opt=device=//nas/d,volume-opt=o=password=hunter2")
        );

    /// <summary>Returns the value that the fix gives to <c>--mount-add</c>.</summary>
    private string FindUndeclared(string mount)
    {
        _scene.SetProduction(false);
        _scene.Run("db", spec => ProtectedScene.Mounting(spec, mount));
        _scene.SetProduction(true);
        string fix = Assert.Single(_scene.Find(), static gap => gap.Kind.Name == "undeclared-data").Fix;
        return ShellWords.Split(fix).Value[^2];
    }

    private void RunWithVolume(string mount, ServiceMode mode = ServiceMode.Replicated)
    {
        foreach (NodeId id in _scene.Nodes)
        {
            _scene.Control.SetNode(id, static node =>
                node with
                {
                    Description = node.Description with { CopiesVolumes = true },
                }
            );
        }

        _scene.Run("db", spec => ProtectedScene.Mounting(spec, mount) with { Mode = mode });
        _scene.Report(_scene.Nodes[0], NodeInventory.OfNames("data"));
        _scene.Control.Settle();
    }

    private void AskForCopies(int copies)
    {
        _scene.Control.Do(transaction => VolumeCommands.Update(transaction, "data", default, copies, null));
        _scene.Control.Settle();
    }
}
