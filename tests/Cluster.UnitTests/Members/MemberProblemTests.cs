using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Problems;
using Xunit;

namespace Cluster.UnitTests.Members;

public sealed class MemberProblemTests
{
    private readonly ProblemScene _scene = new();

    public MemberProblemTests() =>
        _scene.Control.Do(tx => NetworkCommands.Create(tx, new() { Name = "net" }, _scene.Control.Ids));

    [Fact]
    public void A_service_without_a_primary_is_critical_until_it_has_one()
    {
        foreach (NodeId node in _scene.Nodes)
        {
            _scene.Control.SetNode(node, static one =>
                one with
                {
                    Description = one.Description with { FeatureLevel = 4 },
                }
            );
        }

        ServiceId db = _scene.Control.AddService("db", 3, MemberScene.WithPrimaryCheck);
        _scene.Run(40);
        _scene.AssertAlerts("+no-primary db");
        Assert.Equal(ProblemSeverity.Critical, _scene.Single(ProblemKinds.NoPrimary).Severity);

        TaskRecord task = _scene.Control.CurrentOf(db)[0];
        _scene.Control.Change(tx => tx.Put(task with { Status = task.Status with { IsPrimary = true } }));
        _scene.Run(300);
        _scene.AssertAlerts("-no-primary db");
    }

    [Fact]
    public void Members_that_a_drain_has_put_together_are_a_problem_until_the_named_command_has_run()
    {
        _scene.Control.AddService("db", 3, MemberScene.WithHostNames);
        _scene.Run(5);
        _scene.SetAvailability(_scene.Nodes[0], NodeAvailability.Drain);
        _scene.Run(200);
        Assert.True(_scene.Single(ProblemKinds.MembersShareNode).IsExpected);

        _scene.SetAvailability(_scene.Nodes[0], NodeAvailability.Active);
        _scene.Run(200);
        _scene.AssertAlerts("+members-share-node db");
        Assert.Equal("cluster service rebalance db", _scene.Single(ProblemKinds.MembersShareNode).NextCommand);

        _scene.Control.Do(static tx => RebalanceCommands.Begin(tx, null));
        _scene.Run(300);
        _scene.AssertAlerts("-members-share-node db");
    }

    [Fact]
    public void An_update_that_waits_for_a_member_names_it_and_the_override()
    {
        ServiceId db = _scene.Control.AddService("db", 3, static spec =>
            MemberScene.WithData(spec) with
            {
                Placement = new Placement { MaxReplicasPerNode = 1 },
            }
        );
        _scene.Run(5);
        _scene.Control.SetState(_scene.Control.CurrentOf(db)[2].NodeId, NodeState.Down);
        _scene.Run(5);

        _scene.Control.UpdateImage(db, "lab/web:2");
        _scene.Run(200);

        ProblemRecord held = _scene.Single(ProblemKinds.OperationHeld);
        Assert.False(held.IsExpected);
        Assert.Contains("waits for db.3", held.Reason, StringComparison.Ordinal);
        Assert.Contains("--max-unavailable 2 db", held.Reason, StringComparison.Ordinal);
    }
}
