using Cluster.Api.V1;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Manager.Dispatcher;
using Cluster.Model.Objects;
using Cluster.Testing.Agent;
using Cluster.Testing.Store;
using Xunit;
using AssignmentItem = Cluster.Control.Dispatcher.Assignments.AssignmentItem;

namespace Cluster.UnitTests.Manager;

public sealed class AssignmentMessagesTests
{
    private readonly AssignmentMessages _messages = new();

    [Fact]
    public void An_empty_difference_is_one_message()
    {
        Assignments only = Assert.Single(Write(new AssignmentDelta(new(1, 7), false, [], [], 0)));
        Assert.Equal((7UL, false, false, true), (only.Version, only.Complete, only.More, only.Digest.IsEmpty));
    }

    [Fact]
    public void Large_differences_go_in_parts_that_an_agent_can_take()
    {
        AssignmentItem[] tasks = [.. SentAssignments.ItemsOf([.. Enumerable.Range(1, 2_500).Select(AssignmentBuilder.Task)])];
        AssignmentItem[] files =
            [.. Enumerable.Range(1, 9).Select(i => AssignmentItem.Of(StoreRows.File((ulong)i) with { Content = [.. new byte[500 * 1024]] }))];
        AssignmentKey[] removed = [.. Enumerable.Range(5_000, 2_500).Select(i => AssignmentKey.Of(AssignmentBuilder.Id(i)))];
        Assignments[] parts = [.. Write(new AssignmentDelta(new(1, 7), true, [.. tasks, .. files], removed, 5))];
        Assert.All(parts, part => Assert.InRange(part.CalculateSize(), 1, 2 << 20));
        Assert.All(parts[..^1], part => Assert.True(part.More && part.Digest.IsEmpty));
        Assert.Equal((false, 16), (parts[^1].More, parts[^1].Digest.Length));
        Assert.Equal([true], parts.Select(part => part.Complete).Where(complete => complete));
        Assert.True(parts[0].Complete);
        Assert.Equal(
            (tasks.Length + files.Length, removed.Length, 2_500),
            (parts.Sum(part => part.Put.Count), parts.Sum(part => part.Removed.Count), parts.Sum(part => part.Observed.Count)));
    }

    [Fact]
    public void What_many_nodes_hold_is_written_once()
    {
        AssignmentDelta delta = new(new(1, 7), false, [AssignmentItem.Of(StoreRows.Template(1))], [], 1);
        Assert.Same(Write(delta).Single().Put[0], Write(delta).Single().Put[0]);
    }

    private IEnumerable<Assignments> Write(AssignmentDelta delta) => _messages.Of(delta).Select(message => message.Assignments);
}
