using System.Globalization;
using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Cluster.Cli.Tasks;
using Cluster.Model.Time;

namespace Cluster.Cli.Live;

/// <summary>
/// <c>top</c>: shows the managers and the resource usage of nodes, services and this machine's standalone containers,
/// refreshing until interrupted.
/// </summary>
internal sealed class TopCommand : CliCommand
{
    private static readonly ListFormat Managers = new(
        [new("Name", "MANAGER"), new("Status", "STATUS"), new("Lag", "LAG")], "{{.Name}}\t{{.Status}}\t{{.Lag}}");

    private static readonly ListFormat Nodes = new(
        [new("Name", "NODE"), new("Status", "STATUS"), new("Cpu", "CPU"), new("Memory", "MEM USAGE / TOTAL"), new("Tasks", "TASKS")],
        "{{.Name}}\t{{.Status}}\t{{.Cpu}}\t{{.Memory}}\t{{.Tasks}}");

    private static readonly ListFormat Services = new(
        [new("Name", "SERVICE"), new("Replicas", "REPLICAS"), new("Cpu", "CPU %"), new("Memory", "MEM USAGE"), new("Network", "NET I/O PER SECOND")],
        "{{.Name}}\t{{.Replicas}}\t{{.Cpu}}\t{{.Memory}}\t{{.Network}}");

    private readonly Option<bool> _noStream;
    private readonly Option<string> _since, _node;
    private readonly Argument<string?> _container;

    public TopCommand(CliContext context)
        : base(context, "top", "Show the resource usage of managers, nodes, services and the containers on this machine. "
            + "With a container or task: show its processes")
    {
        _noStream = Switch("--no-stream", "Print once and exit");
        _since = Text("--since", $"Show metrics of the cluster or of a task over time. {FigureTable.Help}");
        _node = Text("--node", "With --since: show only this node");
        FormatsReport("{{json .Services}}");
        _container = Added(new Argument<string?>(ContainerText.OrTask) { Description = ContainerText.OrTaskForm, Arity = ArgumentArity.ZeroOrOne });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        if (flags.GetValue(_since) is { } since)
        {
            ReadFiguresRequest of =
                new() { Node = flags.GetValue(_node) ?? "", Task = flags.GetValue(_container) ?? "" };
            if (Report.IsRequested) await FigureTable.ReportAsync(Context, daemon, of, since, Report, ct);
            else await FigureTable.WriteAsync(Context, daemon, of, since, format: null, ct);
            return;
        }

        if (flags.GetValue(_node) is not null) throw new CliException("--node needs --since, as in --since 1h");
        if (flags.GetValue(_container) is { } container)
        {
            ExitCode = await ProcessList.WriteAsync(Context, Report, daemon, await ExecTarget.FindAsync(daemon, container, ct), ct);
            return;
        }

        bool isOnce = flags.GetValue(_noStream);
        Dictionary<string, string> serviceOf = [];
        StandaloneUsage own = new(daemon);
        UsageView view = new(Context, async ending =>
            [.. await UsageView.ReadClusterAsync(daemon, new ReadUsageRequest { Machines = true }, ending), await own.ReadAsync(ending)])
        {
            Redraws = !Report.IsRequested,
        };
        await PrintAsync(ending => view.ShowAsync(isOnce, async (look, picture) =>
        {
            if (look.Nodes.Any(node => node.NodeId.Length > 0 && node.Tasks.Any(usage => !serviceOf.ContainsKey(usage.TaskId))))
                serviceOf = (await daemon.ListTasksAsync("", "", ct)).ToDictionary(task => task.Id.ToString(), task => task.ServiceId.ToString());
            IReadOnlyList<Node> nodes = await daemon.ListNodesAsync(ct);
            DescribeManagerResponse raft = await daemon.CallAsync(
                () => daemon.Managers.DescribeManagerAsync(new DescribeManagerRequest(), daemon.Soon(ct)));
            Node[] byName = [.. nodes.OrderBy(static node => node.Spec.Name, StringComparer.Ordinal)];
            TopSample sample = new(
                [.. byName.Where(static node => node.Manager is not null).Select(node => ManagerLag.Of(node, raft))],
                [.. byName.Select(node => NodeUse.Of(node, look))],
                WorkloadsOf(await daemon.ListServicesAsync(ct), look, serviceOf, own));
            if (Report.IsRequested)
            {
                await Report.WriteAsync(TopJson.Of(ClusterTime.FromUtc(Context.Time.GetUtcNow()), sample));
                await Report.FlushAsync();
                return;
            }

            int errors = look.Nodes.Count(node => node.Error.Length > 0);
            TableRoom room = isOnce || !Context.IsTerminal
                ? TableRoom.Unlimited
                : TableRoom.Share(Context.Height() - errors, sample.Managers.Count, sample.Nodes.Count);
            await Managers.WriteAsync(picture, format: null, quiet: false, sample.Managers.Select(ManagerRow));
            await WriteAsync(picture, Nodes, [.. sample.Nodes.Select(NodeRow)], room.Nodes);
            await WriteAsync(picture, Services, [.. sample.Workloads.Select(ServiceRow)], room.Services);
        }, ending), isEndless: false, ct);
    }

    private static async Task WriteAsync(TextWriter picture, ListFormat format, IReadOnlyList<JsonObject> rows, int room)
    {
        await picture.WriteLineAsync();
        await format.WriteAsync(picture, format: null, quiet: false, rows.Take(room));
        if (rows.Count > room) await picture.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"and {rows.Count - room} more"));
    }

    private static JsonObject ManagerRow(ManagerLag manager) => new()
    {
        ["Name"] = manager.Name,
        ["Status"] = manager.Status,
        ["Lag"] = manager.Lag?.ToString(CultureInfo.InvariantCulture) ?? "-",
    };

    private static JsonObject NodeRow(NodeUse node) => new()
    {
        ["Name"] = node.Node.Spec.Name,
        ["Status"] = node.Node.Status.State.ToString(),
        ["Cpu"] = node.Cpu is { } used && node.TotalCpus > 0 ? HumanText.Percent(Math.Min(1, used / node.TotalCpus)) : "-",
        ["Memory"] = node.MemoryBytes is { } bytes ? $"{HumanText.DecimalSize(bytes)} / {HumanText.DecimalSize(node.TotalMemoryBytes)}" : "-",
        ["Tasks"] = node.Tasks?.ToString(CultureInfo.InvariantCulture) ?? "-",
    };

    private static JsonObject ServiceRow(WorkloadUse row) => new()
    {
        ["Name"] = row.Title,
        ["Replicas"] = row.Counts is { } counts ? $"{counts.Running}/{counts.Desired}" : "-",
        ["Cpu"] = HumanText.Percent(row.Use.Cpu),
        ["Memory"] = HumanText.DecimalSize(row.Use.MemoryBytes),
        ["Network"] = $"{HumanText.DecimalSize((long)row.Use.Received)} / {HumanText.DecimalSize((long)row.Use.Sent)}",
    };

    /// <summary>Returns the busiest first.</summary>
    private static IReadOnlyList<WorkloadUse> WorkloadsOf(
        IReadOnlyList<(Service Service, ServiceCounts Counts)> services, UsageSnapshot look, Dictionary<string, string> serviceOf,
        StandaloneUsage own)
    {
        ILookup<string, TaskUsage> usages =
            look.Nodes.SelectMany(node => node.Tasks).ToLookup(usage => serviceOf.GetValueOrDefault(usage.TaskId, ""), StringComparer.Ordinal);
        return [.. services.Select(row => new WorkloadUse(row.Service.Spec.Name, row.Counts, ServiceUse.Of(usages[row.Service.Id], look)))
            .Concat(own.UseOf(look).Select(static container => new WorkloadUse(container.Name, Counts: null, container.Use)))
            .OrderByDescending(static row => Math.Round(row.Use.Cpu, 3)).ThenBy(static row => row.Title, StringComparer.Ordinal)];
    }
}

/// <summary>The number of <c>top</c> rows that fit on a terminal. More would scroll the start out of view.</summary>
internal readonly record struct TableRoom(int Nodes, int Services)
{
    public static readonly TableRoom Unlimited = new(int.MaxValue, int.MaxValue);

    /// <summary>Three headers, two empty lines, two notes about omitted rows, and the cursor's line.</summary>
    private const int OtherLines = 8;

    private const int Least = 3;

    /// <summary>Nodes get up to half of the lines that the managers leave. Services get the rest.</summary>
    public static TableRoom Share(int height, int managers, int nodes)
    {
        int left = height - OtherLines - managers;
        int forNodes = Math.Min(nodes, Math.Max(Least, left / 2));
        return new(forNodes, Math.Max(Least, left - forNodes));
    }
}

/// <summary>The combined resource usage of a service's containers.</summary>
/// <param name="Cpu">In units of one CPU.</param>
/// <param name="MemoryBytes">The current memory usage.</param>
/// <param name="Received">Bytes per second.</param>
/// <param name="Sent">Bytes per second.</param>
internal readonly record struct ServiceUse(double Cpu, long MemoryBytes, double Received, double Sent)
{
    public static ServiceUse Of(IEnumerable<TaskUsage> containers, UsageSnapshot look)
    {
        ServiceUse all = default;
        foreach (TaskUsage usage in containers)
        {
            (double received, double sent) = look.NetworkOf(usage);
            all = new(all.Cpu + look.CpuOf(usage), all.MemoryBytes + usage.MemoryBytes, all.Received + received, all.Sent + sent);
        }

        return all;
    }
}
