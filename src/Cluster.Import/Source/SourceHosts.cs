using Cluster.Client.Ssh;
using Cluster.Import.Translation;

namespace Cluster.Import.Source;

/// <summary>The connections to the machines of the source.</summary>
internal sealed class SourceHosts : IDisposable
{
    private readonly SshHosts _hosts;
    private readonly ImportOptions _options;
    private readonly List<SourceNode> _nodes = [];
    private readonly Dictionary<string, DockerClient> _clients = [];

    private SourceHosts(SshHosts hosts, ImportOptions options, DockerClient main)
    {
        _hosts = hosts;
        _options = options;
        Main = main;
        _clients[MainId] = main;
    }

    /// <summary>The host that the command names.</summary>
    public DockerClient Main { get; }

    public string MainId => Main.IsManager ? Main.SwarmNodeId : Main.Info.TextAt("ID");

    public IReadOnlyList<SourceNode> Nodes => _nodes;

    public IEnumerable<SourceNode> Reachable => _nodes.Where(static node => node.Failure is null);

    /// <summary>Only the named host must respond. Other nodes matter only if they have tasks or data.</summary>
    public static async Task<SourceHosts> ConnectAsync(SshHosts hosts, ImportOptions options, CancellationToken ct)
    {
        SourceHosts source = new(hosts, options, await DockerClient.ConnectAsync(hosts.Get(options.Source).Shell, ct));
        try
        {
            await source.AddNodesAsync(ct);
            return source;
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    public DockerClient On(string nodeId) =>
        _clients.GetValueOrDefault(nodeId)
        ?? throw new CliException(
            _nodes.Find(node => node.Id == nodeId)?.Failure ?? $"node {nodeId} has left the Swarm"
        );

    public void Dispose()
    {
        foreach (DockerClient client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private async Task AddNodesAsync(CancellationToken ct)
    {
        JsonObject[] members = Main.IsManager ? await Main.ListAsync("nodes", ct) : [];
        string[] names = [.. members.Select(NameOf)];
        if (_options.Addresses.Keys.Except(names).FirstOrDefault() is { } unknown)
        {
            throw new CliException($"--ssh: the Swarm has no node '{unknown}' (its nodes: {string.Join(", ", names)})");
        }

        if (!Main.IsManager)
        {
            string clusterNode = await FindClusterNodeAsync(_options.Source, ct);
            _nodes.Add(new SourceNode(MainId, Main.Info.TextAt("Name")) { ClusterNodeId = clusterNode });
        }

        // One after the other, because ssh and sudo may prompt.
        foreach (JsonObject member in members.OrderBy(NameOf, StringComparer.Ordinal))
        {
            _nodes.Add(await ConnectAsync(member, ct));
        }
    }

    private async Task<SourceNode> ConnectAsync(JsonObject member, CancellationToken ct)
    {
        bool isReady = member.TextAt("Status.State") == "ready";
        SourceNode node = new(member.TextAt("ID"), NameOf(member))
        {
            Labels = member.MapAt("Spec.Labels"),
            IsManager = member.TextAt("Spec.Role") == "manager",
            IsActive = isReady && member.TextAt("Spec.Availability") == "active",
        };
        if (node.Id == MainId)
        {
            return node with { ClusterNodeId = await FindClusterNodeAsync(_options.Source, ct) };
        }

        if (!isReady)
        {
            return node with { Failure = $"node {node.Name} is down: start it, or remove it from the Swarm" };
        }

        try
        {
            SshAddress address = _options.Addresses.GetValueOrDefault(node.Name) ?? DefaultAddressOf(member);
            DockerClient client = await DockerClient.ConnectAsync(_hosts.Get(address).Shell, ct);
            if (client.SwarmNodeId != node.Id)
            {
                client.Dispose();
                throw new CliException($"{address} is another machine");
            }

            _clients[node.Id] = client;
            return node with { ClusterNodeId = await FindClusterNodeAsync(address, ct) };
        }
        catch (CliException e)
        {
            string advice = $"give its address with --ssh {node.Name}={SshAddress.Form}";
            return node with { Failure = $"node {node.Name} is unreachable ({e.Message}): {advice}" };
        }
    }

    private SshAddress DefaultAddressOf(JsonObject member)
    {
        // The status of a manager may have the address 0.0.0.0.
        string address = member.TextAt(member.IsSet("ManagerStatus") ? "ManagerStatus.Addr" : "Status.Addr");
        return _options.Source with { Host = SshAddress.Parse(SshAddress.Scheme + address).Host };
    }

    /// <summary>Asks the machine, because names and private addresses repeat in other networks.</summary>
    private async Task<string> FindClusterNodeAsync(SshAddress address, CancellationToken ct)
    {
        try
        {
            return _options.IsUndo ? "" : (await _hosts.Get(address).GetStatusAsync(ct)).NodeId;
        }
        catch (CliException)
        {
            // Cluster does not run there.
            return "";
        }
    }

    private static string NameOf(JsonObject member) => member.TextAt("Description.Hostname");
}
