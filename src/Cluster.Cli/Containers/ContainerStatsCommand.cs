using Cluster.Api.V1;
using Cluster.Cli.Live;
using Cluster.Cli.Tasks;

namespace Cluster.Cli.Containers;

/// <summary>
/// <c>stats</c>: shows the resource usage of this machine's containers, refreshing until interrupted.
/// </summary>
internal sealed class ContainerStatsCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [new("ID", "CONTAINER ID"), new("Container", "CONTAINER"), new("Name", "NAME"), .. UsageRow.Columns],
        "{{.ID}}\t{{.Name}}\t{{.CPUPerc}}\t{{.MemUsage}}\t{{.MemPerc}}\t{{.NetIO}}\t{{.BlockIO}}\t{{.PIDs}}");

    private readonly Option<bool> _noStream;
    private readonly Option<bool> _noTrunc;
    private readonly Option<string> _format;
    private readonly Argument<string[]> _containers;

    public ContainerStatsCommand(CliContext context)
        : base(context, "stats", "Show CPU, memory, network and disk usage of containers on this machine; "
            + "'cluster service stats' shows those of services")
    {
        _containers = Added(new Argument<string[]>(ContainerText.Argument)
        {
            Description = ContainerText.Form + " (default: all running containers)", Arity = ArgumentArity.ZeroOrMore,
        });
        _noStream = Switch("--no-stream", "Print once and exit");
        _noTrunc = Switch("--no-trunc", "Do not truncate ids");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.CPUPerc}}'");
        NotNeededSince("only running containers use resources", "--all", "-a");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        HashSet<string> wanted = [];
        foreach (string name in flags.GetValue(_containers) ?? [])
            wanted.Add((await daemon.FindContainerAsync(name, ct)).Id);

        UsageView view = new(Context, async ending =>
        {
            ReadContainerUsageRequest request = new();
            ReadContainerUsageResponse response = await daemon.CallAsync(
                () => daemon.Containers.ReadContainerUsageAsync(request, daemon.Soon(ending)));
            return [new NodeUsage { Tasks = { response.Usages.Where(usage => wanted.Count == 0 || wanted.Contains(usage.TaskId)) } }];
        })
        {
            Redraws = flags.GetValue(_format) != "json",
        };
        Dictionary<string, string> names = [];
        await PrintAsync(ending => view.ShowAsync(flags.GetValue(_noStream), async (look, picture) =>
        {
            TaskUsage[] usages = [.. look.Nodes.SelectMany(static node => node.Tasks)];
            if (usages.Any(usage => !names.ContainsKey(usage.TaskId)))
                names = (await daemon.ListContainersAsync(ending)).ToDictionary(static one => one.Id, static one => one.Spec.Name);
            IEnumerable<JsonObject> rows = usages.Select(usage => Row(usage, names, look, !flags.GetValue(_noTrunc)))
                .OrderBy(static row => (string)row["Name"]!, StringComparer.Ordinal);
            await Format.WriteAsync(picture, flags.GetValue(_format), quiet: false, rows);
        }, ending), isEndless: false, ct);
    }

    private static JsonObject Row(TaskUsage usage, Dictionary<string, string> names, UsageSnapshot look, bool isShort)
    {
        JsonObject row = UsageRow.Of(usage, names.GetValueOrDefault(usage.TaskId, usage.TaskId), look);
        row["ID"] = isShort ? HumanText.ShortId(usage.TaskId) : usage.TaskId;
        row["Container"] = (string)row["ID"]!;
        return row;
    }
}

/// <summary><c>container top</c>: lists a container's processes, without needing any program in its image.</summary>
internal sealed class ContainerTopCommand : CliCommand
{
    private readonly Argument<string> _container;

    public ContainerTopCommand(CliContext context)
        : base(context, "top", "Show the processes in a container on this machine, or of a cluster task")
    {
        FormatsReport(ProcessList.Example);
        _container = One(ContainerText.OrTask, ContainerText.OrTaskForm);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ExecTarget target = await ExecTarget.FindAsync(daemon, flags.GetRequiredValue(_container), ct);
        ExitCode = await ProcessList.WriteAsync(Context, Report, daemon, target, ct);
    }
}
