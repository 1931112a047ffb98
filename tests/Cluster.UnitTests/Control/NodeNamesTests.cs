using System.Collections.Immutable;
using Cluster.Control.Api;
using Cluster.Control.CertificateAuthority;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Constraints give tasks and secrets by a node's name: whose it is, is for the managers to say, and never for the node.</summary>
public sealed class NodeNamesTests
{
    private readonly ControlScene _scene = new();

    [Theory]
    [InlineData("m2")]
    [InlineData("M2")]
    public void Join_with_the_name_of_another_node_is_refused_and_told_what_to_do(string name)
    {
        Join("m2", key: 1);
        ClusterError error = _scene.Refuses(t => Admit(t, name, key: 2));
        Assert.Equal(ErrorKind.AlreadyExists, error.Kind);
        Assert.Contains("cluster node join --name OTHER", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("'cluster node rm --force m2' on a manager first", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("self")]
    [InlineData("two words")]
    [InlineData("\u001b[2Jm2")]
    public void Refuses_a_name_that_nobody_could_type(string name) =>
        Assert.Contains("--name", _scene.Refuses(t => Admit(t, name, key: 1)).Message, StringComparison.Ordinal);

    [Fact]
    public void What_a_node_calls_itself_later_gives_it_no_task_that_is_meant_for_another()
    {
        NodeId worker = Join("w1", key: 1).Id;
        ServiceId service = _scene.AddService("vault", 1, spec => spec with { Placement = new Placement { Constraints = ["node.hostname==m2"] } });
        Report(worker, "m2");
        _scene.Settle();
        Assert.Equal(TaskState.Pending, _scene.CurrentOf(service).Single().Status.State);
        Assert.Equal(("w1", "m2"), (NameOf(worker), _scene.State.GetNode(worker)!.Description.Hostname));

        NodeId manager = Join("m2", key: 2).Id;
        Report(manager, "localhost");
        _scene.Settle();
        Assert.Equal(manager, _scene.CurrentOf(service).Single().NodeId);
    }

    [Fact]
    public void Node_that_is_down_keeps_its_name_and_one_that_was_removed_does_not()
    {
        NodeId first = Join("m2", key: 1).Id;
        _scene.Change(t => NodeStatusUpdates.MarkDown(t, first, "heartbeat failure"));
        _scene.Refuses(t => Admit(t, "m2", key: 2));
        _scene.Do(t => NodeCommands.Remove(t, first, force: false));
        Assert.Equal("m2", Join("m2", key: 2).Spec.Name);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Node_that_joins_again_under_its_name_has_its_data_again(bool isRemoved)
    {
        NodeId before = Join("w1", key: 1).Id;
        _scene.AddService("db", 1);
        _scene.Change(t => t.Put(new VolumeClaim(new VolumeClaimKey("db", 1, "data"), before, t.Now)));
        _scene.Do(t => NodeStatusUpdates.MarkLeft(t, before));
        if (isRemoved) _scene.Do(t => NodeCommands.Remove(t, before, force: false));
        Join("w2", key: 2);
        Assert.Equal(before, Assert.Single(_scene.State.VolumeClaims).NodeId);
        NodeId again = Join("W1", key: 3).Id;
        Assert.Equal(again, Assert.Single(_scene.State.VolumeClaims).NodeId);
    }

    /// <summary>A machine that left and joins again has another key, and is to find its name free without a word to the managers.</summary>
    [Fact]
    public void Node_that_has_left_keeps_its_name_until_somebody_joins_with_it()
    {
        NodeId first = Join("w1", key: 1).Id;
        Report(first, "vault");
        _scene.Do(t => NodeStatusUpdates.MarkLeft(t, first));
        _scene.Settle();
        Assert.Equal("w1", NameOf(first));

        Assert.Equal("w1", Join("w1", key: 2).Spec.Name);
        _scene.Settle();
        Assert.Equal("w1-2", NameOf(first));
        Report(first, "w1");
        _scene.Refuses(t => Admit(t, "w1-2", key: 3));
    }

    [Fact]
    public void Same_key_keeps_the_name_whatever_it_says()
    {
        NodeId node = Join("w1", key: 1).Id;
        Join("m2", key: 2);
        Assert.Equal((node, "w1"), (Join("m2", key: 1).Id, NameOf(node)));
    }

    [Fact]
    public void Operator_changes_a_name_and_tasks_follow()
    {
        NodeId first = _scene.AddNode("w1"), second = _scene.AddNode("w2");
        ServiceId service = _scene.AddService("vault", 1, spec => spec with { Placement = new Placement { Constraints = ["node.hostname==w1"] } });
        _scene.AgentsObey();
        Assert.Equal(first, _scene.CurrentOf(service).Single().NodeId);
        Assert.Equal(ErrorKind.AlreadyExists, _scene.Refuses(t => Rename(t, second, "W1")).Kind);
        Assert.Equal(ErrorKind.Invalid, _scene.Refuses(t => Rename(t, second, "no name")).Kind);
        Assert.Equal("w2", _scene.Do(t => Rename(t, second, "")).Spec.Name);

        _scene.Do(t => Rename(t, first, "W1"));
        _scene.Do(t => Rename(t, first, "old"));
        _scene.Do(t => Rename(t, second, "w1"));
        _scene.AgentsObey();
        Assert.Equal(second, _scene.CurrentOf(service).Single().NodeId);
        Assert.Equal(first, Lookup.Node(_scene.State, "old", default).Value.Id);
    }

    [Fact]
    public void Node_is_told_its_new_name_with_its_tasks()
    {
        NodeId node = _scene.AddNode("w1");
        _scene.AddService("web", 1);
        _scene.AgentsObey();
        StoreSnapshot before = _scene.State;
        ClusterAssignments assignments = ClusterAssignments.Of(before);
        _scene.Do(t => Rename(t, node, "edge"));
        SortedSet<NodeId> concerned = [];
        ClusterAssignments after = assignments.After(_scene.State, [Change.Of(before.GetNode(node), _scene.State.GetNode(node))], concerned);
        Assert.Contains(node, concerned);
        IEnumerable<object> contents = after.Of(node, assignments.Of(node)).Own.Items.Items.Select(item => item.Content);
        Assert.Equal("edge", contents.OfType<TaskAssignment>().Single().NodeName);
    }

    /// <summary>Rows of before had no name but the host's, which several could have.</summary>
    [Fact]
    public void Nodes_without_a_name_get_their_host_name_in_the_order_in_which_they_came()
    {
        string[] hosts = ["debian", "debian", "(none)", "debian-2", new string('x', 64), new string('x', 64)];
        NodeId[] nodes = [.. hosts.Select(hostname => _scene.AddNode(hostname))];
        _scene.Change(t =>
        {
            foreach (NodeId node in nodes) t.Put(t.GetNode(node)! with { Spec = new NodeSpec() });
        });
        _scene.Settle();
        Assert.Equal(["debian", "debian-2", "node", "debian-2-2", new string('x', 64), new string('x', 62) + "-2"], nodes.Select(NameOf));
        Assert.False(_scene.Pass());
    }

    [Fact]
    public void Restored_machine_has_its_name_and_its_node_of_before_another()
    {
        NodeId before = _scene.AddNode("m1", role: NodeRole.Manager);
        NodeRecord survivor = _scene.State.GetNode(before)! with
        {
            Id = new NodeId(900),
            Certificate = new NodeCertificate([9], [], NodeRole.Manager),
            Manager = new ManagerInfo(7, "10.0.0.1:2377"),
        };
        _scene.SetNode(before, node => node with { Spec = node.Spec with { Labels = node.Spec.Labels.With("db", "true") } });
        _scene.Change(t => RecoveryCommands.KeepOneManager(t, survivor));
        Assert.Equal("true", _scene.State.GetNode(survivor.Id)!.Spec.Labels.Get("db"));
        _scene.Settle();
        Assert.Equal(("m1", "m1-2"), (NameOf(survivor.Id), NameOf(before)));
        _scene.Change(t => RecoveryCommands.KeepOneManager(t, t.GetNode(survivor.Id)!));
        Assert.Equal("m1", NameOf(survivor.Id));
    }

    private string NameOf(NodeId node) => _scene.State.GetNode(node)!.Spec.Name;

    private void Report(NodeId node, string hostname)
    {
        NodeDescription description = new() { Hostname = hostname, Resources = new(1_000_000_000, 1 << 30) };
        _scene.Do(t => NodeStatusUpdates.MarkReady(t, node, description, "10.0.0.1"));
    }

    private NodeRecord Join(string name, byte key) => _scene.Do(t => Admit(t, name, key));

    private Result<NodeRecord> Admit(WorkingTransaction transaction, string name, byte key) => NodeAdmission.Admit(
        transaction,
        new AdmissionRequest
        {
            SubjectPublicKeyInfoDer = new[] { key },
            TokenSecret = transaction.Cluster!.JoinSecrets.Worker,
            Description = new NodeDescription { Hostname = name },
        },
        new AnyIssuer(),
        _scene.Ids);

    private static Result<NodeRecord> Rename(WorkingTransaction transaction, NodeId id, string name)
    {
        NodeRecord node = transaction.GetNode(id)!;
        return NodeCommands.Update(transaction, id, node.Meta.Version, node.Spec with { Name = name });
    }

    private sealed class AnyIssuer : ICertificateIssuer
    {
        public ImmutableArray<byte> Issue(ReadOnlySpan<byte> subjectPublicKeyInfoDer, NodeId node, NodeRole role, ClusterId cluster) => [1];
    }
}
