namespace Cluster.Manager.Hosting;

/// <summary>The newest value of something that changes, and a way to wait for the next. One writer; read by anyone.</summary>
internal sealed class Observed<T>(T initial)
    where T : class
{
    private volatile T _current = initial;
    private TaskCompletionSource _next = New();

    public T Current => _current;

    /// <summary>
    /// Completes when there is a value newer than <see cref="Current"/> at the call. Ask before reading, then nothing is missed. Who need not wait in
    /// the end asks this one: it is the same for all, and keeps nothing of who does not come back to it.
    /// </summary>
    public Task Next => Volatile.Read(ref _next).Task;

    /// <summary>The same for who does wait.</summary>
    public Task NextAsync(CancellationToken ct) => Next.WaitAsync(ct);

    /// <summary>Completes when this holds of a value; one that is replaced at once may be missed.</summary>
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
