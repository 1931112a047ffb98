using Cluster.Control.NodeFailures;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Members;

public sealed class MemberForecastTests
{
    private readonly MemberScene _scene = new(nodes: 5);

    [Theory]
    [InlineData(3, 1, 1, false, "2 of 3 members keep running")]
    [InlineData(3, 1, 2, true, "the majority is lost: only 1 of 3 members run")]
    [InlineData(3, 2, 2, true, "the majority is lost: only 1 of 3 members run")]
    [InlineData(2, 1, 1, true, "the majority is lost: only 1 of 2 members run")]
    [InlineData(3, 0, 2, true, "the majority is lost: only 1 of 3 members run")]
    public void Members_need_a_majority_whatever_their_limit(
        int members,
        int limit,
        int lostNodes,
        bool isOutage,
        string reason
    )
    {
        ServiceId db = _scene.Start("db", members, spec => MemberScene.WithData(spec) with { Members = new MemberPolicy
                {
                    Group = "db",
                    MaxUnavailable = limit,
                } });

        FailureForecast forecast = Without(db, lostNodes);

        Assert.Equal((isOutage, reason), (forecast.IsOutage, Assert.Single(forecast.Services).Reasons[0]));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void The_volume_of_an_undeclared_member_may_be_a_shard_so_its_loss_is_an_outage(int limit)
    {
        ServiceId db = _scene.Start("db", 3, spec =>
            MemberScene.WithData(spec) with
            {
                Members = new MemberPolicy { MaxUnavailable = limit },
            }
        );

        FailureForecast forecast = Without(db, lostNodes: 1);

        Assert.True(forecast.IsOutage);
        Assert.Contains(forecast.Volumes, static volume => volume.IsOutage);
    }

    [Fact]
    public void Two_replicas_that_only_have_host_names_survive_the_loss_of_one()
    {
        MemberScene scene = new(nodes: 2);
        ServiceId web = scene.Start("web", 2, static spec =>
            MemberScene.WithHostNames(spec) with
            {
                Placement = new Placement { MaxReplicasPerNode = 1 },
            }
        );

        Assert.False(Without(scene.Control, web, lostNodes: 1).IsOutage);
    }

    private static FailureForecast Without(ControlScene control, ServiceId service, int lostNodes)
    {
        NodeRecord[] lost =
        [
            .. control.CurrentOf(service).Take(lostNodes).Select(task => control.State.GetNode(task.NodeId)!),
        ];
        LeaderView leader = LeaderView.Capture(control.State, control.Now, [new(1, true, true)], new());
        return FailureForecaster.Without(leader, lost, CancellationToken.None);
    }

    private FailureForecast Without(ServiceId service, int lostNodes) => Without(_scene.Control, service, lostNodes);
}
