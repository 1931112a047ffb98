using System.Diagnostics;
using Cluster.Agent.Hosting;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class HangDetectorTests
{
    [Theory]
    [InlineData("ST", false, 1, 4)]
    [InlineData("SS", false, 1, 20)]
    [InlineData("SR", false, 1, 240)]
    [InlineData("SD", false, 1, 240)]
    [InlineData("SS", true, 1, 240)]
    [InlineData("SS", false, 100, 240)]
    public async Task Gives_up_early_only_on_a_process_that_does_nothing(
        string states,
        bool usesCpu,
        int lateness,
        int expectedTicks
    )
    {
        int ticks = 0;
        HangDetector detector = new(new HurriedTime(lateness))
        {
            ReadActivity = _ =>
            {
                ticks++;
                int cpu = usesCpu ? ticks : 0;
                return ProcessActivity.Parse(
                    states.Select(state => $"7 (a) R b) {state} 1 7 7 0 -1 0 9 0 0 0 {cpu} 0 0")
                );
            },
        };
        await Assert.ThrowsAsync<TimeoutException>(() => detector.WatchAsync(7, NeverAsync, CancellationToken.None));
        Assert.Equal(expectedTicks, ticks);
    }

    [Fact]
    public async Task Returns_the_answer_of_a_process_that_is_stopped_only_for_moments()
    {
        int ticks = 0;
        TaskCompletionSource<int> answer = new();
        HangDetector detector = new(new HurriedTime(1))
        {
            ReadActivity = _ =>
            {
                if (++ticks == 100)
                {
                    answer.SetResult(42);
                }

                return new ProcessActivity(IsStopped: ticks % 4 > 0, IsAsleep: false, CpuTicks: 0);
            },
        };
        Assert.Equal(42, await detector.WatchAsync(7, answer.Task.WaitAsync, CancellationToken.None));
    }

    [Fact]
    public async Task Recognizes_a_real_stopped_process()
    {
        using Process process = Process.Start("/bin/sh", ["-c", "kill -STOP $$"]);
        try
        {
            TimeoutException hang = await Assert.ThrowsAsync<TimeoutException>(() =>
                new HangDetector(TimeProvider.System).WatchAsync(process.Id, NeverAsync, CancellationToken.None)
            );
            Assert.Equal("it is stopped by a signal", hang.Message);
        }
        finally
        {
            process.Kill();
        }
    }

    private static Task<int> NeverAsync(CancellationToken ct) => new TaskCompletionSource<int>().Task.WaitAsync(ct);

    /// <summary>Each timer fires at once, and moves the clock by a multiple of its time.</summary>
    private sealed class HurriedTime(int lateness) : TimeProvider
    {
        private long _stamp;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _stamp;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _stamp += lateness * dueTime.Ticks;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
