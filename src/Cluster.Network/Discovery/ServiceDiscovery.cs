using Cluster.Agent.Networking;
using Cluster.Network.Dns;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;

namespace Cluster.Network.Names;

/// <summary>Lets this node's tasks find the services on their networks. Changed under the plane's lock; name servers read beside it.</summary>
internal sealed class TaskNaming(NamespaceStore namespaces, Nameservers nameservers, TimeProvider timeProvider) : IDisposable
{
    private readonly SortedDictionary<TaskId, (ValueList<NetworkId> Networks, TaskServices Services)> _tasks = [];
    private IReadOnlyDictionary<NetworkId, NetworkNames> _ofCluster = NetworkNames.Read(NetworkTable.Empty);
    private IReadOnlyDictionary<NetworkId, NetworkNames> _ofMachine = NetworkNames.Read(NetworkTable.Empty);
    private volatile IReadOnlyDictionary<NetworkId, NetworkNames> _names = NetworkNames.Read(NetworkTable.Empty);

    public Task ApplyAsync(NetworkTable table)
    {
        _ofCluster = NetworkNames.Read(table);
        return UseAsync();
    }

    /// <summary>The same for networks that only this machine has.</summary>
    public Task ApplyLocalAsync(NetworkTable table)
    {
        _ofMachine = NetworkNames.Read(table);
        return UseAsync();
    }

    /// <param name="others">Name servers for other names, which it could ask itself: they may be on its networks. None: the node's.</param>
    /// <param name="isInternal">The node's are not for it: asking them would be a way out.</param>
    public async Task AttachAsync(TaskId taskId, ValueList<NetworkId> networks, ValueList<IPAddress> others, bool isInternal)
    {
        if (_tasks.TryGetValue(taskId, out (ValueList<NetworkId> Networks, TaskServices Services) task) && task.Networks != networks) Detach(taskId);
        if (!_tasks.ContainsKey(taskId))
        {
            string name = taskId.ToString();
            TaskNameServer server = others.IsEmpty
                ? new(taskId, networks, nameservers.OfNode, () => _names, isInternal ? null : new DnsForwarder(timeProvider))
                : new(taskId, networks, () => others, () => _names, new DnsForwarder(timeProvider, inPlace: open => namespaces.RunAsync(name, open)));
            task = (networks, await TaskServices.StartAsync(namespaces, name, server, timeProvider));
            _tasks.Add(taskId, task);
        }

        await SetAsync(task.Services, networks);
    }

    /// <summary>It looks for names here, maybe since an earlier process of the daemon, of which the rules are left.</summary>
    public async Task<bool> KnowsAsync(TaskId taskId) =>
        _tasks.ContainsKey(taskId) || await namespaces.RunAsync(taskId.ToString(), () => Nftables.Tables("ip").Contains(TaskRuleset.Table));

    /// <summary>It was on other networks: only containers that people run here change them.</summary>
    public bool IsElsewhere(TaskId taskId, ValueList<NetworkId> networks) =>
        _tasks.TryGetValue(taskId, out (ValueList<NetworkId> Networks, TaskServices Services) task) && task.Networks != networks;

    public void Detach(TaskId taskId)
    {
        if (_tasks.Remove(taskId, out (ValueList<NetworkId>, TaskServices Services) task)) task.Services.Dispose();
    }

    public void Forget()
    {
        foreach ((_, TaskServices services) in _tasks.Values) services.Forget();
    }

    /// <summary>A container that may change its network may have removed the rules.</summary>
    public Task RestoreAsync(CancellationToken ct) =>
        Steps.DoAllAsync(_tasks.Values.Where(static task => task.Services.AreRulesChanged).Select(task => (Func<Task>)(() =>
        {
            task.Services.Forget();
            return SetAsync(task.Services, task.Networks);
        })), ct);

    public void Dispose()
    {
        foreach ((_, TaskServices services) in _tasks.Values) services.Dispose();
        _tasks.Clear();
    }

    private Task UseAsync()
    {
        _names = _ofCluster.Concat(_ofMachine).ToDictionary();

        // A container that may change its network can keep ours out: that is its own loss, not its neighbours'.
        return Steps.DoAllAsync(_tasks.Values.Select(task => (Func<Task>)(() => SetAsync(task.Services, task.Networks))), CancellationToken.None);
    }

    private Task SetAsync(TaskServices task, ValueList<NetworkId> networks)
    {
        List<NetworkNames> names = [.. networks.Where(_names.ContainsKey).Select(network => _names[network])];
        return task.SetAsync([.. names.SelectMany(network => network.Services)], names.Exists(network => network.IsDualStack));
    }
}
