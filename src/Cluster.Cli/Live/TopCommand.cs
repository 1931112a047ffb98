using System.Globalization;
using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Cluster.Cli.Nodes;
using Cluster.Model.Objects;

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
        _container = Added(new Argument<string?>(ContainerText.OrTask) { Description = ContainerText.OrTaskForm, Arity = ArgumentArity.ZeroOrOne });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        if (flags.GetValue(_since) is { } since)
        {
            ReadFiguresRequest of =
                new() { Node = flags.GetValue(_node) ?? "", Task = flags.GetValue(_container) ?? "" };
            await FigureTable.WriteAsync(Context, daemon, of, since, format: null, ct);
            return;
        }

        if (flags.GetValue(_node) is not null) throw new CliException("--node needs --since, as in --since 1h");
        if (flags.GetValue(_container) is { } container)
        {
            ExitCode = await ContainerTopCommand.ShowAsync(Context, daemon, container, ct);
            return;
        }

        bool isOnce = flags.GetValue(_noStream);
        Dictionary<string, string> serviceOf = [];
        StandaloneUsage own = new(daemon);
        UsageView view = new(Context, async ending =>
            [.. await UsageView.ReadClusterAsync(daemon, new ReadUsageRequest { Machines = true }, ending), await own.ReadAsync(ending)]);
        await PrintAsync(ending => view.ShowAsync(isOnce, async (look, picture) =>
        {
            if (look.Nodes.Any(node => node.NodeId.Length > 0 && node.Tasks.Any(usage => !serviceOf.ContainsKey(usage.TaskId))))
                serviceOf = (await daemon.ListTasksAsync("", "", ct)).ToDictionary(task => task.Id.ToString(), task => task.ServiceId.ToString());
            IReadOnlyList<Node> nodes = await daemon.ListNodesAsync(ct);
            DescribeManagerResponse raft = await daemon.CallAsync(
                () => daemon.Managers.DescribeManagerAsync(new DescribeManagerRequest(), daemon.Soon(ct)));
            IReadOnlyList<JsonObject> managers = ByName(nodes.Where(node => node.Manager is not null).Select(node => ManagerRow(node, raft)));
            IReadOnlyList<JsonObject> machines = ByName(nodes.Select(node => NodeRow(node, look)));
            IReadOnlyList<JsonObject> services = ServiceRows(await daemon.ListServicesAsync(ct), look, serviceOf, own);
            int errors = look.Nodes.Count(node => node.Error.Length > 0);
            TableRoom room = isOnce || !Context.IsTerminal
                ? TableRoom.Unlimited
                : TableRoom.Share(Context.Height() - errors, managers.Count, machines.Count);
            await Managers.WriteAsync(picture, format: null, quiet: false, managers);
            await WriteAsync(picture, Nodes, machines, room.Nodes);
            await WriteAsync(picture, Services, services, room.Services);
        }, ending), isEndless: false, ct);
    }

    private static async Task WriteAsync(TextWriter picture, ListFormat format, IReadOnlyList<JsonObject> rows, int room)
    {
        await picture.WriteLineAsync();
        await format.WriteAsync(picture, format: null, quiet: false, rows.Take(room));
        if (rows.Count > room) await picture.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"and {rows.Count - room} more"));
    }

    private static JsonObject ManagerRow(Node node, DescribeManagerResponse raft)
    {
        // Only the leader knows the other members' progress.
        RaftMember? member = raft.LeaderMemberId == raft.RaftMemberId ? raft.Members.FirstOrDefault(member => member.NodeId == node.Id) : null;
        return new JsonObject
        {
            ["Name"] = node.Spec.Name,
            ["Status"] = NodeText.ManagerStatus(node),
            ["Lag"] = member is null ? "-" : raft.LastIndex - Math.Min(raft.LastIndex, member.MatchIndex),
        };
    }

    private static JsonObject NodeRow(Node node, UsageSnapshot look)
    {
        NodeUsage? usage = look.Nodes.FirstOrDefault(usage => usage.NodeId == node.Id);
        NodeRecord model = node.ToModel();
        double processors = model.Description.Resources.NanoCpus / 1e9;
        return new JsonObject
        {
            ["Name"] = model.Spec.Name,
            ["Status"] = model.Status.State.ToString(),
            ["Cpu"] = look.CpuOf(node.Id) is { } used && processors > 0 ? HumanText.Percent(Math.Min(1, used / processors)) : "-",
            ["Memory"] = usage?.Machine is { } machine
                ? $"{HumanText.DecimalSize(machine.MemoryBytes)} / {HumanText.DecimalSize(model.Description.Resources.MemoryBytes)}"
                : "-",
            ["Tasks"] = usage is { Error.Length: 0 } ? usage.Tasks.Count : "-",
        };
    }

    /// <summary>Returns the rows, busiest first.</summary>
    private static IReadOnlyList<JsonObject> ServiceRows(
        IReadOnlyList<(Service Service, ServiceCounts Counts)> services, UsageSnapshot look, Dictionary<string, string> serviceOf,
        StandaloneUsage own)
    {
        ILookup<string, TaskUsage> usages =
            look.Nodes.SelectMany(node => node.Tasks).ToLookup(usage => serviceOf.GetValueOrDefault(usage.TaskId, ""), StringComparer.Ordinal);
        return [.. services.Select(row =>
                (row.Service.Spec.Name, Replicas: $"{row.Counts.Running}/{row.Counts.Desired}", Use: ServiceUse.Of(usages[row.Service.Id], look)))
            .Concat(own.UseOf(look).Select(static container => (Name: $"container {container.Name}", Replicas: "-", container.Use)))
            .OrderByDescending(static row => Math.Round(row.Use.Cpu, 3)).ThenBy(static row => row.Name, StringComparer.Ordinal)
            .Select(static row => new JsonObject
            {
                ["Name"] = row.Name,
                ["Replicas"] = row.Replicas,
                ["Cpu"] = HumanText.Percent(row.Use.Cpu),
                ["Memory"] = HumanText.DecimalSize(row.Use.MemoryBytes),
                ["Network"] = $"{HumanText.DecimalSize((long)row.Use.Received)} / {HumanText.DecimalSize((long)row.Use.Sent)}",
            })];
    }

    private static IReadOnlyList<JsonObject> ByName(IEnumerable<JsonObject> rows) =>
        [.. rows.OrderBy(static row => (string)row["Name"]!, StringComparer.Ordinal)];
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
