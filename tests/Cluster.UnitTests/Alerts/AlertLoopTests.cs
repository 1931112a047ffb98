using Cluster.Control.Alerts;
using Cluster.Model.Alerts;
using Cluster.Model.Problems;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.UnitTests.Problems;
using Xunit;
using static Cluster.UnitTests.Alerts.AlertScene;

namespace Cluster.UnitTests.Alerts;

public sealed class AlertLoopTests
{
    private static readonly ProblemRecord Node = NodeDown("w1");
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly AlertScene _scene = new();

    public AlertLoopTests() => _scene.Add(Spec());

    [Fact]
    public void Sends_one_alert_after_the_wait_and_one_resolution_and_is_idle_afterwards()
    {
        _scene.Put(Node);
        _scene.AdvanceSeconds(59);
        Assert.Empty(_scene.Messages);
        _scene.AdvanceSeconds(1);
        Assert.Equal(["firing w1"], _scene.Messages);
        Assert.Null(_scene.NextEvent());

        _scene.End(Node);
        _scene.Advance(2 * Hour);
        Assert.Equal(["firing w1", "resolved w1"], _scene.Messages);
        Assert.Equal(_scene.Arrived[0].Alert.Id, _scene.Arrived[1].Alert.Id);
        Assert.Equal(0, _scene.State.CountOf(Table.Alerts));
        Assert.Null(_scene.NextEvent());
    }

    [Fact]
    public void A_blip_sends_nothing()
    {
        Flap(times: 5, presentSeconds: 50, absentSeconds: 70);
        Assert.Empty(_scene.Messages);
        Assert.Equal(0, _scene.State.CountOf(Table.Alerts));
    }

    [Fact]
    public void Blips_in_quick_succession_are_one_problem()
    {
        Flap(times: 50, presentSeconds: 20, absentSeconds: 20);
        _scene.Advance(Hour);
        Assert.Equal(["firing w1", "resolved w1"], _scene.Messages);
    }

    [Fact]
    public void A_flapping_problem_stays_open_from_its_third_alert_on()
    {
        Flap(times: 100, presentSeconds: 90, absentSeconds: 90);
        Assert.Equal(["firing w1", "resolved w1", "firing w1", "resolved w1", "firing w1"], _scene.Messages);
        Assert.True(_scene.Arrived[^1].Alert.IsFlapping);
        _scene.Advance(Hour);
        Assert.Equal("resolved w1", _scene.Messages[5]);
        Assert.Equal(6, _scene.Arrived.DistinctBy(static one => one.Alert.MessageId).Count());
    }

    [Fact]
    public void Consequences_that_come_before_their_cause_and_outlast_it_are_part_of_its_alert()
    {
        ProblemRecord[] services = [.. Enumerable.Range(0, 25).Select(static i => Missing($"web{i}"))];
        _scene.Put(services);
        _scene.AdvanceSeconds(30);
        _scene.Put([
            Node,
            .. services.Select(static one => one with { CausedBy = Node.Id, Severity = ProblemSeverity.Critical }),
        ]);
        _scene.Advance(Hour);
        _scene.End(Node);
        _scene.Put(services);
        _scene.AdvanceSeconds(30);
        _scene.End(services);
        _scene.Advance(Hour);

        Assert.Equal(["firing w1", "resolved w1"], _scene.Messages);
        AlertContent content = _scene.Arrived[0].Alert.Content;
        Assert.Equal((25, 20, true), (content.RelatedCount, content.Related.Count, content.IsCritical));
    }

    [Fact]
    public void A_dead_node_with_20_tasks_gives_one_alert_and_one_resolution()
    {
        ProblemScene scene = new();
        ControlScene cluster = scene.Control;
        ReceiverSpec receiver = Spec() with { Wait = TimeSpan.FromSeconds(1) };
        cluster.Do(transaction => ReceiverCommands.Add(transaction, receiver, replaces: false, cluster.Ids));
        for (int i = 0; i < 10; i++)
        {
            cluster.AddService($"web{i}", replicas: 2, static spec => ProblemScene.On(spec, "n3"));
        }

        scene.Run(seconds: 10);
        cluster.SetState(scene.Nodes[2], NodeState.Down);
        scene.Run(seconds: 90);
        Assert.Equal(11, cluster.State.Problems.Count());
        cluster.SetState(scene.Nodes[2], NodeState.Ready);
        scene.Run(seconds: 180);

        // Nothing is delivered here, so every alert that has ever fired is still stored.
        FiredAlert alert = Assert.Single(cluster.State.RowsOf(Table.Alerts).Cast<AlertRecord>()).Alert!;
        Assert.Equal((ProblemKinds.NodeDown, 2), (alert.Content.Kind, alert.PendingMessages));
    }

    [Fact]
    public void An_expected_condition_sends_nothing_and_resolves_nothing()
    {
        ProblemRecord expected = Node with { ExpectedUntil = _scene.Now + 10 * Hour };
        foreach (ProblemRecord problem in (ProblemRecord[])[expected, Node, expected])
        {
            _scene.Put(problem);
            _scene.Advance(Hour);
        }

        Assert.Equal(["firing w1"], _scene.Messages);
        Assert.True(_scene.Arrived[0].At > ControlScene.Start + Hour);
    }

    [Fact]
    public void A_receiver_for_a_stack_hears_of_its_problems_and_their_causes_only()
    {
        _scene.Add(Spec() with { Stacks = ["shop"] });
        _scene.Put(Node, NodeDown("w2"), Missing("shop_web", Node), Missing("blog_web", Node), Missing("blog_db"));
        _scene.Advance(Hour);
        _scene.End(Missing("shop_web"));
        _scene.Advance(Hour);

        Assert.Equal(["firing w1"], _scene.Messages);
        Assert.Equal("shop_web has a problem", Assert.Single(_scene.Arrived[0].Alert.Content.Related));
    }

    [Fact]
    public void A_receiver_for_critical_problems_hears_of_a_warning_when_it_escalates()
    {
        _scene.Add(Spec() with { IsCriticalOnly = true });
        _scene.Put(Node);
        _scene.Advance(Hour);
        Assert.Empty(_scene.Messages);
        _scene.Put(Node with { Severity = ProblemSeverity.Critical });
        _scene.Advance(Hour);
        Assert.Equal(["firing w1"], _scene.Messages);
    }

    [Fact]
    public void A_problem_that_outlasts_its_silence_is_sent_then()
    {
        _scene.Silence(new() { Subject = "w1" }, Hour);
        _scene.Silence(new() { Stack = "shop", Kind = ProblemKinds.MissingReplicas }, Hour);
        _scene.Put(Node, Missing("web", Node), Missing("shop_web"), Missing("blog_web"));
        _scene.AdvanceSeconds(1800);
        _scene.End(Missing("shop_web"));
        _scene.AdvanceSeconds(1799);
        Assert.Equal(["firing blog_web"], _scene.Messages);
        _scene.AdvanceSeconds(1);
        Assert.Equal(["firing blog_web", "firing w1"], _scene.Messages);
        Assert.Empty(_scene.State.Silences);
    }

    [Fact]
    public void A_silence_can_name_every_kind_that_is_stored()
    {
        IEnumerable<string> declared = typeof(ProblemKinds)
            .GetFields()
            .Select(static kind => (string)kind.GetValue(null)!);
        Assert.Equal([ProblemKinds.QuorumLost], declared.Except(SilenceCommands.Kinds));
    }

    [Fact]
    public void A_silence_does_not_hold_back_the_resolution_of_an_alert_that_was_sent()
    {
        _scene.Put(Node);
        _scene.Advance(Hour);
        _scene.Silence(new(), 5 * Hour);
        _scene.End(Node);
        _scene.Advance(Hour);
        Assert.Equal(["firing w1", "resolved w1"], _scene.Messages);
    }

    [Fact]
    public void A_storm_is_bounded_leaves_room_for_critical_problems_and_loses_none_that_lasts()
    {
        _scene.Put([.. Enumerable.Range(0, 70).Select(static i => Missing($"web{i}"))]);
        _scene.AdvanceSeconds(120);
        Assert.Equal(AlertPlan.MaxFiringsForWarnings + 1, _scene.Arrived.Count);
        Assert.Equal(
            50,
            Assert
                .Single(_scene.Arrived, static one => one.Alert.Content.Kind == AlertPlan.Storm)
                .Alert.Content.RelatedCount
        );

        _scene.Put(Node with { Severity = ProblemSeverity.Critical });
        _scene.AdvanceSeconds(60);
        Assert.Equal("firing w1", _scene.Messages[^1]);

        _scene.Advance(2 * Hour);
        Assert.Equal(73, _scene.Arrived.Count);
        Assert.Equal("resolved alert-storm", _scene.Messages[^1]);
    }

    [Fact]
    public void Retries_back_off_and_keep_the_order()
    {
        _scene.Respond = static _ => Failed;
        _scene.Put(Node);
        _scene.AdvanceSeconds(100);
        _scene.End(Node);
        _scene.Advance(Hour);
        IEnumerable<double> pauses = _scene.Attempts.Zip(_scene.Attempts.Skip(1), static (a, b) =>
            (b.At - a.At).TotalSeconds
        );
        Assert.Equal([2, 4, 8, 16, 32, 64, 128, 256, 300, 300], pauses.Take(10));
        Assert.Single(_scene.Attempts.DistinctBy(static one => one.Alert.MessageId));

        _scene.Respond = static _ => Delivered;
        _scene.AdvanceSeconds(300);
        Assert.Equal(["firing w1", "resolved w1"], _scene.Messages);
        Assert.Equal("ok", AlertWords.StateOf(Assert.Single(_scene.State.Receivers)));
    }

    [Fact]
    public void A_rejected_message_and_a_dead_receiver_block_nothing_else()
    {
        _scene.Add(Spec("dead"));
        _scene.Respond = static attempt =>
            attempt switch
            {
                { Receiver: "dead" } => Failed,
                { Alert.Content.SubjectName: "w1" } => Rejected,
                _ => Delivered,
            };
        _scene.Put(Node);
        _scene.Advance(Hour);
        _scene.Put(NodeDown("w2"));
        _scene.AdvanceSeconds(60);
        Assert.Equal(["firing w2"], _scene.Messages);
    }

    [Fact]
    public void A_message_on_which_the_server_always_fails_does_not_block_the_others()
    {
        _scene.Respond = static attempt => attempt.Alert.Content.SubjectName == "w1" ? Failed : Delivered;
        _scene.Put(Node, NodeDown("w2"), NodeDown("w3"));
        _scene.AdvanceSeconds(180);
        Assert.Equal(["firing w2", "firing w3"], _scene.Messages);
    }

    [Fact]
    public void Gives_up_a_day_after_the_resolution_but_never_while_the_problem_lasts()
    {
        _scene.Respond = static _ => Failed;
        _scene.Put(Node, NodeDown("w2"));
        _scene.Advance(Hour);
        _scene.End(Node);
        _scene.Advance(25 * Hour);
        _scene.Respond = static _ => Delivered;
        _scene.Advance(Hour);
        Assert.Equal(["firing w2"], _scene.Messages);
        Assert.Equal(1, Assert.Single(_scene.State.Receivers).Status.DroppedTotal);
    }

    [Fact]
    public void A_new_leader_continues_the_wait_repeats_an_unrecorded_message_and_resolves()
    {
        _scene.Respond = _ => _scene.Attempts.Count == 0 ? null : Delivered;
        _scene.Put(Node);
        _scene.AdvanceSeconds(40);
        _scene.ChangeLeader();
        _scene.AdvanceSeconds(20);
        Assert.Equal(["firing w1", "firing w1"], _scene.Messages);
        Assert.Equal(_scene.Arrived[0].Alert.MessageId, _scene.Arrived[1].Alert.MessageId);

        _scene.ChangeLeader();
        _scene.End(Node);
        _scene.Advance(Hour);
        Assert.Equal(["firing w1", "firing w1", "resolved w1"], _scene.Messages);
    }

    [Fact]
    public void A_replaced_receiver_gets_its_pending_messages_at_once()
    {
        _scene.Respond = static _ => Failed;
        _scene.Put(Node);
        _scene.Advance(Hour);
        _scene.Respond = static _ => Delivered;
        _scene.Add(Spec() with { Url = "https://alerts.example.org/right" });
        _scene.AdvanceSeconds(0);
        Assert.Equal(["firing w1"], _scene.Messages);
    }

    [Fact]
    public void A_restored_cluster_sends_nothing_until_it_is_resumed()
    {
        _scene.Put(Node);
        _scene.Advance(Hour);
        _scene.Change(ReceiverCommands.PauseAfterRestore);
        _scene.End(Node);
        _scene.Put(NodeDown("w2"));
        _scene.Advance(Hour);
        Assert.Equal(["firing w1"], _scene.Messages);

        _scene.Do(static transaction => ReceiverCommands.Resume(transaction, "ops"));
        _scene.Advance(Hour);
        Assert.Equal(["firing w1", "firing w2"], _scene.Messages);
    }

    [Fact]
    public void Nothing_is_stored_below_feature_level_3()
    {
        ControlScene cluster = new(featureLevel: Cluster.Model.FeatureLevels.Second);
        string added = cluster
            .Refuses(transaction => ReceiverCommands.Add(transaction, Spec(), false, cluster.Ids))
            .Message;
        string silenced = cluster
            .Refuses(transaction => SilenceCommands.Add(transaction, new(), Hour, "alice", cluster.Ids))
            .Message;
        Assert.All([added, silenced], static error =>
            Assert.Contains("until all managers run this version", error, StringComparison.Ordinal)
        );
    }

    private void Flap(int times, int presentSeconds, int absentSeconds)
    {
        for (int i = 0; i < times; i++)
        {
            _scene.Put(Node);
            _scene.AdvanceSeconds(presentSeconds);
            _scene.End(Node);
            _scene.AdvanceSeconds(absentSeconds);
        }
    }
}
