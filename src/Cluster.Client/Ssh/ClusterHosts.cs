using Cluster.Api.V1;

namespace Cluster.Client.Ssh;

/// <summary>
/// Finds the cluster that a command means, and the hosts of its nodes: among the given addresses, in the SSH context,
/// and on this machine. A host counts as a node only if its own daemon says so.
/// </summary>
internal sealed class ClusterHosts
{
    private readonly SshHosts _hosts;
    private readonly Dictionary<string, SshHost> _byNodeId = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _failureByNodeId = new(StringComparer.Ordinal);
    private readonly List<SshNode> _untried = [];
    private string? _clusterId;

    private ClusterHosts(SshHosts hosts) => _hosts = hosts;

    public ManagerPool Managers { get; } = new();

    /// <param name="hosts">Creates the hosts.</param>
    /// <param name="daemon">The connection that the flags or the current context select.</param>
    /// <param name="given">Addresses that must be nodes of the cluster.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task<ClusterHosts> OpenAsync(
        SshHosts hosts,
        DaemonConnection daemon,
        IReadOnlyList<SshAddress> given,
        CancellationToken ct
    )
    {
        ClusterHosts cluster = new(hosts);
        if (daemon.Ssh is { } context)
        {
            cluster._clusterId = context.ClusterId.Length > 0 ? context.ClusterId : null;
            cluster._untried.AddRange(context.Nodes.Where(node => !given.Contains(node.Address)));
        }
        else if (daemon.IsRemote)
        {
            foreach (DaemonConnection manager in hosts.OpenEachManager(daemon))
            {
                cluster.Managers.Add(manager);
            }

            cluster._clusterId = (await cluster.Managers.GetClusterAsync(ct)).Id;
        }

        foreach (SshAddress address in given)
        {
            await cluster.AddAsync(hosts.Get(address), ct);
        }

        if (!daemon.IsRemote)
        {
            await cluster.AddLocalAsync(hosts.Local(daemon), isRequired: given.Count == 0, ct);
        }

        await cluster.FindManagersAsync(ct);
        return cluster;
    }

    /// <param name="host">The host.</param>
    /// <param name="status">What its daemon says.</param>
    /// <param name="clusterId">Null if any cluster will do.</param>
    public static void RequireMember(SshHost host, GetNodeStatusResponse status, string? clusterId)
    {
        if (status.State == LocalNodeState.Locked)
        {
            throw new CliException($"{host} is locked: run 'cluster node unlock' there");
        }

        if (status.NodeId.Length == 0)
        {
            throw new CliException($"{host} is not a node of a cluster {status.Error}".TrimEnd());
        }

        if (clusterId is not null && status.ClusterId != clusterId)
        {
            throw new CliException($"{host} belongs to cluster {status.ClusterId}, not to {clusterId}");
        }
    }

    /// <summary>Returns the id of the node at one of the given addresses.</summary>
    public string NodeIdAt(SshAddress address) => _byNodeId.First(entry => entry.Value.Address == address).Key;

    /// <summary>Looks up nodes by name, id or id prefix, and returns each once.</summary>
    public async Task<List<Node>> GetNodesAsync(IEnumerable<string> names, CancellationToken ct)
    {
        List<Node> nodes = [];
        foreach (string name in names)
        {
            GetNodeRequest request = new() { Node = name };
            nodes.Add(
                (await Managers.CallAsync((manager, soon) => manager.Control.GetNodeAsync(request, soon), ct)).Node
            );
        }

        return [.. nodes.DistinctBy(static node => node.Id)];
    }

    /// <summary>Returns null if no address leads to the node.</summary>
    public async Task<SshHost?> FindAsync(Node node, CancellationToken ct)
    {
        // An entry with another id may be a machine that has joined again, unless that id has failed already.
        while (!_byNodeId.ContainsKey(node.Id) && !_failureByNodeId.ContainsKey(node.Id) && _untried.Count > 0)
        {
            await TryAsync(_untried.Find(entry => entry.NodeId == node.Id) ?? _untried[0], ct);
        }

        return _byNodeId.GetValueOrDefault(node.Id);
    }

    /// <summary>Says why <see cref="FindAsync"/> has found nothing.</summary>
    public string WhyMissing(Node node) =>
        _failureByNodeId.TryGetValue(node.Id, out string? failure)
            ? $"node {node.Spec.Name} cannot be reached ({failure})"
            : $"node {node.Spec.Name} has no SSH address: add one as an argument, such as ssh://{node.Status.Address}";

    private async Task FindManagersAsync(CancellationToken ct)
    {
        while (Managers.IsEmpty && _untried.Count > 0)
        {
            await TryAsync(_untried[0], ct);
        }

        if (Managers.IsEmpty)
        {
            throw new CliException(
                _failureByNodeId.Count > 0
                    ? $"no manager responds: {string.Join("; ", _failureByNodeId.Values)}"
                    : "no manager is known: run the command on a manager or with a context, or add a manager's address"
            );
        }

        foreach (Node node in await Managers.ListNodesAsync(ct))
        {
            if (node.Manager is not null)
            {
                await FindAsync(node, ct);
            }
        }
    }

    private async Task TryAsync(SshNode entry, CancellationToken ct)
    {
        _untried.Remove(entry);
        try
        {
            await AddAsync(_hosts.Get(entry.Address), ct);
        }
        catch (CliException e)
        {
            _failureByNodeId[entry.NodeId] = e.Message;
        }
    }

    private async Task AddAsync(SshHost host, CancellationToken ct)
    {
        await host.LogInAsync(Privilege.DaemonSocket, ct);
        Add(host, await host.GetStatusAsync(ct));
    }

    /// <summary>With addresses, this machine may well be no node, or a node of another cluster.</summary>
    private async Task AddLocalAsync(SshHost local, bool isRequired, CancellationToken ct)
    {
        try
        {
            GetNodeStatusResponse status = await local.GetStatusAsync(ct);
            if (!_byNodeId.ContainsKey(status.NodeId))
            {
                Add(local, status);
            }
        }
        catch (CliException) when (!isRequired)
        {
            // The addresses alone name the cluster.
        }
    }

    private void Add(SshHost host, GetNodeStatusResponse status)
    {
        RequireMember(host, status, _clusterId);
        _clusterId = status.ClusterId;
        if (!_byNodeId.TryAdd(status.NodeId, host))
        {
            throw new CliException($"{host} and {_byNodeId[status.NodeId]} are the same node");
        }

        if (status.Role == NodeRole.Manager)
        {
            Managers.Add(host.Daemon);
        }
    }
}
