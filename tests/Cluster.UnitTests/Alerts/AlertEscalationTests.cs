using Cluster.Model;
using Cluster.Model.Problems;
using Xunit;

namespace Cluster.UnitTests.Alerts;

public sealed class AlertEscalationTests
{
    [Fact]
    public void A_warning_that_becomes_critical_is_sent_again_once()
    {
        AlertScene scene = new();
        scene.Change(static tx => tx.Put(tx.Cluster! with { FeatureLevel = FeatureLevels.Fourth }));
        scene.Add(AlertScene.Spec());
        ProblemRecord warning = AlertScene.Missing("web");
        ProblemRecord critical = warning with { Severity = ProblemSeverity.Critical };

        foreach (ProblemRecord problem in new[] { warning, critical, warning, critical })
        {
            scene.Put(problem);
            scene.AdvanceSeconds(120);
            scene.ChangeLeader();
        }

        scene.End(critical);
        scene.AdvanceSeconds(600);

        Assert.Equal(["firing web", "firing web", "resolved web"], scene.Messages);
        Assert.Equal([false, true, true], scene.Arrived.Select(static one => one.Alert.Content.IsCritical));
        Assert.Single(scene.Arrived.DistinctBy(static one => one.Alert.Id));
        Assert.Distinct(scene.Arrived.Select(static one => one.Alert.MessageId));
    }
}
