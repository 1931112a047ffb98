using System.Net.Sockets;

namespace Cluster.Network.Dns;

/// <summary>
/// Opens sockets in a task's network namespace. Entering it takes a new thread, which costs more than a query, so one
/// thread opens all sockets that are waiting when it begins. Safe for any thread.
/// </summary>
/// <param name="enter">Runs a function on a thread in that namespace.</param>
internal sealed class SocketOpener(Func<Func<bool>, Task> enter)
{
    private readonly Lock _lock = new();
    private List<Request> _waiting = [];
    private bool _isServing;

    public Task<Socket> OpenAsync(Func<Socket> open)
    {
        Request request = new(open);
        bool isFirst;
        lock (_lock)
        {
            _waiting.Add(request);
            isFirst = !_isServing;
            _isServing = true;
        }

        if (isFirst) _ = ServeAsync(); // hands every failure to the requests
        return request.Opened;
    }

    private async Task ServeAsync()
    {
        bool hasMore = true;
        while (hasMore)
        {
            List<Request> requests = await VisitAsync();
            lock (_lock)
            {
                hasMore = _waiting.Count > 0;
                _isServing = hasMore;
            }

            // Completing a task uses the thread pool, which the thread in the namespace must not do.
            foreach (Request request in requests) request.Complete();
        }
    }

    /// <summary>Returns the requests that have a socket or a failure now.</summary>
    private async Task<List<Request>> VisitAsync()
    {
        List<Request>? requests = null;
        try
        {
            await enter(() =>
            {
                requests = TakeWaiting();
                foreach (Request request in requests) request.Open();
                return true;
            });
            return requests!;
        }
        catch (Exception e) // the namespace is gone, say
        {
            requests ??= TakeWaiting();
            foreach (Request request in requests) request.Fail(e);
            return requests;
        }
    }

    private List<Request> TakeWaiting()
    {
        lock (_lock)
        {
            List<Request> taken = _waiting;
            _waiting = [];
            return taken;
        }
    }

    private sealed class Request(Func<Socket> open)
    {
        private readonly TaskCompletionSource<Socket> _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private Socket? _socket;
        private Exception? _failure;

        public Task<Socket> Opened => _opened.Task;

        public void Open()
        {
            try
            {
                _socket = open();
            }
            catch (SocketException e)
            {
                Fail(e);
            }
        }

        public void Fail(Exception failure) => _failure ??= failure;

        public void Complete()
        {
            if (_socket is not null) _opened.SetResult(_socket);
            else _opened.SetException(_failure!);
        }
    }
}
