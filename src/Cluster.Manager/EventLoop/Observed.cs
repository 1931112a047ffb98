namespace Cluster.Manager.EventLoop;

/// <summary>
/// Holds the newest value of something that changes, and lets readers wait for the next one. It has one writer and any
/// number of readers.
/// </summary>
internal sealed class Observed<T>(T initial)
    where T : class
{
    private volatile T _current = initial;
    private TaskCompletionSource _next = New();

    public T Current => _current;

    /// <summary>
    /// Completes when there is a value newer than <see cref="Current"/> was at the call. Get it before reading, so that
    /// no change is missed. Use it if you may not wait after all: the task is shared, and retains nothing for callers
    /// that abandon it.
    /// </summary>
    public Task Next => Volatile.Read(ref _next).Task;

    /// <summary>A cancellable form of <see cref="Next"/>, for callers that do wait.</summary>
    public Task NextAsync(CancellationToken ct) => Next.WaitAsync(ct);

    /// <summary>
    /// Completes when the predicate holds for a value. A value that is replaced at once may be missed.
    /// </summary>
    public async Task WhenAsync(Func<T, bool> holds, CancellationToken ct)
    {
        while (true)
        {
            Task next = NextAsync(ct);
            if (holds(_current)) return;
            await next;
        }
    }

    public void Publish(T value)
    {
        if (ReferenceEquals(_current, value)) return;
        _current = value;
        Interlocked.Exchange(ref _next, New()).TrySetResult();
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
