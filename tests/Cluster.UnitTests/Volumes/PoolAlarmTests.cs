using Cluster.Api.Codec;
using Cluster.Control.Dispatcher;
using Cluster.DockerFormat.Events;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Testing.Control;
using Cluster.Volumes.Pool;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class PoolAlarmTests
{
    [Fact]
    public void Begins_below_a_tenth_of_free_space_and_does_not_flap()
    {
        PoolAlarm alarm = new();
        long[] freeBytes = [50, 11, 9, 12, 9, 16, 12, 0];
        Assert.Equal(
            [false, false, true, true, true, false, false, true],
            freeBytes.Select(free => alarm.Update(new PoolSpace(SizeBytes: 100, free))).ToArray()
        );
        Assert.False(alarm.Update(null));
    }

    [Theory]
    [InlineData(FeatureLevels.Third, "nearly full", "ok")]
    [InlineData(FeatureLevels.Second, "", "")]
    public void Is_an_event_of_its_node_from_the_third_feature_level_on(int level, string raised, string cleared)
    {
        ControlScene scene = new(featureLevel: level);
        NodeId node = scene.AddNode();
        Assert.Equal(raised, Report(scene, node, isNearlyFull: true).Attribute("volumePool.new"));
        Assert.Equal(cleared, Report(scene, node, isNearlyFull: false).Attribute("volumePool.new"));
    }

    private static ClusterEvent Report(ControlScene scene, NodeId node, bool isNearlyFull)
    {
        NodeRecord before = scene.State.GetNode(node)!;
        NodeDescription sent = (before.Description with { IsPoolNearlyFull = isNearlyFull }).ToProto().ToModel();
        NodeRecord after = scene.Do(transaction => NodeStatusUpdates.MarkReady(transaction, node, sent, "10.0.0.1"));
        Cluster.Api.V1.WatchEvent change = new() { Node = after.ToProto(), PreviousNode = before.ToProto() };
        return new EventReader([], []).Read(new() { Events = { change } }).Single();
    }
}
