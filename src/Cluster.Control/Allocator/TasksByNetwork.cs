namespace Cluster.Control.Allocator;

/// <summary>A set of tasks, sorted by network, service and id.</summary>
internal sealed class TasksByNetwork
{
    private readonly Dictionary<TaskId, (ServiceId Service, NetworkId[] Networks)> _tasks = [];
    private readonly SortedDictionary<NetworkId, SortedDictionary<ServiceId, SortedSet<TaskId>>> _networks = [];

    public IEnumerable<NetworkId> Networks => _networks.Keys;

    public bool Contains(TaskId task) => _tasks.Count > 0 && _tasks.ContainsKey(task);

    public bool IsAnyOn(NetworkId network) => _networks.ContainsKey(network);

    public NetworkId[] NetworksOf(TaskId task) => _tasks[task].Networks;

    public IEnumerable<ServiceId> ServicesOn(NetworkId network) =>
        _networks.GetValueOrDefault(network)?.Keys ?? Enumerable.Empty<ServiceId>();

    /// <summary>Returns null if there is no such task.</summary>
    public SortedSet<TaskId>? Of(NetworkId network, ServiceId service) =>
        _networks.GetValueOrDefault(network)?.GetValueOrDefault(service);

    public void Add(TaskRecord task, NetworkId[] networks)
    {
        _tasks.Add(task.Id, (task.ServiceId, networks));
        foreach (NetworkId network in networks)
        {
            _networks.TryAdd(network, []);
            _networks[network].TryAdd(task.ServiceId, []);
            _networks[network][task.ServiceId].Add(task.Id);
        }
    }

    public void Remove(TaskId task)
    {
        if (!_tasks.Remove(task, out (ServiceId Service, NetworkId[] Networks) known))
        {
            return;
        }

        foreach (NetworkId network in known.Networks)
        {
            SortedDictionary<ServiceId, SortedSet<TaskId>> services = _networks[network];
            services[known.Service].Remove(task);
            if (services[known.Service].Count == 0)
            {
                services.Remove(known.Service);
            }

            if (services.Count == 0)
            {
                _networks.Remove(network);
            }
        }
    }

    public void Clear()
    {
        _tasks.Clear();
        _networks.Clear();
    }
}
