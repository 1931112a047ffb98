namespace Cluster.Containers.Containerd;

/// <summary>
/// Delays a cancellation so that a running call can finish, even on a busy machine. Cancelling in the middle of
/// creating or starting a task would leave containerd doing work that no caller waits for. The delay is bounded, so
/// that the daemon can still stop.
/// </summary>
internal sealed class GraceCancellation : IDisposable
{
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    // Not disposed: the timer may fire at the same time, and a source without a wait handle holds nothing.
    private readonly CancellationTokenSource _source = new();
    private readonly ITimer _timer;
    private readonly CancellationTokenRegistration _registration;

    public GraceCancellation(TimeProvider timeProvider, CancellationToken ct)
    {
        _timer = timeProvider.CreateTimer(
            static source => ((CancellationTokenSource)source!).Cancel(), _source, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _registration = ct.Register(static timer => ((ITimer)timer!).Change(Grace, Timeout.InfiniteTimeSpan), _timer);
    }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        _registration.Dispose();
        _timer.Dispose();
    }
}
