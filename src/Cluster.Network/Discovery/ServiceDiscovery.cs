using Cluster.Agent.Networking;
using Cluster.Network.Dns;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;

namespace Cluster.Network.Discovery;

/// <summary>
/// Provides service discovery to this node's tasks. Changed under the network driver's lock; name servers read it
/// concurrently.
/// </summary>
internal sealed class ServiceDiscovery(
    NamespaceStore namespaces, Nameservers nameservers, DnsQuota quota, TimeProvider timeProvider) : IDisposable
{
    private readonly SortedDictionary<TaskId, (ValueList<NetworkId> Networks, TaskServices Services)> _tasks = [];
    private IReadOnlyDictionary<NetworkId, DnsRecords> _ofCluster = DnsRecords.Read(NetworkTable.Empty);
    private IReadOnlyDictionary<NetworkId, DnsRecords> _ofMachine = DnsRecords.Read(NetworkTable.Empty);
    private volatile IReadOnlyDictionary<NetworkId, DnsRecords> _names = DnsRecords.Read(NetworkTable.Empty);

    public Task ApplyAsync(NetworkTable table)
    {
        _ofCluster = DnsRecords.Read(table);
        return UseAsync();
    }

    /// <summary>Like <see cref="ApplyAsync"/>, for networks that exist only on this machine.</summary>
    public Task ApplyLocalAsync(NetworkTable table)
    {
        _ofMachine = DnsRecords.Read(table);
        return UseAsync();
    }

    /// <param name="others">Upstream name servers. They are queried from the task's namespace, because they may be on
    /// its networks. Empty means the node's.</param>
    /// <param name="isInternal">Whether the task must not use the node's name servers, which would be a way
    /// out.</param>
    public async Task AttachAsync(TaskId taskId, ValueList<NetworkId> networks, ValueList<IPAddress> others, bool isInternal)
    {
        if (_tasks.TryGetValue(taskId, out (ValueList<NetworkId> Networks, TaskServices Services) task) && task.Networks != networks) Detach(taskId);
        if (!_tasks.ContainsKey(taskId))
        {
            string name = taskId.ToString();
            SocketOpener opener = new(work => namespaces.RunAsync(name, work));
            TaskNameServer server = others.IsEmpty
                ? new(taskId, networks, nameservers.OfNode, () => _names,
                    isInternal ? null : new DnsForwarder(taskId, quota, timeProvider))
                : new(taskId, networks, () => others, () => _names,
                    new DnsForwarder(taskId, quota, timeProvider, inPlace: opener.OpenAsync));
            task = (networks, await TaskServices.StartAsync(namespaces, name, server, timeProvider));
            _tasks.Add(taskId, task);
        }

        await SetAsync(task.Services, networks);
    }

    /// <summary>
    /// Whether the task resolves names here, possibly through rules left by an earlier daemon process.
    /// </summary>
    public async Task<bool> KnowsAsync(TaskId taskId) =>
        _tasks.ContainsKey(taskId) || await namespaces.RunAsync(taskId.ToString(), () => Nftables.Tables("ip").Contains(TaskRuleset.Table));

    /// <summary>Whether the task's networks have changed. Only standalone containers change networks.</summary>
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

    /// <summary>Restores the rules, which a container with network privileges may have removed.</summary>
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

        // A container with network privileges can block our rules. That must affect only itself, not its neighbours.
        return Steps.DoAllAsync(_tasks.Values.Select(task => (Func<Task>)(() => SetAsync(task.Services, task.Networks))), CancellationToken.None);
    }

    private Task SetAsync(TaskServices task, ValueList<NetworkId> networks)
    {
        List<DnsRecords> names = [.. networks.Where(_names.ContainsKey).Select(network => _names[network])];
        return task.SetAsync([.. names.SelectMany(network => network.Services)], names.Exists(network => network.IsDualStack));
    }
}
