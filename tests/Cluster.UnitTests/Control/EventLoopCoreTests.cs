using Cluster.Control;
using Cluster.Control.EventLoop;
using Cluster.Model;
using Cluster.Model.Time;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Store;
using Cluster.Store.Sequencing;
using Cluster.Testing.Control;
using Cluster.Testing.Store;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What a turn hands to consensus, and who hears of it when that does not take it.</summary>
public sealed class EventLoopCoreTests : IEventLoopHost
{
    private readonly List<Action> _dropped = [];
    private readonly EventLoopCore _core;

    public EventLoopCoreTests()
    {
        _core = new EventLoopCore(StoreSnapshot.Empty, 0, new SequencerOptions(), new ControlLoopOptions(), new CountingIds(), new Random(1), this);
        Turn(() => _core.Take(Leading(), null));
    }

    [Fact]
    public void Whoever_waits_for_a_lost_change_hears_of_it_also_when_it_rested_on_one_that_was_lost_in_the_same_turn()
    {
        List<string> answers = [];
        Turn(() => Change("first", answers));

        // The second rests on the first, which is lost before the second was handed over; the third does not.
        Turn(() => Change("second", answers), _dropped[0], () => Change("third", answers));
        Assert.Equal(["first: Unknown", "second: Unknown"], answers);

        Turn(_dropped[1]);
        Assert.Equal("third: Unknown", answers[^1]);
        Assert.Equal(0, _core.Sequencer.UnacknowledgedEntries);
    }

    [Fact]
    public void Goes_on_at_the_wall_clock_when_the_machine_has_slept_and_misses_nobody_for_it()
    {
        int begun = 0;
        _core.LeadershipChanged += leads => begun += leads ? 1 : -1;
        DateTimeOffset woken = DateTimeOffset.UnixEpoch.AddHours(10);
        for (int second = 0; second <= 40; second++) _core.Run([], TimeSpan.FromSeconds(2 + second), woken.AddSeconds(second));
        Assert.Equal((ClusterTime.FromUtc(woken.AddSeconds(40)), 2), (_core.Now, begun));
    }

    [Fact]
    public void Comes_nearer_to_the_wall_clock_from_turn_to_turn()
    {
        DateTimeOffset begin = DateTimeOffset.UnixEpoch.AddSeconds(-3600);
        for (int second = 1; second <= 100; second++)
        {
            _core.Run([], TimeSpan.FromSeconds(1 + second), begin.AddSeconds(second));
            _ = _core.Now;
        }

        Assert.Equal(ClusterTime.FromUtc(DateTimeOffset.UnixEpoch.AddSeconds(90)), _core.Now);
    }

    void IEventLoopHost.Propose(ulong term, IReadOnlyList<ReadOnlyMemory<byte>> entries, Action dropped) => _dropped.Add(dropped);

    void IEventLoopHost.ReadIndex(ulong token)
    {
    }

    void IEventLoopHost.Publish(StoreSnapshot committed)
    {
    }

    void IEventLoopHost.Publish(Leadership leadership)
    {
    }

    void IEventLoopHost.Explain(Report report)
    {
    }

    void IEventLoopHost.Fail(string actor, SubmitOutcome outcome) => Assert.Fail($"{actor}: {outcome}");

    private void Turn(params Action[] work) => _core.Run(work, TimeSpan.FromSeconds(1), DateTimeOffset.UnixEpoch);

    private void Change(string name, List<string> answers) => _core.Submit<int>(
        "test",
        default,
        null,
        transaction =>
        {
            transaction.Put(StoreRows.Service((ulong)name.Length));
            return 1;
        },
        (outcome, _) => answers.Add($"{name}: {outcome.Status}"));

    private static Ready Leading() => new()
    {
        Messages = [],
        Committed = [new LogEntry(1, 2, EntryKind.Empty, default)],
        Reads = [],
        Term = 2,
        Role = RaftRole.Leader,
        Leader = new MemberId(1),
        LeaderIsEstablished = true,
    };
}
