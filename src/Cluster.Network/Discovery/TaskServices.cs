using Cluster.Network.Dns;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;

namespace Cluster.Network.Discovery;

/// <summary>
/// The rules in one task's namespace, which lead to its name server and to the tasks of services. They stay when this
/// process ends, and the next one writes them again.
/// </summary>
internal sealed class TaskServices : IDisposable
{
    /// <summary>A service's size changes constantly during a rolling update.</summary>
    private const int UsualSizes = 5;

    private readonly NamespaceStore _namespaces;
    private readonly string _name;
    private readonly int _udpPort, _tcpPort;
    private readonly NetfilterSocket _kernel;
    private readonly SortedSet<int> _sizes = [.. Enumerable.Range(0, UsualSizes)];

    /// <summary>The services in the kernel's rules. Null if the kernel has other rules or none.</summary>
    private IReadOnlyList<VirtualService>? _services;
    private bool _isDualStack;
    private uint _version;

    private TaskServices(NamespaceStore namespaces, string name, int udpPort, int tcpPort, NetfilterSocket kernel) =>
        (_namespaces, _name, _udpPort, _tcpPort, _kernel) = (namespaces, name, udpPort, tcpPort, kernel);

    /// <summary>Whether another program has changed the rules since they were applied.</summary>
    public bool AreRulesChanged => _kernel.Version != _version;

    /// <param name="name">The name of the task's namespace.</param>
    /// <param name="udpPort">Where the task's name server listens, like <paramref name="tcpPort"/>.</param>
    public static async Task<TaskServices> StartAsync(NamespaceStore namespaces, string name, int udpPort, int tcpPort) =>
        new(namespaces, name, udpPort, tcpPort, await namespaces.RunAsync(name, () => new NetfilterSocket()));

    /// <summary>Sets the services that new connections go to.</summary>
    /// <param name="isDualStack">Whether the task has IPv6 on any network.</param>
    public async Task SetAsync(IReadOnlyList<VirtualService> services, bool isDualStack)
    {
        int known = _sizes.Count;
        foreach (VirtualService service in services) PrepareFor(service.Tasks.Count);
        bool canChange = known == _sizes.Count && isDualStack == _isDualStack && _services is not null;
        if (!canChange || !TryChange(_services!, services)) await ReplaceAsync(services, isDualStack);
        (_services, _isDualStack) = (services, isDualStack);
    }

    /// <summary>
    /// Forces the rules to be rewritten, because a container with network privileges may have changed them.
    /// </summary>
    public void Forget() => _services = null;

    /// <summary>
    /// Prepares rules for services with this many tasks and a few more, because scaling up adds tasks one by one.
    /// </summary>
    private void PrepareFor(int tasks)
    {
        if (!_sizes.Contains(tasks)) _sizes.UnionWith(Enumerable.Range(tasks, UsualSizes + (tasks / 4)));
    }

    /// <summary>Returns false if another program has changed the rules, or if the change is too large.</summary>
    private bool TryChange(IReadOnlyList<VirtualService> before, IReadOnlyList<VirtualService> after)
    {
        ServiceMapChange change = ServiceMapChange.Between(before, after);
        if (change.IsEmpty) return true;
        try
        {
            _kernel.ChangeMaps(TaskRuleset.Table, _version, change.Removed, change.Added);
            _version = _kernel.Version;
            if (VirtualService.MayHaveStuckFlows(before, after)) ForgetStuckFlows(after);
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
        string rules = TaskRuleset.Render(_udpPort, _tcpPort, services, _sizes, isDualStack);
        await _namespaces.RunAsync(_name, () =>
        {
            Nftables.Apply(rules);
            _version = _kernel.Version;
            ConnectionTimeouts.Keep();
            ConnectRetries.Enable();
        });
        ForgetStuckFlows(services);
    }

    /// <summary>
    /// Also deletes the flows of DNS queries to a previous process's name server, because programs retry from the same
    /// port.
    /// </summary>
    private void ForgetStuckFlows(IReadOnlyList<VirtualService> services)
    {
        HashSet<IPAddress> addresses = [.. services.Select(service => service.Address)], active = [.. services.SelectMany(service => service.Tasks)];
        _kernel.ForgetStuck(hasDatagrams: true, flow => flow.Destination.Equals(DnsListener.Address)
            ? flow.Port == DnsListener.Port && flow.AnswersFromPort != _udpPort && flow.AnswersFromPort != _tcpPort
            : addresses.Contains(flow.Destination) && !active.Contains(flow.AnswersFrom));
    }

    /// <summary>Closes the socket, which would otherwise keep the namespace alive.</summary>
    public void Dispose() => _kernel.Dispose();
}
