namespace Cluster.Proxy.Routing;

/// <summary>
/// Holds the requests for a service that has scaled to zero, until a task accepts connections: a program does not
/// listen yet when its container has just started. Waiting takes no thread. Thread-safe.
/// </summary>
internal sealed class WaitingRoom(TaskPool pool, TimeProvider time)
{
    public const int MaxRequests = 1000;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan ProbePause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();

    /// <summary>The probe of each port of the tasks for which requests wait.</summary>
    private readonly Dictionary<int, Task> _probes = [];
    private volatile Action? _announce;
    private volatile bool _isCold;
    private int _count;

    public int Count => _count;

    /// <summary>Must be called before the pool gets the tasks.</summary>
    /// <param name="announce">Tells clusterd that a request waits, without blocking. Null for a service that does not
    /// scale to zero, whose requests never wait.</param>
    public void Update(Action? announce, bool hasTasks)
    {
        _isCold = announce is not null && (_isCold || !hasTasks);
        _announce = announce;
    }

    /// <summary>Returns false if the room is full, no task has come in time, or the client has gone.</summary>
    public ValueTask<bool> PassAsync(int port, CancellationToken ct) => _isCold ? new(WaitAsync(port, ct)) : new(true);

    private async Task<bool> WaitAsync(int port, CancellationToken ct)
    {
        Task? probe;
        bool isFirst;
        lock (_lock)
        {
            if (_count >= MaxRequests) return false;
            isFirst = ++_count == 1;
            if (!_probes.TryGetValue(port, out probe))
                _probes[port] = probe = Task.Run(() => ProbeAsync(port), CancellationToken.None);
        }

        if (isFirst) _announce?.Invoke();
        await probe.WaitAsync(Timeout, time, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock) _count--;
        return probe.IsCompleted;
    }

    /// <summary>Ends when a task accepts a connection, or when no request needs to wait any more.</summary>
    private async Task ProbeAsync(int port)
    {
        while (true)
        {
            bool isOpen = await AcceptsAsync(port);
            lock (_lock)
            {
                if (isOpen && !pool.IsEmpty) _isCold = false;
                if (isOpen || _count == 0 || _announce is null)
                {
                    _probes.Remove(port);
                    return;
                }
            }

            await Task.Delay(ProbePause, time, CancellationToken.None);
        }
    }

    private async Task<bool> AcceptsAsync(int port)
    {
        if (pool.Acquire(port, cookie: null) is not { } task) return false;
        try
        {
            return await task.AcceptsAsync(port);
        }
        finally
        {
            task.Release();
        }
    }
}
