using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Manager.StackOperations;
using Cluster.Model.Objects;
using Grpc.Core;
using Xunit;
using Data = Cluster.Model.Volumes;
using Mount = Cluster.Model.Specs.Mount;
using MountType = Cluster.Model.States.MountType;
using NodeId = Cluster.Model.Ids.NodeId;
using ServiceMode = Cluster.Model.States.ServiceMode;

namespace Cluster.UnitTests.StackSnapshots;

public sealed class StackVolumesTests
{
    private readonly NodeVolumes[] _nodes =
    [
        NodeOf("a", "db", "part-1", "cache", "nfs", "other"),
        NodeOf("b", "db", "part-2", "cache"),
    ];

    [Fact]
    public void Finds_the_live_volumes_of_slots_and_of_global_and_stopped_services()
    {
        StackVolumes found = Find();

        Assert.Equal(
            ["cache a", "cache b", "db b", "part-1 a", "part-2 b"],
            found.Volumes.Select(static one => $"{one.Name} {one.Node.NodeName}")
        );
        Assert.Equal(["report"], found.Volumes.SelectMany(static one => one.OtherServices));
        Assert.Equal("/data of service share is a network share or a device", Assert.Single(found.Skipped));
        Assert.Empty(found.Obstacles);
    }

    [Fact]
    public void Data_that_is_missing_or_unreachable_is_an_obstacle()
    {
        _nodes[0].Error = "it is down";
        _nodes[1].Volumes.RemoveAt(0);

        string error = Assert.Throws<RpcException>(Find().RequireAvailable).Message;
        Assert.Contains("volume cache is on node a, but it is down", error, StringComparison.Ordinal);
        Assert.Contains("the data of volume db is missing", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a", "id", "the stack now uses volume db on b")]
    [InlineData("b", "earlier", "removed or replaced")]
    [InlineData("c", "id", "not in the cluster")]
    public void A_rollback_refuses_another_volume_of_the_same_name(string node, string dataId, string reason)
    {
        StackSnapshot target = new()
        {
            Volumes =
            {
                new SnapshotVolume
                {
                    Name = "db",
                    Node = node,
                    DataId = dataId,
                },
            },
        };
        RpcException error = Assert.Throws<RpcException>(() => new RollbackVolumes(Find(), target.ToModel()));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static NodeId IdOf(string node) => new(node[0]);

    private static NodeRecord RecordOf(NodeVolumes node)
    {
        IEnumerable<Data.HeldVolume> volumes = node.Volumes.Select(static one => new Data.HeldVolume(
            one.Name,
            default,
            one.Name == "nfs" ? Data.HeldVolumeKind.Share : Data.HeldVolumeKind.Live
        ));
        return new()
        {
            Id = IdOf(node.NodeName),
            Spec = new() { Name = node.NodeName },
            Description = new() { Inventory = new() { Volumes = [.. volumes] } },
            Status = new(),
            Certificate = new([], [], default),
        };
    }

    private static NodeVolumes NodeOf(string name, params string[] volumes)
    {
        NodeVolumes found = new() { NodeId = IdOf(name).ToString(), NodeName = name };
        found.Volumes.Add(
            volumes.Select(static volume => new Volume
            {
                Name = volume,
                Identity = new() { Id = "id" },
            })
        );
        return found;
    }

    private static ServiceRecord ServiceOf(
        string name,
        string volume,
        ServiceMode mode = ServiceMode.Replicated,
        string stack = "app"
    ) =>
        new()
        {
            Id = default,
            Template = default,
            Spec = new()
            {
                Name = name,
                Mode = mode,
                Replicas = 0,
                Labels = Cluster.Model.Specs.Labels.Empty.With(StackRecord.Label, stack),
                Container = new()
                {
                    Image = "app",
                    Mounts =
                    [
                        new Mount
                        {
                            Type = MountType.Volume,
                            Source = volume,
                            Target = "/data",
                        },
                    ],
                },
            },
        };

    private StackVolumes Find()
    {
        ServiceRecord[] services =
        [
            ServiceOf("db", "db"),
            ServiceOf("parts", "part-{{.Task.Slot}}"),
            ServiceOf("cache", "cache", ServiceMode.Global),
            ServiceOf("share", "nfs"),
        ];
        Data.VolumeClaim claim = new(new("db", 1, "db"), IdOf("b"), default);
        Data.DataInventory data = new(_nodes.Select(RecordOf), services, [claim], tasks: []);
        return new StackVolumes(data, [ServiceOf("report", "db", stack: "other")], _nodes, claims: []);
    }
}
