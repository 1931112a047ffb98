using Cluster.Agent.Networking;
using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Agent.Tasks;
using Cluster.Api.Codec;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Testing.Agent;
using Cluster.Testing.Store;
using Google.Protobuf;
using Xunit;

namespace Cluster.UnitTests.Agent;

/// <summary>What managers give a node to hold beside its tasks.</summary>
public sealed class AgentHoldingTests
{
    private const int T = 1;
    private static readonly NodeId OtherNode = new(12);

    [Fact]
    public void A_secret_is_asked_for_again_after_a_restart()
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(new AssignmentBuilder(T).With(c => c with { Secrets = [s.AnyFile()] }).Build());
        Assert.Contains(s.Agent.Core.Held, IsFile);
        s.KillAgent();
        s.Agent.Start();
        s.Run(1);
        Assert.Contains(s.Agent.Stored.Items, item => IsFile(item.Key) && item.Content.IsEmpty);
        Assert.DoesNotContain(s.Agent.Core.Held, IsFile);
        s.Manager.Connect();
        s.Run(1);
        Assert.Contains(s.Agent.Core.Held, IsFile);
        s.Exit(T, 0);
        s.Run(5);
        Assert.DoesNotContain(s.Agent.Core.Held, IsFile);
    }

    [Fact]
    public void A_task_is_attached_when_the_machine_knows_its_network()
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(new AssignmentBuilder(T).On(s.AnyNetwork()).Build());
        Assert.Equal(TaskState.Running, s.Reported(T));
        Assert.Single(s.Machine.Table.Networks);
    }

    [Fact]
    public void Networks_are_as_they_were_after_a_restart_without_a_manager()
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(new AssignmentBuilder(T).On(s.AnyNetwork()).Build());
        NetworkTable table = s.Machine.Table;
        s.KillAgent();
        s.Machine.Apply(NetworkTable.Empty);
        s.Agent.Start();
        s.Run(60);
        Assert.Equal(table, s.Machine.Table);
    }

    [Fact]
    public void Networks_are_left_alone_when_the_state_is_lost_until_a_manager_has_spoken()
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(new AssignmentBuilder(T).On(s.AnyNetwork()).Build());
        s.KillAgent(losesState: true);
        s.Agent.Start();
        s.Run(60);
        Assert.Single(s.Machine.Table.Networks);
        s.Manager.Remove(AssignmentBuilder.Id(T));
        s.Manager.Remove(s.Manager.Wanted().Keys.Single());
        s.Manager.Connect();
        s.Run(60);
        Assert.Empty(s.Machine.Table.Networks);
    }

    [Fact]
    public void Tables_tell_the_nodes_own_address_and_who_is_where()
    {
        AgentScenario s = AgentScenario.Connected();
        NetworkAddress here = NetworkAddress.Parse("192.0.2.1"), there = NetworkAddress.Parse("192.0.2.2");
        TaskEndpoint task =
            new() { Id = new TaskId(5), ServiceId = new ServiceId(6), NodeId = OtherNode, NodeAddress = there, TakesConnections = true };
        NodeEndpoint own = new(AgentScenario.Node, here), other = new(OtherNode, there);
        s.Manager.Put(AssignmentItem.Of(own));
        s.Manager.Put(AssignmentItem.Of(other));
        s.Manager.Put(AssignmentItem.Of(task));
        s.Run(1);
        Assert.Equal(here, s.Machine.Table.NodeAddress);
        Assert.Equal([task], s.Machine.Table.Tasks);
        Assert.Equal([own, other], s.Machine.Table.Nodes.OrderBy(node => node != own));
    }

    [Fact]
    public void Kinds_that_this_version_does_not_know_are_held_without_effect()
    {
        AgentCore core = new(new AgentCoreOptions { NodeId = AgentScenario.Node }, AgentState.Empty);
        PackedItem strange = new(new AssignmentKey((AssignmentKind)77, 5), 9, ByteString.CopyFromUtf8("strange"));
        core.Handle(new AgentEvent.SessionOpened(1, new SessionWelcome("s", TimeSpan.FromSeconds(5), 1, [])), new ClusterTime(1));
        AgentStep step = core.Handle(
            new AgentEvent.Received(1, new ManagerMessage.Assignments(1, 1, IsComplete: true, [strange], [], 9)), new ClusterTime(2));
        Assert.Equal([strange.Key], core.Held);
        AgentStateBuilder disk = new();
        foreach (AgentStateChange change in step.Changes) disk.Apply(change);
        Assert.Equal(
            (UInt128)9, new AgentCore(new AgentCoreOptions { NodeId = AgentScenario.Node }, disk.Build()).Hello(new NodeDescription()).Digest);
    }

    [Fact]
    public void What_is_not_well_formed_ends_the_session_and_changes_nothing()
    {
        AgentCore core = new(new AgentCoreOptions { NodeId = AgentScenario.Node }, AgentState.Empty);
        PackedItem task = SentAssignments.Pack(AssignmentItem.Of(AssignmentBuilder.Task(T)));
        core.Handle(new AgentEvent.SessionOpened(1, new SessionWelcome("s", TimeSpan.FromSeconds(5), 1, [])), new ClusterTime(1));
        AgentStep step = core.Handle(
            new AgentEvent.Received(1, new ManagerMessage.Assignments(1, 1, IsComplete: true, [task], [], task.Digest)), new ClusterTime(2));
        Assert.Contains("template", Assert.Single(step.Effects.OfType<AgentEffect.CloseSession>()).Reason, StringComparison.Ordinal);
        Assert.Empty(core.Held);
        Assert.Empty(step.Changes);
    }

    [Fact]
    public void What_is_left_of_a_secret_is_to_go_when_another_or_none_takes_its_place()
    {
        AgentCore core = new(new AgentCoreOptions { NodeId = AgentScenario.Node }, AgentState.Empty);
        core.Handle(new AgentEvent.SessionOpened(1, new SessionWelcome("s", TimeSpan.FromSeconds(5), 1, [])), new ClusterTime(1));
        SecretRecord file = StoreRows.File(5);
        Assert.False(Forgets(1, AssignmentItem.Of(file)));
        Assert.False(Forgets(2, AssignmentItem.Of(file)));
        Assert.True(Forgets(3, AssignmentItem.Of(file with { Content = [9], Revision = 2 })));
        Assert.True(Forgets(4));
        Assert.False(Forgets(5));

        bool Forgets(ulong version, params AssignmentItem[] held) => core.Handle(
            new AgentEvent.Received(1, SentAssignments.Message(1, version, isComplete: true, held, [], SentAssignments.DigestOf(held))),
            new ClusterTime(2)).Effects.Contains(AgentEffect.ForgetSecrets.Instance);
    }

    private static bool IsFile(AssignmentKey key) => key.Kind == AssignmentKind.Secret;
}
