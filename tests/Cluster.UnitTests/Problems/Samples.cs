using Cluster.Model.Problems;
using Cluster.Model.Time;
using Cluster.UnitTests.Cli.Fakes;

namespace Cluster.UnitTests.Problems;

/// <summary>Problems for the tests of what shows them.</summary>
internal static class Samples
{
    public static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    public static readonly ProblemRecord NodeDown = new()
    {
        Id = "node-down/1",
        Kind = ProblemKinds.NodeDown,
        Severity = ProblemSeverity.Critical,
        Subject = new(ProblemSubject.Node, "1", "w1"),
        Since = ClusterTime.FromUtc(Now.AddMinutes(-5)),
        Summary = "node w1 is down",
        Reason = "it sends no heartbeats",
        NextCommand = "cluster node ps w1",
    };

    public static readonly ProblemRecord Consequence = NodeDown with
    {
        Id = "missing-replicas/2",
        Kind = ProblemKinds.MissingReplicas,
        Severity = ProblemSeverity.Warning,
        Subject = new(ProblemSubject.Service, Records.Web(1).Id, "web"),
        Stack = "shop",
        Summary = "service web runs 1 of 2 tasks",
        CausedBy = NodeDown.Id,
    };

    public static readonly ProblemRecord Expected = NodeDown with
    {
        Id = "node-down/3",
        Subject = new(ProblemSubject.Node, "3", "w2"),
        Summary = "node w2 is down",
        NextCommand = "cluster node ps w2",
        ExpectedUntil = ClusterTime.FromUtc(Now.AddMinutes(10)),
    };
}
