using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Control.Encryption;
using Cluster.Model;
using Cluster.Model.Encryption;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Encryption;

public sealed class EncryptionLoopTests
{
    private readonly ControlScene _scene = CreateScene(FeatureLevels.Third);
    private readonly NodeId _one;
    private readonly NodeId _two;

    public EncryptionLoopTests()
    {
        _one = _scene.AddNode("one");
        _two = _scene.AddNode("two");
        ReportAll(EncryptionStage.Off);
    }

    private EncryptionStage Stage => _scene.State.Cluster!.Encryption;

    [Fact]
    public void Takes_each_step_only_when_all_nodes_have_followed()
    {
        Turn(isOn: true);
        AssertWaitsForAll(EncryptionStage.Accepting);
        AssertWaitsForAll(EncryptionStage.Sending);
        Assert.Equal(EncryptionStage.Required, Stage);
        ReportAll(EncryptionStage.Required);

        Turn(isOn: false);
        AssertWaitsForAll(EncryptionStage.Sending);
        AssertWaitsForAll(EncryptionStage.Accepting);
        Assert.Equal(EncryptionStage.Off, Stage);
    }

    [Fact]
    public void Sends_in_clear_while_a_node_is_unreachable_and_can_be_cancelled()
    {
        Turn(isOn: true);
        Report(_one, new() { Stage = EncryptionStage.Accepting, Unreachable = [_two] });
        Report(_two, new() { Stage = EncryptionStage.Accepting });
        Assert.Equal(EncryptionStage.Accepting, Stage);
        Assert.Equal(
            ["one gets no answer through WireGuard from two"],
            EncryptionProgress.FindProblems(isWanted: true, Stage, [.. _scene.State.Nodes])
        );
        Turn(isOn: false);
        Assert.Equal(EncryptionStage.Off, Stage);
    }

    [Fact]
    public void Waits_for_a_node_whose_tunnel_fails_until_it_is_down()
    {
        Turn(isOn: true);
        Report(_one, new() { Stage = EncryptionStage.Accepting });
        Report(_two, new() { Stage = EncryptionStage.Accepting, Obstacle = "the port is in use" });
        Assert.Equal(EncryptionStage.Accepting, Stage);
        _scene.SetState(_two, NodeState.Down);
        _scene.Settle();
        Assert.Equal(EncryptionStage.Sending, Stage);
    }

    [Fact]
    public void Refuses_to_start_and_names_the_nodes_that_cannot_encrypt()
    {
        Report(_one, null);
        Report(_two, new() { Obstacle = "the kernel has no WireGuard" });
        _scene.SetState(_one, NodeState.Down);
        string message = _scene.Refuses(transaction => Update(transaction, isOn: true)).Message;
        Assert.Contains("one (its clusterd is too old", message, StringComparison.Ordinal);
        Assert.Contains("two (the kernel has no WireGuard)", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Stores_nothing_below_the_third_level()
    {
        ControlScene old = CreateScene(FeatureLevels.Second);
        NodeId node = old.AddNode();
        old.Do(transaction =>
            NodeStatusUpdates.MarkReady(transaction, node, new() { Encryption = new() }, "192.0.2.1")
        );
        Assert.Null(old.State.GetNode(node)!.Description.Encryption);
        string message = old.Refuses(transaction => Update(transaction, isOn: true)).Message;
        Assert.Contains("until all managers run this version", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_an_older_agent_only_while_it_is_on()
    {
        Assert.Null(EncryptionChecks.CheckAgent(_scene.State, new NodeDescription()));
        Turn(isOn: true);
        Assert.NotNull(EncryptionChecks.CheckAgent(_scene.State, new NodeDescription()));
        Assert.Null(EncryptionChecks.CheckAgent(_scene.State, new NodeDescription { Encryption = new() }));
    }

    [Fact]
    public void Gives_no_task_to_a_node_that_cannot_encrypt()
    {
        Turn(isOn: true);
        _scene.Drain(_one);
        Report(_two, new() { Obstacle = "the kernel has no WireGuard" });
        ServiceId web = _scene.AddService("web", 1);
        _scene.Settle();
        Assert.Contains(
            "no WireGuard for encrypted traffic on 1 node",
            Assert.Single(_scene.TasksOf(web)).Status.Error,
            StringComparison.Ordinal
        );
        Report(_two, new());
        Assert.Equal(_two, Assert.Single(_scene.TasksOf(web)).NodeId);
    }

    [Theory]
    [InlineData(EncryptionStage.Off, EncryptionStage.Accepting, 2)]
    [InlineData(EncryptionStage.Sending, EncryptionStage.Required, 2)]
    [InlineData(EncryptionStage.Accepting, EncryptionStage.Off, 0)]
    public void Tells_each_stage_even_to_nodes_without_networks(EncryptionStage from, EncryptionStage to, int known)
    {
        _scene.Change(transaction => transaction.Put(transaction.Cluster! with { Encryption = from }));
        ClusterAssignments before = ClusterAssignments.Of(_scene.State);
        ClusterRecord former = _scene.State.Cluster!;
        _scene.Change(transaction => transaction.Put(former with { Encryption = to }));

        SortedSet<NodeId> concerned = [];
        ClusterAssignments after = before.After(_scene.State, [Change.Of(former, _scene.State.Cluster!)], concerned);
        Assert.Equal([_one, _two], concerned);
        NodeEndpoint[] nodes = [.. after.Of(_one).Items.Select(static item => item.Content).OfType<NodeEndpoint>()];
        Assert.Equal(Enumerable.Repeat(to, known), nodes.Select(static node => node.Encryption));
        Assert.Equal(ClusterAssignments.Of(_scene.State).Of(_one).Digest, after.Of(_one).Digest);
    }

    /// <summary>Settings can change only if the root has a key.</summary>
    private static ControlScene CreateScene(int featureLevel)
    {
        ControlScene scene = new(featureLevel: featureLevel);
        scene.Change(static transaction =>
            transaction.Put(transaction.Cluster! with { Root = new RootAuthority([1], [1]) })
        );
        return scene;
    }

    private static Result<ClusterRecord> Update(WorkingTransaction transaction, bool isOn)
    {
        ClusterRecord cluster = transaction.Cluster!;
        return ClusterCommands.Update(
            transaction,
            cluster.Meta.Version,
            cluster.Spec with
            {
                EncryptsTraffic = isOn,
            },
            []
        );
    }

    private void Turn(bool isOn)
    {
        _scene.Do(transaction => Update(transaction, isOn));
        _scene.Settle();
    }

    private void AssertWaitsForAll(EncryptionStage stage)
    {
        Assert.Equal(stage, Stage);
        Report(_one, new() { Stage = stage });
        Assert.Equal(stage, Stage);
        Report(_two, new() { Stage = stage });
    }

    private void ReportAll(EncryptionStage stage)
    {
        Report(_one, new() { Stage = stage });
        Report(_two, new() { Stage = stage });
    }

    private void Report(NodeId id, NodeEncryption? report)
    {
        _scene.SetNode(id, node => node with { Description = node.Description with { Encryption = report } });
        _scene.Settle();
    }
}
