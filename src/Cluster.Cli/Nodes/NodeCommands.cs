using Cluster.Api.V1;
using Cluster.Cli.Tasks;
using Cluster.Client.Doctor;
using Cluster.Client.Nodes;
using Cluster.Client.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;
using Grpc.Core;
using VolumeClaim = Cluster.Api.V1.VolumeClaim;

namespace Cluster.Cli.Nodes;

/// <summary><c>node ls</c>: lists the nodes.</summary>
internal sealed class NodeListCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "ID"), new("Self", "SELF"), new("Hostname", "HOSTNAME"), new("Status", "STATUS"), new("Availability", "AVAILABILITY"),
            new("ManagerStatus", "MANAGER STATUS"), new("EngineVersion", "ENGINE VERSION"), new("Role", "ROLE"), new("Address", "ADDRESS"),
            new("IDMark", "ID"), new("TaskObstacle", "TASK OBSTACLE"),
        ],
        "{{.IDMark}}\t{{.Hostname}}\t{{.Status}}\t{{.Availability}}\t{{.ManagerStatus}}\t{{.EngineVersion}}");

    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public NodeListCommand(CliContext context)
        : base(context, "ls", "List the nodes of the cluster; * marks this one", "list")
    {
        _filter = Texts("--filter", "Show only nodes with key=value: id, name, role, membership, label (engine), node.label", "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Hostname}} {{.Status}}'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "id", "name", "role", "membership", "label", "node.label")
            .Only("role", "worker", "manager").Only("membership", "accepted", "pending");
        IReadOnlyList<Node> nodes = await daemon.ListNodesAsync(ct);
        string self = await SelfAsync(daemon, ct);
        IEnumerable<JsonObject> rows = nodes
            .Select(node => (Proto: node, Model: node.ToModel()))
            .Where(node => IsWanted(node.Model, filter))
            .OrderBy(node => node.Model.Spec.Name, StringComparer.Ordinal).ThenBy(node => node.Model.Id)
            .Select(node => Row(node.Proto, node.Model, node.Proto.Id == self));
        await Format.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), rows);
        if (flags.GetValue(_quiet) || !ListFormat.IsTable(flags.GetValue(_format))) return;
        await Output.FlushAsync(ct);
        foreach (string note in LostLabels.AfterJoin(nodes)) await Context.Error.WriteLineAsync(note);
        foreach (string note in HostWarnings.OfObstructed(nodes)) await Context.Error.WriteLineAsync(note);
    }

    private static bool IsWanted(NodeRecord node, ListFilter filter) =>
        filter.Allows("id", prefix => node.Id.ToString().StartsWith(prefix, StringComparison.Ordinal))
        && filter.Allows("name", prefix => node.Spec.Name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
        && filter.Allows("role", role => string.Equals(node.Certificate.Role.ToString(), role, StringComparison.OrdinalIgnoreCase))
        && filter.Allows("membership", membership => string.Equals(membership, "accepted", StringComparison.OrdinalIgnoreCase))
        && filter.AllowsLabels("label", node.Description.EngineLabels)
        && filter.AllowsLabels("node.label", node.Spec.Labels);

    private static JsonObject Row(Node proto, NodeRecord node, bool isSelf) => new()
    {
        ["ID"] = node.Id.ToString(),
        ["Self"] = isSelf,
        ["Hostname"] = node.Spec.Name,
        ["Status"] = node.Status.State.ToString(),
        ["Availability"] = node.Spec.Availability.ToString(),
        ["ManagerStatus"] = NodeText.ManagerStatus(proto),
        ["EngineVersion"] = node.Description.EngineVersion,
        ["Role"] = node.Certificate.Role.ToString(),
        ["Address"] = node.Status.Address,
        ["IDMark"] = $"{node.Id} {(isSelf ? '*' : ' ')}",
        ["TaskObstacle"] = node.IsObstructed ? node.Description.TaskObstacle : "",
    };

    /// <summary>Returns this machine's node id. If the daemon does not respond, no node is marked.</summary>
    private static async Task<string> SelfAsync(DaemonConnection daemon, CancellationToken ct)
    {
        if (daemon.IsRemote) return "";
        try
        {
            return (await daemon.CallAsync(() => daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct)))).NodeId;
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.Cancelled)
        {
            return "";
        }
    }
}

/// <summary><c>node inspect</c>: shows the details of nodes.</summary>
internal sealed class NodeInspectCommand : CliCommand
{
    private readonly Option<string> _format;
    private readonly Option<bool> _pretty;
    private readonly Argument<string[]> _nodes;

    public NodeInspectCommand(CliContext context)
        : base(context, "inspect", "Show detailed information about nodes")
    {
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Status.State}}'", "-f");
        _pretty = Switch("--pretty", "Print human-readable text instead of JSON");
        _nodes = OneOrMore("NODE", "Node name, id, id prefix or 'self'");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<JsonObject> nodes = [];
        foreach (string name in flags.GetRequiredValue(_nodes))
        {
            GetNodeRequest request = new() { Node = name };
            Node node = (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(request, daemon.Soon(ct)))).Node;
            nodes.Add(NodeJson.Of(node.ToModel(), node));
        }

        if (flags.GetValue(_pretty)) await PrettyText.WriteAsync(Output, nodes);
        else await InspectFormat.WriteAsync(Output, flags.GetValue(_format), nodes);
    }
}

/// <summary><c>node rm</c>: removes nodes that are gone.</summary>
internal sealed class NodeRemoveCommand : CliCommand
{
    private readonly Option<bool> _force;
    private readonly Argument<string[]> _nodes;

    public NodeRemoveCommand(CliContext context)
        : base(context, "rm", "Remove nodes that have left or are down; they can no longer connect", "remove")
    {
        _force = Switch("--force", "Remove the node even if it is up", "-f");
        _nodes = OneOrMore("NODE", "Node name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        await ForEachAsync(flags.GetRequiredValue(_nodes), RemoveAsync, ct);

        async Task RemoveAsync(string name)
        {
            Node node = (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(new GetNodeRequest { Node = name }, daemon.Soon(ct)))).Node;
            IReadOnlyList<VolumeClaim> kept = await WaitingServices.ListAsync(daemon, new ListVolumeClaimsRequest { Node = node.Id }, ct);
            string[] replicated = kept.Count == 0 ? [] : await FindReplicatedAsync(daemon, node, ct);
            VolumeClaim[] failingOver = [.. kept.Where(claim => replicated.Contains(claim.Volume)).DistinctBy(static claim => claim.Volume)];
            kept = [.. kept.Where(claim => !replicated.Contains(claim.Volume))];
            string? labels = LostLabels.AtRemoval(node, [.. await daemon.ListNodesAsync(ct)]);
            await daemon.ChangeAsync(
                id => daemon.Control.RemoveNodeAsync(
                    new RemoveNodeRequest { RequestId = id, NodeId = node.Id, Force = flags.GetValue(_force) }, daemon.Soon(ct)),
                ct);
            await Output.WriteLineAsync(name);
            await Output.FlushAsync(ct);
            foreach (VolumeClaim claim in failingOver)
                await Context.Error.WriteLineAsync($"volume {claim.Volume} has a replica: 'cluster explain {claim.Service}' shows if it fails over");
            await WaitingServices.TellAsync(
                Context, kept, $"stays on the disk of {node.Spec.Name}: its tasks wait until the machine rejoins as {node.Spec.Name}",
                isRemoved: true);
            if (WaitingServices.DescribeUnused(kept) is { } unused)
                await Context.Error.WriteLineAsync($"data that no service mounts ({unused}) stays on the disk of {node.Spec.Name}");
            if (labels is not null) await Context.Error.WriteLineAsync(labels);
        }
    }

    /// <summary>Advice to restore or release these volumes would discard the newer data of their replicas.</summary>
    private static async Task<string[]> FindReplicatedAsync(DaemonConnection daemon, Node node, CancellationToken ct) =>
    [
        .. from state in await VolumeMoves.ListAsync(daemon, new() { Node = node.Id }, ct) ?? []
           where state.Volume.ToModel().CompleteReplicas().Any()
           select state.Volume.Name,
    ];
}

/// <summary><c>node ps</c>: lists the tasks on nodes.</summary>
internal sealed class NodeTasksCommand : TaskListCommand
{
    private readonly Argument<string[]> _nodes;

    public NodeTasksCommand(CliContext context)
        : base(context, "List the tasks on nodes, with their states and errors") =>
        _nodes = Added(new Argument<string[]>("NODE")
        {
            Description = "Node name, id, id prefix or 'self' (default)",
            Arity = ArgumentArity.ZeroOrMore,
        });

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        TaskTableFlags table = TableOf(flags);
        string[] names = flags.GetValue(_nodes) is { Length: > 0 } given ? given : ["self"];
        Dictionary<Model.Ids.ServiceId, ServiceRecord> services = [];
        List<(ServiceRecord, TaskRecord)> tasks = [];
        foreach (string name in names)
        {
            Node node = (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(new GetNodeRequest { Node = name }, daemon.Soon(ct)))).Node;
            foreach (TaskRecord task in await daemon.ListTasksAsync("", node.Id, ct))
            {
                if (!services.TryGetValue(task.ServiceId, out ServiceRecord? service))
                {
                    service = (await daemon.GetServiceAsync(task.ServiceId.ToString(), ct)).Service.ToModel();
                    services.Add(task.ServiceId, service);
                }

                tasks.Add((service, task));
            }
        }

        await new TaskTable(daemon, Context.Time).WriteAsync(Output, tasks, table, ct);
    }
}
