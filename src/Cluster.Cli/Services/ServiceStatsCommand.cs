using Cluster.Api.V1;
using Cluster.Cli.Live;
using Cluster.Model.Naming;
using Cluster.Model.Objects;

namespace Cluster.Cli.Services;

/// <summary><c>service stats</c>: shows the containers' resource usage, refreshing until interrupted.</summary>
internal sealed class ServiceStatsCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [new("ID", "TASK ID"), new("Name", "NAME"), new("Node", "NODE"), .. UsageRow.Columns],
        "{{.Name}}\t{{.Node}}\t{{.CPUPerc}}\t{{.MemUsage}}\t{{.NetIO}}\t{{.BlockIO}}\t{{.PIDs}}");

    private readonly Option<bool> _noStream;
    private readonly Option<string> _format, _since;
    private readonly Argument<string?> _service;

    public ServiceStatsCommand(CliContext context)
        : base(context, "stats", "Show CPU, memory, network and disk usage of the tasks of one or all services")
    {
        _service = Added(new Argument<string?>("SERVICE") { Description = "Service (default: all services)", Arity = ArgumentArity.ZeroOrOne });
        _noStream = Switch("--no-stream", "Print once and exit");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.CPUPerc}}'");
        _since = Text("--since", $"Show resource and request metrics of SERVICE over time. {FigureTable.Help}");
        NotNeededSince("only running containers use resources", "--all", "-a");
        NotNeededSince("output is not truncated; --format '{{.ID}}' shows full ids", "--no-trunc");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string service = flags.GetValue(_service) ?? "";
        if (flags.GetValue(_since) is { } since)
        {
            if (service.Length == 0)
                throw new CliException("--since needs a SERVICE; 'cluster top --since' shows the whole cluster");
            await FigureTable.WriteAsync(
                Context, daemon, new() { Service = service }, since, flags.GetValue(_format), ct);
            return;
        }

        Dictionary<string, string> names = [];
        UsageView view = new(Context, ending => UsageView.ReadClusterAsync(daemon, new ReadUsageRequest { Service = service }, ending))
        {
            Redraws = flags.GetValue(_format) != "json",
        };
        await PrintAsync(ending => view.ShowAsync(flags.GetValue(_noStream), async (look, picture) =>
        {
            if (look.Nodes.Any(node => node.Tasks.Any(usage => !names.ContainsKey(usage.TaskId)))) names = await NamesAsync(daemon, service, ct);
            IEnumerable<JsonObject> rows = look.Nodes.SelectMany(node => node.Tasks.Select(usage => Row(usage, node.NodeId, names, look)))
                .OrderBy(row => (string)row["Name"]!, StringComparer.Ordinal);
            await Format.WriteAsync(picture, flags.GetValue(_format), quiet: false, rows);
        }, ending), isEndless: false, ct);
    }

    /// <summary>Returns the names of nodes and tasks, keyed by id.</summary>
    private static async Task<Dictionary<string, string>> NamesAsync(DaemonConnection daemon, string service, CancellationToken ct)
    {
        Dictionary<string, string> names = (await daemon.ListNodesAsync(ct)).ToDictionary(node => node.Id, node => node.Spec.Name);
        IEnumerable<Service> services = service.Length > 0
            ? [(await daemon.GetServiceAsync(service, ct)).Service]
            : (await daemon.ListServicesAsync(ct)).Select(row => row.Service);
        Dictionary<string, string> serviceNames = services.ToDictionary(row => row.Id, row => row.Spec.Name, StringComparer.Ordinal);
        foreach (TaskRecord task in await daemon.ListTasksAsync(service.Length > 0 ? serviceNames.Keys.Single() : "", "", ct))
            if (serviceNames.TryGetValue(task.ServiceId.ToString(), out string? name))
                names[task.Id.ToString()] = TaskName.Short(name, task.Slot, task.SlotNode);
        return names;
    }

    private static JsonObject Row(TaskUsage usage, string node, Dictionary<string, string> names, UsageSnapshot look)
    {
        JsonObject row = UsageRow.Of(usage, names.GetValueOrDefault(usage.TaskId, usage.TaskId), look);
        row["Node"] = names.GetValueOrDefault(node, node);
        return row;
    }
}
