using System.Threading.Channels;

namespace Cluster.UnitTests;

/// <summary>Timers of one length expire only when the test calls their actions. All others are real.</summary>
internal sealed class HeldTime(TimeSpan length) : TimeProvider
{
    private readonly Channel<Action> _held = Channel.CreateUnbounded<Action>();

    public ChannelReader<Action> Held => _held.Reader;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime != length) return base.CreateTimer(callback, state, dueTime, period);
        _held.Writer.TryWrite(() => callback(state));
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
