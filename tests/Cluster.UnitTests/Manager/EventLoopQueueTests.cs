using Cluster.Manager.EventLoop;
using Xunit;

namespace Cluster.UnitTests.Manager;

public sealed class EventLoopQueueTests
{
    [Fact]
    public async Task Heartbeat_does_not_wait_for_all_entries_of_a_follower_that_is_behind()
    {
        EventLoopQueue queue = new(new ManualTime());
        List<string> done = [];
        foreach (string entries in (string[])["a", "b", "c", "d", "e"])
            queue.AddFromRaft(() => done.Add(entries), EventLoopQueue.BytesInIteration / 2);
        await queue.AddAsync(() => done.Add("heartbeat"), CancellationToken.None);
        for (int iteration = 0; iteration < 3; iteration++)
        {
            Assert.True(queue.Wait(TimeSpan.Zero, CancellationToken.None));
            foreach (Action work in queue.Take(() => done.Add("respond"))) work();
            done.Add("|");
        }

        Assert.Equal("a b respond heartbeat | c d | e |", string.Join(' ', done));
        Assert.Empty(queue.Take(() => done.Add("respond")));
    }

    [Fact]
    public async Task Read_passes_slow_work_and_waits_for_only_a_part_of_it()
    {
        ManualTime time = new();
        EventLoopQueue queue = new(time);
        List<string> done = [];
        foreach (string reports in (string[])["a", "b", "c"])
        {
            queue.TryAdd(() =>
            {
                done.Add(reports);
                time.Advance(EventLoopQueue.TimeInIteration / 2);
            });
        }

        await queue.AddOfUserAsync(() => done.Add("read"), CancellationToken.None);
        for (; queue.Wait(TimeSpan.Zero, CancellationToken.None); done.Add("|"))
            foreach (Action work in queue.Take(() => done.Add("respond"))) work();
        Assert.Equal("read respond a b | respond c |", string.Join(' ', done));
    }
}
