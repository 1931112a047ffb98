using Cluster.Api.Codec;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.UnitTests.Cli.Fakes;
using Google.Protobuf;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Insight;

/// <summary>
/// A manager asks nodes that are played by a function, which returns null for a node of the last release.
/// </summary>
public sealed class NodeQuestionTests
{
    [Fact]
    public async Task Silent_nodes_are_named_and_a_big_cluster_is_not_asked_whole()
    {
        NodeRecord[] nodes = [Node(1, NodeState.Down), .. Enumerable.Range(2, 1000).Select(number => Node(number))];
        int answers = 0;
        V1.NodeCoverage coverage = await Questions(node => node switch
        {
            2 => null,
            3 => new() { Problems = { new string('x', 2 << 20) } },
            _ => new(),
        }).AskAsync(nodes, _ => new(), (_, _) => answers++, CancellationToken.None);
        Assert.Equal(["n1", "n2", "n3"], coverage.Silent);
        Assert.Equal((NodeQuestions.MaxNodes - 2, 1000 - NodeQuestions.MaxNodes), (answers, coverage.NotAsked));
    }

    [Fact]
    public async Task A_way_goes_on_through_the_nodes_of_its_tunnels_and_shows_what_they_lack()
    {
        V1.PortWay way = new() { Protocol = V1.PortProtocol.Tcp, Port = 8080, Kind = V1.WayKind.Mesh };
        way.Targets.Add(Enumerable.Range(2, 4).Select(
            node => new V1.WayTarget { Address = $"10.0.0.{node}", Port = 80, TunnelTo = $"192.0.2.{node}" }));
        V1.WayTarget inner = new() { Address = "10.0.0.2", Port = 80, TaskId = new TaskId(2).ToString() };
        NodeQuestions questions = Questions(node => node switch
        {
            1 => new() { Ways = { way } },
            2 => new() { Arrivals = { new V1.TunnelArrival { Protocol = V1.PortProtocol.Tcp, Target = inner } } },
            3 => new(),
            _ => null,
        });
        ServiceRecord service =
            Records.Web().ToModel() with { PublishedPorts = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)] };
        V1.TraceWaysResponse trace = await new RequestPathTracer(
            questions, [Node(1), Node(2), Node(3), Node(4)], service, [RunningOn(1), RunningOn(2), RunningOn(3)])
            .TraceAsync(entry: null, CancellationToken.None);
        Assert.Equal(inner.TaskId, trace.Ways[0].Targets[0].TaskId);
        Assert.Equal(
            [
                "", "node n3 has no rule for 10.0.0.3:80, and drops the packets",
                "node n4 did not report its rules: it does not respond, or runs an older version",
                "the tunnel forwards to 192.0.2.5, which is not the address of any node",
            ],
            trace.Ways[0].Targets.Select(target => target.Problem));
        Assert.StartsWith("no rule forwards to web.1: ", Assert.Single(trace.Ways[0].Problems), StringComparison.Ordinal);
    }

    private static NodeQuestions Questions(Func<int, V1.NodeAnswer?> answer) => new(
        async (start, take, ct) =>
        {
            Assert.True(NodeId.TryParse(start.NodeId, out NodeId node));
            if (answer((int)node.Value) is not { } told) return "no such task";
            await take(told.ToByteString(), ct);
            return null;
        },
        new Manager.EventLoop.StoppedTime());

    private static NodeRecord Node(int number, NodeState state = NodeState.Ready) =>
        Records.Node(new NodeId((UInt128)number).ToString(), $"n{number}").ToModel() with
        {
            Status = new() { State = state, Address = $"192.0.2.{number % 256}" },
        };

    private static TaskRecord RunningOn(int node) => Records.Task(node, node, V1.TaskState.Running).ToModel() with
    {
        Id = new((UInt128)node),
        NodeId = new((UInt128)node),
    };
}
