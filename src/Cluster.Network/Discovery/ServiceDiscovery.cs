using Cluster.Agent.Networking;
using Cluster.Network.Dns;
using Cluster.Network.NameServer;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;

namespace Cluster.Network.Discovery;

/// <summary>
/// Provides service discovery to this node's tasks: the rules in their namespaces, and what the name server needs to
/// answer them. Changed under the network driver's lock. Owns the name server.
/// </summary>
internal sealed class ServiceDiscovery(NamespaceStore namespaces, INameServer nameServer) : IDisposable
{
    private readonly SortedDictionary<TaskId, (ValueList<NetworkId> Networks, TaskServices Services)> _tasks = [];
    private readonly NodeNames _names = new();

    public Task ApplyAsync(NetworkTable table)
    {
        _names.UseCluster(table);
        nameServer.UseClusterNames(table);
        return UseAsync();
    }

    /// <summary>Like <see cref="ApplyAsync"/>, for networks that exist only on this machine.</summary>
    public Task ApplyLocalAsync(NetworkTable table)
    {
        _names.UseLocal(table);
        nameServer.UseLocalNames(table);
        return UseAsync();
    }

    /// <param name="others">Upstream name servers. They are queried from the task's namespace, because they may be on
    /// its networks. Empty means the node's.</param>
    /// <param name="isInternal">Whether the task must not use the node's name servers, which would be a way
    /// out.</param>
    public async Task AttachAsync(TaskId taskId, ValueList<NetworkId> networks, ValueList<IPAddress> others, bool isInternal)
    {
        if (IsElsewhere(taskId, networks)) await DetachAsync(taskId);
        if (!_tasks.TryGetValue(taskId, out (ValueList<NetworkId> Networks, TaskServices Services) task))
        {
            DnsListener listener = await ServeAsync(taskId, networks, others, isInternal);
            task = (networks, await TaskServices.StartAsync(namespaces, taskId.ToString(), listener.UdpPort, listener.TcpPort));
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

    public async Task DetachAsync(TaskId taskId)
    {
        await nameServer.Ready;
        nameServer.Remove(taskId);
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
        nameServer.Dispose();
    }

    /// <summary>A task keeps the sockets that an earlier daemon opened for it, so that no query is lost.</summary>
    private async Task<DnsListener> ServeAsync(TaskId taskId, ValueList<NetworkId> networks, ValueList<IPAddress> others, bool isInternal)
    {
        await nameServer.Ready;
        ServedTask? adopted = nameServer.Find(taskId);
        ServedTask task = await namespaces.RunAsync(taskId.ToString(), () =>
        {
            string identity = new FileInfo("/proc/thread-self/ns/net").LinkTarget!;
            bool isUnchanged = adopted?.Namespace == identity && adopted.Networks == networks;
            return isUnchanged ? adopted! : new ServedTask(taskId, networks, others, isInternal, identity, new DnsListener());
        });
        if (task != adopted) nameServer.Add(task);
        return task.Listener;
    }

    private Task UseAsync()
    {
        // A container with network privileges can block our rules. That must affect only itself, not its neighbours.
        return Steps.DoAllAsync(_tasks.Values.Select(task => (Func<Task>)(() => SetAsync(task.Services, task.Networks))), CancellationToken.None);
    }

    private Task SetAsync(TaskServices task, ValueList<NetworkId> networks)
    {
        List<DnsRecords> names = [.. networks.Where(_names.All.ContainsKey).Select(network => _names.All[network])];
        return task.SetAsync([.. names.SelectMany(network => network.Services)], names.Exists(network => network.IsDualStack));
    }
}
