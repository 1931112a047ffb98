using Cluster.Proxy.Outliers;

namespace Cluster.Proxy.Routing;

/// <summary>
/// The tasks of one service that take requests. It outlives changes of routes, and so do the counters and connections.
/// One thread updates it, and any thread may choose a task.
/// </summary>
internal sealed class TaskPool(string service, TimeProvider time)
{
    private volatile Backend[] _tasks = [];
    private uint _turn;

    /// <summary>Null unless the service has both canaries and other tasks.</summary>
    private volatile CanarySplit? _split;

    private Dictionary<ExternalServers, TaskPool> _external = [];

    public Counters Counters { get; private init; } = new();

    private ExternalServers? Servers { get; init; }

    public string Service => service;

    public string ServiceId { get; set; } = "";

    public bool IsDashboard => service == Model.Login.DashboardRoute.ServiceName;

    /// <summary>The thread that updates the pool reads it first.</summary>
    public WaitingRoom Waiting => field ??= new(this, time);

    public OutlierDetector Outliers => field ?? Interlocked.CompareExchange(ref field, new(this, time), null) ?? field;

    /// <summary>Whether the service's responses decide about an update now.</summary>
    public bool IsJudged { get; set; }

    public IReadOnlyList<Backend> Tasks => _tasks;

    /// <summary>Without external servers.</summary>
    public IEnumerable<string> EjectedTaskIds =>
        _tasks.Where(static task => task is { History.IsEjected: true, External: null }).Select(static task => task.Id);

    public bool IsEmpty => _tasks.Length == 0;

    public int Count => _tasks.Length;

    /// <summary>Grows when a task leaves, whose cached responses may be those of a replaced version.</summary>
    public int Generation { get; private set; }

    public AnsweredTargets Answered { get; } = new();

    public ResponseTimes Times { get; } = new();

    public IEnumerable<V1.ProxyCounters> ReadCounters() =>
        _tasks.Select(task => task.Counters.Read(service, task.Id, inProgress: task.Load - 1, probeStatus: task.Probe.Status,
                isEjected: task.History.IsEjected))
            .Prepend(Counters.Read(service, "", waiting: Waiting.Count));

    /// <summary>Whether an update must see the task's failures. Only a split tells the new tasks from the old ones.</summary>
    public bool IsOnTrial(Backend task) => _split?.IsCanary(task) ?? IsJudged;

    /// <summary>Sends test requests along the route to those of the tasks that are in this pool.</summary>
    public void Probe(IReadOnlySet<string> tasks, LiveRoute route)
    {
        foreach (Backend task in _tasks.Where(task => tasks.Contains(task.Id))) task.Probe.Refresh(route);
    }

    /// <param name="addresses">The address of each task, by its id.</param>
    /// <param name="canaries">The ids of the tasks that together get a fixed share of the requests.</param>
    /// <param name="canaryShare">That share in percent.</param>
    public void Update(
        IReadOnlyDictionary<string, string> addresses, IEnumerable<string>? canaries = null, int canaryShare = 0)
    {
        Backend[] before = _tasks;
        Dictionary<(string, string),
            Backend> known = before.ToDictionary(static task => (task.Id, task.Host));
        Backend[] after = [.. addresses.OrderBy(static task => task.Key, StringComparer.Ordinal)
            .Select(task => known.GetValueOrDefault((task.Key, task.Value))
                ?? new Backend(task.Key, task.Value, time) { External = Servers })];

        // The split comes first, so that a new canary never gets an equal share.
        _split = CanarySplit.Of(after, canaries ?? [], canaryShare);
        _tasks = after;
        foreach (Backend gone in before.Except(_tasks))
        {
            Generation++;
            if (after.Length > 0) gone.Leave();
            gone.Release();
        }
    }

    /// <summary>Keeps a pool for each group of external servers in the service's routes. Their requests count as the service's.</summary>
    public void UpdateExternal(IEnumerable<RouteSpec> routes)
    {
        Dictionary<ExternalServers, TaskPool> before = _external;
        _external = [];
        foreach (ExternalServers servers in routes.Select(static route => route.Servers).OfType<ExternalServers>().Distinct())
        {
            TaskPool pool = before.GetValueOrDefault(servers) ?? new(service, time) { Counters = Counters, Servers = servers };
            pool.ServiceId = ServiceId;
            pool.Update(servers.Hosts.ToDictionary(static host => host));
            _external[servers] = pool;
        }

        foreach (TaskPool gone in before.Values.Except(_external.Values)) gone.Clear();
    }

    /// <summary>Returns the pool that takes the requests of one of the service's routes.</summary>
    public TaskPool For(RouteSpec route) => route.Servers is { } servers ? _external[servers] : this;

    public void Clear()
    {
        Update(new Dictionary<string, string>());
        UpdateExternal([]);
    }

    /// <summary>Returns a task, which the caller must release; null if there is none.</summary>
    /// <param name="cookie">The <see cref="Backend.Cookie"/> of the task that the client wants.</param>
    public Backend? Acquire(int port, string? cookie)
    {
        while (_tasks is { Length: > 0 } tasks)
        {
            // A task that was removed a moment ago refuses; the list is a newer one then.
            Backend chosen = (cookie is null ? null : Sticky(tasks, port, cookie))
                ?? _split?.Choose(port) ?? Choose(tasks, port, ref _turn);
            if (chosen.TryAcquire()) return chosen;
        }

        return null;
    }

    /// <summary>A client may lose its session by moving, so it stays through a first ejection.</summary>
    private static Backend? Sticky(Backend[] tasks, int port, string cookie) =>
        Array.Find(tasks, task => task.Cookie == cookie && !task.IsClosed(port) && !task.History.IsEjectedAgain);

    /// <summary>Tasks take turns. Of the next two that are not avoided, the less busy one is chosen.</summary>
    public static Backend Choose(Backend[] tasks, int port, ref uint turns)
    {
        uint turn = Interlocked.Increment(ref turns) % (uint)tasks.Length;
        Backend? first = null;
        for (int i = 0; i < tasks.Length; i++)
        {
            Backend task = tasks[(turn + i) % tasks.Length];
            if (task.IsAvoided(port)) continue;
            if (first is not null) return task.Load < first.Load ? task : first;
            first = task;
        }

        return first ?? tasks[turn];
    }
}

/// <summary>Counts the responses of a task or a service. Thread-safe.</summary>
internal sealed class Counters
{
    /// <summary>The upper bounds of the buckets for response times, in seconds.</summary>
    public static readonly double[] Bounds = [.. Model.Scaling.RequestCounts.Bounds];

    private readonly long[] _responses = new long[5], _buckets = new long[Bounds.Length + 1];
    private long _errors, _ticks, _connections;

    /// <param name="time">The time until the head of the response.</param>
    public void Response(int status, TimeSpan time)
    {
        int bucket = 0;
        while (bucket < Bounds.Length && time.TotalSeconds > Bounds[bucket]) bucket++;
        Interlocked.Increment(ref _buckets[bucket]);
        Interlocked.Increment(ref _responses[Math.Clamp(status / 100, 1, 5) - 1]);
        Interlocked.Add(ref _ticks, time.Ticks);
        if (status >= 500) Error();
    }

    public void Error() => Interlocked.Increment(ref _errors);

    public void Connection() => Interlocked.Increment(ref _connections);

    public V1.ProxyCounters Read(
        string service, string task, int inProgress = 0, int waiting = 0, int probeStatus = 0, bool isEjected = false) => new()
    {
        Ejected = isEjected,
        ProbeStatus = probeStatus,
        InProgress = inProgress,
        Waiting = waiting,
        Service = service,
        TaskId = task,
        Responses = { _responses },
        Errors = _errors,
        Buckets = { _buckets },
        Seconds = TimeSpan.FromTicks(_ticks).TotalSeconds,
        Connections = _connections,
    };
}
