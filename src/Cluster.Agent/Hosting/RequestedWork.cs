namespace Cluster.Agent.Hosting;

/// <summary>
/// Tracks the work that a manager requests within a session, by id. Work runs until it completes, the manager cancels
/// it, or the session ends. Not thread-safe.
/// </summary>
internal sealed class RequestedWork(CancellationToken ending)
{
    private readonly Dictionary<string, (CancellationTokenSource Closing, Task Task)> _running = new(StringComparer.Ordinal);

    /// <summary>Starts the work, unless the id is already active.</summary>
    /// <param name="id">The id that the manager gave it.</param>
    /// <param name="work">Receives the number of other active requests, and must handle all its failures.</param>
    public void Start(string id, Func<int, CancellationToken, Task> work)
    {
        DropEnded();
        if (_running.ContainsKey(id)) return;
        CancellationTokenSource closing = CancellationTokenSource.CreateLinkedTokenSource(ending);
        int others = _running.Count;
        _running.Add(id, (closing, Task.Run(() => work(others, closing.Token), CancellationToken.None)));
    }

    public void Stop(string id)
    {
        if (_running.TryGetValue(id, out (CancellationTokenSource Closing, Task Task) work)) work.Closing.Cancel();
    }

    /// <summary>Waits until all work has ended. Call it after the session's token was cancelled.</summary>
    public async Task DrainAsync()
    {
        await Task.WhenAll(_running.Values.Select(work => work.Task));
        DropEnded();
    }

    private void DropEnded()
    {
        foreach ((string id, (CancellationTokenSource closing, Task task)) in _running.ToArray())
        {
            if (!task.IsCompleted) continue;
            closing.Dispose();
            _running.Remove(id);
        }
    }
}
