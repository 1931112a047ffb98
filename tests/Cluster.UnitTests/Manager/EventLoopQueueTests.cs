using Cluster.Manager.EventLoop;
using Xunit;

namespace Cluster.UnitTests.Manager;

public sealed class EventLoopQueueTests
{
    [Fact]
    public async Task Heartbeat_does_not_wait_for_all_entries_of_a_follower_that_is_behind()
    {
        EventLoopQueue queue = new();
        List<string> done = [];
        foreach (string entries in (string[])["a", "b", "c", "d", "e"])
            queue.AddFromRaft(() => done.Add(entries), EventLoopQueue.BytesInIteration / 2);
        await queue.AddAsync(() => done.Add("heartbeat"), CancellationToken.None);
        for (int iteration = 0; iteration < 3; iteration++)
        {
            Assert.True(queue.WaitAsync(CancellationToken.None).AsTask().IsCompleted);
            foreach (Action work in queue.Take()) work();
            done.Add("|");
        }

        Assert.Equal("a b heartbeat | c d | e |", string.Join(' ', done));
        Assert.Empty(queue.Take());
    }
}
