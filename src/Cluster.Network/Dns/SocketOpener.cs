using System.Net.Sockets;

namespace Cluster.Network.Dns;

/// <summary>
/// Opens sockets in a task's network namespace. Entering it takes a new thread, which costs more than a query, so one
/// thread opens all sockets that are requested while it runs. Safe for any thread.
/// </summary>
/// <param name="enter">Runs a function on a thread in that namespace.</param>
internal sealed class SocketOpener(Func<Func<bool>, Task> enter)
{
    private readonly Lock _lock = new();
    private readonly Queue<(Func<Socket> Open, TaskCompletionSource<Socket> Opened)> _waiting = new();
    private bool _isEntered;

    public async Task<Socket> OpenAsync(Func<Socket> open)
    {
        TaskCompletionSource<Socket> opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isFirst;
        lock (_lock)
        {
            _waiting.Enqueue((open, opened));
            (isFirst, _isEntered) = (!_isEntered, true);
        }

        if (isFirst) _ = EnterAsync(); // hands every failure to the requests
        return await opened.Task;
    }

    private async Task EnterAsync()
    {
        try
        {
            await enter(OpenAll);
        }
        catch (Exception e) // the namespace is gone, say
        {
            while (Next() is var (_, opened)) opened.SetException(e);
        }
    }

    private bool OpenAll()
    {
        while (Next() is var (open, opened))
        {
            try
            {
                opened.SetResult(open());
            }
            catch (SocketException e)
            {
                opened.SetException(e);
            }
        }

        return true;
    }

    private (Func<Socket> Open, TaskCompletionSource<Socket> Opened)? Next()
    {
        lock (_lock)
        {
            _isEntered = _waiting.Count > 0;
            return _isEntered ? _waiting.Dequeue() : null;
        }
    }
}
