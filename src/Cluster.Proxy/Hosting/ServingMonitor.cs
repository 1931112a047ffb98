using Cluster.Proxy.Edge;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Hosting;

/// <summary>
/// Tests avoided tasks again every second, and keeps the node's impairment up to date. It needs neither clusterd nor
/// visitors, because a load balancer sends none to a node that has failed its check. Thread-safe.
/// </summary>
internal sealed class ServingMonitor(TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>clusterd sends a request every second.</summary>
    private static readonly TimeSpan DaemonTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<(Backend Task, int Port), Task> _connections = [];
    private RouteMap _map = RouteMap.Empty;
    private V1.ProxyPaths _paths = new();
    private HashSet<string> _judged = [];
    private int _healthPort;
    private long _heardAt;
    private ITimer? _timer;

    public PeerComparison Peers { get; } = new(time);

    private bool HasDaemon => time.GetElapsedTime(_heardAt) < DaemonTimeout;

    /// <summary>Takes each request of clusterd, with the routes that result from it.</summary>
    public void Update(V1.ProxyRequest request, RouteMap map, int healthPort)
    {
        lock (_lock)
        {
            bool hasNews = request.Paths is not null || !_judged.SetEquals(request.JudgedServices);
            _map = map;
            _healthPort = healthPort;
            _paths = request.Paths ?? _paths;
            _judged = [.. request.JudgedServices];
            _heardAt = time.GetTimestamp();
            _timer ??= time.CreateTimer(_ => Review(), null, Period, Period);
            if (hasNews)
            {
                Review();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_timer is not null)
        {
            await _timer.DisposeAsync();
        }

        await Task.WhenAll(_connections.Values);
        await Peers.DisposeAsync();
    }

    private void Review()
    {
        lock (_lock)
        {
            bool hasDaemon = HasDaemon;
            foreach (TaskPool pool in _map.Routes.Select(static route => route.Tasks).Distinct())
            {
                pool.IsJudged = hasDaemon && _judged.Contains(pool.Service);
                pool.Outliers.Review();
            }

            NodeImpairment own = new(_paths, hasDaemon, []);
            RetryClosedPorts(own.MayBeStale);
            Peers.Update(
                own with
                {
                    FailingTasks = own.MayBeStale ? NodeImpairment.FindFailingTasks(_map) : [],
                },
                _healthPort
            );
        }
    }

    /// <summary>Spares visitors the attempts. A task on trial is left to them, so that its failures are counted.</summary>
    private void RetryClosedPorts(bool mayBeStale)
    {
        foreach (var ended in _connections.Where(static connection => connection.Value.IsCompleted).ToList())
        {
            _connections.Remove(ended.Key);
        }

        IEnumerable<(Backend Task, int Port)> closed =
            from route in _map.Routes
            where route.Spec.Servers is null
            from task in route.Tasks.Tasks
            where task.IsClosed(route.Spec.Port)
            where mayBeStale || IsSpared(route.Tasks, task)
            select (task, route.Spec.Port);
        foreach ((Backend task, int port) in closed.Except(_connections.Keys).ToList())
        {
            _connections[(task, port)] = task.AcceptsAsync(port);
        }

        static bool IsSpared(TaskPool pool, Backend task) => pool.Count > 1 && !pool.IsOnTrial(task);
    }
}
