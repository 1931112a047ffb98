using Cluster.Api.Codec;
using Cluster.Control;
using Cluster.Control.Alerts;
using Cluster.Model.Alerts;
using Cluster.Model.Problems;
using Cluster.Store;
using Cluster.UnitTests.Model;
using Xunit;
using static Cluster.UnitTests.Alerts.AlertScene;

namespace Cluster.UnitTests.Alerts;

/// <summary>Random problems, silences, failing receivers and leader changes, from a seed.</summary>
public sealed class AlertRandomTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Messages_alternate_stay_within_the_limits_and_end_with_the_truth(int seed)
    {
        AlertScene scene = Play(seed, changesLeader: true);
        AssertOpenAlertsAreTheProblems(scene);
        scene.End([.. scene.State.Problems]);
        scene.Advance(TimeSpan.FromHours(3));
        AssertOpenAlertsAreTheProblems(scene);
        Assert.Equal(0, scene.State.CountOf(Table.Alerts));
        Assert.Null(scene.NextEvent());

        Attempt[] messages = [.. scene.Arrived.DistinctBy(static one => one.Alert.MessageId)];
        Assert.NotEmpty(messages);
        foreach (IGrouping<AlertKey, Attempt> ofProblem in messages.GroupBy(static one => one.Message.Key))
        {
            Assert.All(ofProblem.Chunk(2), static pair =>
                Assert.Equal(
                    [$"{pair[0].Alert.Id}-firing", $"{pair[0].Alert.Id}-resolved"],
                    pair.Select(static one => one.Alert.MessageId)
                )
            );
        }

        Attempt[] firings =
        [
            .. messages.Where(static one => !one.IsResolution && one.Alert.Content.Kind != AlertPlan.Storm),
        ];
        Assert.All(firings, first =>
            Assert.InRange(firings.Count(other => IsInWindowOf(first, other)), 1, AlertPlan.MaxFirings)
        );
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Leader_changes_do_not_change_the_messages(int seed)
    {
        static IEnumerable<string> Log(AlertScene scene) =>
            scene.Attempts.Select(static one => $"{one.At} {one.Alert.MessageId}");
        Assert.Equal(Log(Play(seed, changesLeader: false)), Log(Play(seed, changesLeader: true)));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Records_survive_their_encoding(int seed)
    {
        RandomModel random = new(seed);
        object[] rows = [random.Next<ReceiverRecord>(), random.Next<AlertRecord>(), random.Next<SilenceRecord>()];
        object[] keys = [random.Next<ReceiverId>(), random.Next<AlertKey>(), random.Next<SilenceId>()];
        Assert.Equal(rows, rows.Select(static row => RowCodec.ToModel(RowCodec.ToProto(row))));
        Assert.Equal(keys, keys.Select(static key => RowKeyCodec.ToModel(RowKeyCodec.ToProto(key))));
    }

    private static bool IsInWindowOf(Attempt first, Attempt other)
    {
        TimeSpan distance = other.Alert.FiredAt - first.Alert.FiredAt;
        return other.Receiver == first.Receiver && distance >= TimeSpan.Zero && distance < AlertPlan.StormWindow;
    }

    private static void AssertOpenAlertsAreTheProblems(AlertScene scene)
    {
        foreach (ReceiverRecord receiver in scene.State.Receivers)
        {
            HashSet<string> open =
            [
                .. scene
                    .Arrived.Where(one => one.Receiver == receiver.Name)
                    .GroupBy(static one => one.Message.Key.ProblemId)
                    .Where(static ofProblem => !ofProblem.Last().IsResolution)
                    .Select(static ofProblem => ofProblem.Key),
            ];
            Assert.Empty(
                scene.State.Problems.Where(static one => one.IsRoot).Select(static one => one.Id).Except(open)
            );
            Assert.Empty(open.Except(scene.State.Problems.Select(static one => one.Id)));
        }
    }

    /// <summary>Ends with some hours in which the problems stay as they are, and the receivers work.</summary>
    private static AlertScene Play(int seed, bool changesLeader)
    {
        Random random = new(seed);
        AlertScene scene = new() { Options = new ControlLoopOptions { MaxRows = random.Next(2, 40) } };
        scene.Add(Spec("slow"));
        scene.Add(Spec("fast") with { Wait = TimeSpan.FromSeconds(random.Next(3)) });
        DeliveryResult?[] results = [Delivered, Delivered, Delivered, Failed, Rejected, null];
        scene.Respond = _ => results[random.Next(results.Length)];
        int services = random.Next(1, 60);
        for (int step = 0; step < 150; step++)
        {
            ProblemRecord node = NodeDown($"w{random.Next(2)}");
            ProblemRecord service = Missing($"web{random.Next(services)}");
            Action[] events =
            [
                () => scene.Put(node),
                () => scene.End(node),
                () => scene.Put(service),
                () => scene.Put(service with { Severity = ProblemSeverity.Critical }),
                () => scene.Put(node, service with { CausedBy = node.Id }),
                () => scene.End(service),
                () =>
                    scene.Silence(new() { Subject = service.Subject.Name }, TimeSpan.FromSeconds(random.Next(1, 600))),
            ];
            events[random.Next(events.Length)]();
            scene.AdvanceSeconds(random.Next(10) == 0 ? random.Next(600) : random.Next(10));
            if (changesLeader)
            {
                scene.ChangeLeader();
            }
        }

        scene.Respond = static _ => Delivered;
        scene.Advance(TimeSpan.FromHours(4));
        return scene;
    }
}
