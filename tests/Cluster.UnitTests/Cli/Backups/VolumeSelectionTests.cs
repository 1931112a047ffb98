using Cluster.Backups.Scheduling;
using Cluster.Model.Ids;
using Cluster.Model.States;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>Which volumes a cluster backup saves, and when it must fail.</summary>
public sealed class VolumeSelectionTests
{
    private readonly OldCluster _old = new();
    private readonly NodeId _first;
    private readonly NodeId _second;

    public VolumeSelectionTests()
    {
        _first = _old.Scene.AddNode("a");
        _second = _old.Scene.AddNode("b");
        _old.AddService("db", "data", 1, "node.hostname==a");
    }

    [Fact]
    public void Takes_the_volumes_of_services_but_no_leftovers()
    {
        _old.AddService("stopped", "archive", 0);

        IReadOnlyList<SelectedVolume> selected = Select([
            On(_first, "data", "nobodys"),
            On(_second, "data", "archive"),
        ]);

        Assert.Equal(["archive b", "data a"], selected.Select(one => $"{one.Volume.Name} {one.Volume.Node}"));
        Assert.All(selected, one => Assert.Null(one.Obstacle));
        Assert.True(selected[1].HasNamesake);
    }

    [Fact]
    public void Missing_data_is_an_obstacle() =>
        Assert.Equal("its data is missing", Assert.Single(Select([On(_first), On(_second, "data")])).Obstacle);

    [Fact]
    public void A_node_that_is_down_is_an_obstacle()
    {
        _old.Scene.SetState(_first, NodeState.Down);

        Assert.Equal("node a is down", Assert.Single(Select([On(_first, "data")])).Obstacle);
    }

    [Fact]
    public void Different_data_is_an_obstacle()
    {
        V1.VolumeClaim claim = new()
        {
            Volume = "data",
            NodeId = _first.ToString(),
            Problem = "a has a different volume",
        };

        Assert.Equal(claim.Problem, Assert.Single(Select([On(_first, "data")], claim)).Obstacle);
    }

    private static V1.NodeVolumes On(NodeId node, params string[] names) =>
        new() { NodeId = node.ToString(), Volumes = { names.Select(name => new V1.Volume { Name = name }) } };

    private IReadOnlyList<SelectedVolume> Select(V1.NodeVolumes[] listed, params V1.VolumeClaim[] reviewed) =>
        new VolumeSelection(_old.Save(), new("s3:repository", HasAllData: true), listed).Select(reviewed);
}
