using Cluster.Network.Dns;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;

namespace Cluster.Network.Names;

/// <summary>What lets one task find services: its name server and its namespace's rules. They end with the process, and are made anew.</summary>
internal sealed class TaskServices : IDisposable
{
    /// <summary>A service that is exchanged task by task changes its size all the time.</summary>
    private const int UsualSizes = 5;

    private readonly NamespaceStore _namespaces;
    private readonly string _name;
    private readonly DnsListener _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly NetfilterSocket _kernel;
    private readonly SortedSet<int> _sizes = [.. Enumerable.Range(0, UsualSizes)];

    /// <summary>Those of which the kernel knows. Null: it has other rules, or none.</summary>
    private IReadOnlyList<VirtualService>? _services;
    private bool _isDualStack;
    private uint _version;

    private TaskServices(NamespaceStore namespaces, string name, (DnsListener Listener, NetfilterSocket Kernel) inside) =>
        (_namespaces, _name, _listener, _kernel) = (namespaces, name, inside.Listener, inside.Kernel);

    /// <summary>By somebody else, since they were given to the kernel.</summary>
    public bool AreRulesChanged => _kernel.Version != _version;

    /// <param name="name">Of the task's namespace.</param>
    public static async Task<TaskServices> StartAsync(NamespaceStore namespaces, string name, TaskNameServer server, TimeProvider timeProvider)
    {
        TaskServices services = new(namespaces, name, await namespaces.RunAsync(name, () => (new DnsListener(), new NetfilterSocket())));
        _ = services._listener.RunAsync(server.AnswerAsync, timeProvider, services._stopping.Token); // deals with every failure itself
        return services;
    }

    /// <summary>From now on new connections go to these.</summary>
    /// <param name="isDualStack">Whether the task has IPv6 on a network.</param>
    public async Task SetAsync(IReadOnlyList<VirtualService> services, bool isDualStack)
    {
        int known = _sizes.Count;
        foreach (VirtualService service in services) PrepareFor(service.Tasks.Count);
        bool canChange = known == _sizes.Count && isDualStack == _isDualStack && _services is not null;
        if (!canChange || !TryChange(_services!, services)) await ReplaceAsync(services, isDualStack);
        (_services, _isDualStack) = (services, isDualStack);
    }

    /// <summary>A container that may change its network may have changed the rules: they are made anew.</summary>
    public void Forget() => _services = null;

    /// <summary>Rules for services with so many tasks, and with some more: one that is scaled up grows one by one.</summary>
    private void PrepareFor(int tasks)
    {
        if (!_sizes.Contains(tasks)) _sizes.UnionWith(Enumerable.Range(tasks, UsualSizes + (tasks / 4)));
    }

    /// <summary>False: somebody else has changed the rules, or it is too much at once.</summary>
    private bool TryChange(IReadOnlyList<VirtualService> before, IReadOnlyList<VirtualService> after)
    {
        ServiceChange change = ServiceChange.Between(before, after);
        if (change.IsEmpty) return true;
        try
        {
            _kernel.ChangeMaps(TaskRuleset.Table, _version, change.Removed, change.Added);
            _version = _kernel.Version;
            ForgetStuckFlows(after);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task ReplaceAsync(IReadOnlyList<VirtualService> services, bool isDualStack)
    {
        (_services, _version) = (null, 0); // unknown until the kernel has taken all
        string rules = TaskRuleset.Render(_listener.UdpPort, _listener.TcpPort, services, _sizes, isDualStack);
        await _namespaces.RunAsync(_name, () =>
        {
            Nftables.Apply(rules);
            _version = _kernel.Version;
            QuietConnections.Keep();
        });
        ForgetStuckFlows(services);
    }

    /// <summary>Also those of questions to a name server that ended with another process: programs ask again from the same port.</summary>
    private void ForgetStuckFlows(IReadOnlyList<VirtualService> services)
    {
        HashSet<IPAddress> addresses = [.. services.Select(service => service.Address)], active = [.. services.SelectMany(service => service.Tasks)];
        _kernel.ForgetStuck(hasDatagrams: true, flow => flow.Destination.Equals(DnsListener.Address)
            ? flow.Port == DnsListener.Port && flow.AnswersFromPort != _listener.UdpPort && flow.AnswersFromPort != _listener.TcpPort
            : addresses.Contains(flow.Destination) && !active.Contains(flow.AnswersFrom));
    }

    /// <summary>The sockets must go: they would keep the namespace.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _listener.Dispose();
        _kernel.Dispose();
        _stopping.Dispose();
    }
}
