using Cluster.Api.V1;
using Cluster.Manager.Dispatcher;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager.Dispatcher;

public sealed class SessionInboxTests
{
    private readonly SessionInbox _inbox = new();

    [Fact]
    public async Task Statuses_become_one_but_overtake_no_other_message()
    {
        foreach (AgentMessage message in (AgentMessage[])[Statuses(1, "a"), Statuses(2, "b"), new() { News = new() }, Statuses(3, "c")])
            await _inbox.AddAsync(message, default);
        _inbox.Complete();

        List<string> taken = [];
        while (await _inbox.TakeAsync(default) is { } message)
            taken.Add(message.Statuses is { } some ? $"{some.Sequence}:{string.Concat(some.Updates.Select(one => one.TaskId))}" : "news");
        Assert.Equal(["2:ab", "news", "3:c"], taken);
    }

    /// <summary>One bad worker would else fill the manager's memory.</summary>
    [Theory]
    [InlineData(1, 64)]
    [InlineData(1 << 20, 3)]
    public void It_has_room_for_a_few_megabytes(int bytes, int messages) => Assert.Equal(
        messages, Enumerable.Range(0, 100).TakeWhile(_ => _inbox.AddAsync(Statuses(1, new string('x', bytes)), default).IsCompleted).Count());

    private static AgentMessage Statuses(ulong sequence, string task) =>
        new() { Statuses = new() { Sequence = sequence, Updates = { new TaskStatusUpdate { TaskId = task } } } };
}
