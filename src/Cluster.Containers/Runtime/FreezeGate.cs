namespace Cluster.Containers.Runtime;

/// <summary>
/// Keeps the pauses for snapshots apart from the starts of containers, health checks and execs, which runc refuses in a
/// frozen container. Thread-safe.
/// </summary>
internal sealed class FreezeGate
{
    private readonly List<string> _starting = [];
    private (string[] Containers, TaskCompletionSource Over) _pause = ([], new());

    /// <summary>Starts a process once the container is thawed. No pause begins meanwhile.</summary>
    public async Task<T> StartAsync<T>(string container, Func<Task<T>> startAsync, CancellationToken ct)
    {
        while (Enter(container) is { } pause)
        {
            await pause.WaitAsync(ct);
        }

        try
        {
            return await startAsync();
        }
        finally
        {
            lock (_starting)
            {
                _starting.Remove(container);
                Monitor.PulseAll(_starting);
            }
        }
    }

    /// <summary>
    /// Holds back new starts until <see cref="Open"/>, and waits a little for those that are under way.
    /// </summary>
    public void Close(string[] containers)
    {
        lock (_starting)
        {
            _pause = (containers, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            for (int i = 0; i < 20 && _starting.Intersect(containers).Any(); i++)
            {
                Monitor.Wait(_starting, 100);
            }
        }
    }

    public void Open()
    {
        lock (_starting)
        {
            _pause.Over.TrySetResult();
            _pause.Containers = [];
        }
    }

    private Task? Enter(string container)
    {
        lock (_starting)
        {
            if (_pause.Containers.Contains(container))
            {
                return _pause.Over.Task;
            }

            _starting.Add(container);
            return null;
        }
    }
}
