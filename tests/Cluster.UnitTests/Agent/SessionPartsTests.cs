using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Cluster.Model.Objects;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Agent;

/// <summary>The pieces that a session is made of.</summary>
public sealed class SessionPartsTests
{
    private static readonly Random Seeded = new(1);

    [Fact]
    public void Ring_takes_every_manager_in_turn()
    {
        ManagerRemotes ring = new(["a", "b", "c"], Seeded);
        HashSet<string> seen = [];
        for (int i = 0; i < 3; i++)
        {
            seen.Add(ring.Current);
            ring.Failed();
        }

        Assert.Equal(3, seen.Count);
    }

    [Fact]
    public void Ring_backs_off_until_a_round_takes_eight_seconds_and_recovers()
    {
        ManagerRemotes ring = new(["a", "b"], Seeded);
        Assert.InRange(ring.Failed().TotalMilliseconds, 50, 100);
        Assert.InRange(ring.Failed().TotalMilliseconds, 50, 100);
        Assert.InRange(ring.Failed().TotalMilliseconds, 100, 200);
        for (int i = 0; i < 100; i++) ring.Failed();
        Assert.InRange(ring.Failed().TotalMilliseconds, 2000, 4000);
        Assert.InRange(ring.Ended(lasted: TimeSpan.FromSeconds(7)).TotalMilliseconds, 2000, 4000);
        Assert.InRange(ring.Ended(lasted: TimeSpan.FromSeconds(8)).TotalMilliseconds, 50, 100);
    }

    [Fact]
    public void Ring_gives_up_only_when_every_manager_refuses_in_turn()
    {
        ManagerRemotes ring = new(["a", "b"], Seeded);
        Assert.NotNull(ring.Refused());
        ring.Failed();
        Assert.NotNull(ring.Refused());
        Assert.Null(ring.Refused());
    }

    [Fact]
    public void Ring_follows_new_lists_but_never_forgets_everybody()
    {
        ManagerRemotes ring = new(["a"], Seeded);
        Assert.False(ring.Update([]));
        Assert.True(ring.Update(["x", "a", "x"]));
        Assert.Equal("a", ring.Current);
        Assert.Equal(["x", "a"], ring.Addresses);
        Assert.False(ring.Update(["x", "a"]));
    }

    [Fact]
    public void Parts_count_as_one_change()
    {
        AssignmentParts parts = new();
        Assert.Null(parts.Add(SentAssignments.Complete(1, 1, AssignmentBuilder.Task(1)), isMoreComing: true));
        ManagerMessage.Assignments whole = parts.Add(
            SentAssignments.Complete(1, 9, AssignmentBuilder.Task(2)) with { IsComplete = false, Digest = 7 }, isMoreComing: false)!;
        Assert.True(whole.IsComplete);
        Assert.Equal([AssignmentBuilder.Id(1), AssignmentBuilder.Id(2)], whole.Observed.Select(task => task.TaskId));
        Assert.Equal((4, 9UL, (UInt128)7), (whole.Put.Count, whole.Version, whole.Digest));
        Assert.Equal(2, parts.Add(SentAssignments.Complete(1, 10, AssignmentBuilder.Task(3)), isMoreComing: false)!.Put.Count);
    }

    [Fact]
    public void Parts_without_end_are_refused()
    {
        AssignmentParts parts = new();
        ManagerMessage.Assignments part = new(
            1, 1, IsComplete: false, [], [.. Enumerable.Repeat(AssignmentKey.Of(AssignmentBuilder.Id(1)), AssignmentParts.ItemLimit)], 0);
        parts.Add(part, isMoreComing: true);
        Assert.Throws<CodecException>(() => parts.Add(part with { Removed = [AssignmentKey.Of(AssignmentBuilder.Id(1))] }, isMoreComing: true));
    }
}
