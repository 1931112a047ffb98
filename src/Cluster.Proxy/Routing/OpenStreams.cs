using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Cluster.Proxy.Routing;

/// <summary>Ends the open streams that a change of the routes refuses. Thread-safe.</summary>
internal sealed class OpenStreams
{
    private readonly ConcurrentDictionary<Entry, bool> _open = new();
    private volatile RouteMap _map = RouteMap.Empty;

    /// <summary>Watches the stream until the result is disposed, which must happen before its context is reused.</summary>
    /// <param name="routedBy">The map that has its route. It may have been replaced since.</param>
    public IDisposable Watch(OpenStream stream, RouteMap routedBy)
    {
        Entry entry = new(this, stream, stream.Candidates(routedBy));
        _open[entry] = true;
        if (_map != routedBy)
        {
            entry.Check(_map);
        }

        return entry;
    }

    /// <summary>Call it when the routes or their addresses have changed, before any request gets the map.</summary>
    public void EndRefused(RouteMap map)
    {
        _map = map;
        foreach (Entry entry in _open.Keys)
        {
            entry.Check(map);
        }
    }

    private sealed class Entry(OpenStreams owner, OpenStream stream, LiveRoute[] candidates) : IDisposable
    {
        private readonly Lock _lock = new();
        private bool _hasEnded;

        public void Check(RouteMap map)
        {
            lock (_lock)
            {
                if (!_hasEnded && IsRefused(map))
                {
                    stream.Abort();
                }
            }
        }

        public void Dispose()
        {
            lock (_lock)
            {
                _hasEnded = true;
            }

            owner._open.TryRemove(this, out _);
        }

        private bool IsRefused(RouteMap map)
        {
            try
            {
                return stream.IsRefused(map, candidates);
            }
            catch (RegexMatchTimeoutException)
            {
                return true; // as a new request would be
            }
        }
    }
}
