using System.Globalization;
using Cluster.Api.V1;
using Cluster.Cli.Problems;
using Cluster.Cli.Scaling;
using Cluster.Client.Explanations;
using Cluster.Client.Nodes;
using Cluster.Client.Services;
using Cluster.Client.Stacks;
using Cluster.Client.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Grpc.Core;
using TaskState = Cluster.Model.States.TaskState;
using VolumeClaim = Cluster.Api.V1.VolumeClaim;

namespace Cluster.Cli.Explanations;

/// <summary><c>explain</c>: shows why a service's tasks are not running, and which nodes could take one.</summary>
internal sealed class ExplainCommand : CliCommand
{
    private readonly Option<bool> _nodes;
    private readonly Option<string[]> _without;
    private readonly Argument<string> _name;

    public ExplainCommand(CliContext context)
        : base(context, "explain", "Explain why tasks of a service or stack are not running, or what would happen if a node failed")
    {
        _nodes = Switch("--nodes", "Also print a line for each node");
        _without = Texts("--without", "Predict what the failure of this NODE would do, and change nothing; exits with 2 for an outage");
        FormatsReport("{{json .Services}}", "-f");
        _name = One("SERVICE", "A service, task or stack: a name such as web or web.2, an id or an id prefix; optional with --without");
        _name.Arity = ArgumentArity.ZeroOrOne;
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        if (flags.GetValue(_without) is { Length: > 0 } failing)
        {
            await ForecastAsync(failing, flags, daemon, ct);
            return;
        }

        string name = flags.GetValue(_name) ?? throw new CliException("name a SERVICE, task or stack, or use --without NODE");
        if (await StackExplanation.FindAsync(daemon, name, ct) is not { } stack)
        {
            ServiceRecord named = (await FindAsync(daemon, name, ct)).ToModel();
            ServiceExplanation alone = await ExplainAsync(named, await ExplainedProblems.ReadAsync(daemon, ct), flags, daemon, isAlone: true, ct);
            await Report.WriteAsync(ExplanationJson.Of(stack: null, [alone]));
            return;
        }

        foreach (string line in StackExplanation.Describe(stack)) await Report.Text.WriteLineAsync(line);
        ExplainedProblems problems = await ExplainedProblems.ReadAsync(daemon, ct);
        Explanation ofStack = new(Report.Text);
        await ofStack.AddAsync(problems, problems.OfStack(stack.Name));
        await ofStack.AddAsync("git", Git.GitText.Explain(stack));
        List<ServiceExplanation> explained = [];
        IEnumerable<Service> services = (await daemon.ListStackServicesAsync(stack, ct)).Select(static row => row.Service);
        foreach (Service service in services.OrderBy(static service => service.Spec.Name, StringComparer.Ordinal))
            explained.Add(await ExplainAsync(service.ToModel(), problems, flags, daemon, isAlone: false, ct));
        await Report.WriteAsync(ExplanationJson.Of(ExplanationJson.Of(stack, ofStack), explained));
    }

    private async Task ForecastAsync(string[] nodes, ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        if (flags.GetValue(_nodes)) throw new CliException("--nodes cannot be combined with --without");
        ForecastFailureRequest request = new() { Nodes = { nodes } };
        if (flags.GetValue(_name) is { } name)
        {
            if (await StackExplanation.FindAsync(daemon, name, ct) is { } stack) request.Stack = stack.Id;
            else request.Service = (await FindAsync(daemon, name, ct)).Id;
        }

        ExitCode = await NodeFailures.ForecastReport.WriteAsync(daemon, request, Report, ct);
    }

    /// <param name="isAlone">Whether the user named this service, and so also wants to know where more tasks would fit.</param>
    private async Task<ServiceExplanation> ExplainAsync(
        ServiceRecord service, ExplainedProblems problems, ParseResult flags, DaemonConnection daemon, bool isAlone, CancellationToken ct)
    {
        List<TaskRecord> tasks = await daemon.ListTasksAsync(service.Id.ToString(), "", ct);
        Model.Health.ServiceHealth health = (await daemon.ReadNodesAsync(ct)).Judge(service, tasks);
        ServiceExplanation found = new(Report.Text, health);
        await Report.Text.WriteLineAsync(
            string.Create(CultureInfo.InvariantCulture, $"service {service.Spec.Name}: {health.Running} of {found.Wanted} tasks running"));
        await found.AddAsync("members", MemberText.Explain(health, tasks));
        await found.AddAsync(problems, problems.OfService(service.Id.ToString()));
        await found.AddAsync(problems, isAlone ? problems.OfRoutes(service.Spec.Name) : []);
        await found.AddAsync("git", isAlone ? await Git.GitText.ExplainAsync(daemon, service.Spec, ct) : []);
        await found.AddAsync("schedule", ScheduledJobText.Explain(service, Context.Time));
        await found.AddAsync("dependencies", await GateText.TellAsync(daemon, service, ct));
        await found.AddAsync("requests", RequestHealthText.Explain(service));
        await found.AddAsync("update", await PausedUpdate.TellAsync(daemon, service, ct));
        await found.AddAsync("strategy", TrialText.Explain(service, Context.Time));
        IReadOnlyList<TaskDiagnosis> troubles = TaskDiagnosis.Of(service, tasks, ClusterTime.FromUtc(Context.Time.GetUtcNow()));
        await found.AddAsync("rollback", await RolledBackUpdate.TellAsync(daemon, service, tasks, troubles, Context.Time, ct));
        await found.AddAsync("scaling", await ScalingReport.TellAsync(daemon, service, Context.Time, ct));
        await found.AddAsync("ports", (await ClosedPorts.ReadAsync(daemon, [service], ct)).Describe(service));
        await found.AddAsync("volumes", await VolumeMoves.DescribeAsync(daemon, service, now: null, ct));
        await found.AddAsync("images", await Images.ImageCopyReport.DescribeAsync(daemon, service.Spec, ct));
        await found.AddAsync("platforms", await PlatformText.DescribeBuiltAsync(daemon, [service.Spec], areBuilt: false, ct));
        await AddTroublesAsync(found, daemon, troubles, ct);
        await found.AddAsync("platforms", await PlatformText.ExplainAsync(daemon, service.Spec, troubles, ct));

        // Placement reasons do not explain a task that has a node and fails there.
        if (!flags.GetValue(_nodes) && (troubles.Count > 0 || !isAlone) && !troubles.Any(static trouble => trouble.WaitsForNode)) return found;
        ExplainPlacementRequest request = new() { Service = service.Id.ToString() };
        ExplainPlacementResponse placement = await daemon.CallAsync(() => daemon.Control.ExplainPlacementAsync(request, daemon.Soon(ct)));
        NodeFit[] fitting = [.. placement.Nodes.Where(static node => node.Obstacles.Count == 0)];
        string names = fitting.Length > 0 ? $": {string.Join(", ", fitting.Select(static node => node.Name))}" : "";
        ListVolumeClaimsRequest volumes = new() { Service = service.Spec.Name };
        IReadOnlyList<Api.V1.VolumeClaim> claims =
            [.. (await WaitingServices.ListAsync(daemon, volumes, ct)).Where(static one => one.IsServiceThere)];
        found.Nodes = placement.Nodes;
        found.Claims = claims;

        // Tasks with data stay with their data, so the list of nodes applies to additional replicas.
        bool isForMore = claims.Any(static claim => claim.Node.Length > 0) && !troubles.Any(static trouble => trouble.WaitsForNode);
        if (isForMore) await WriteAsync(claims.Select(VolumeText.Of));
        string count = Count(fitting.Length, placement.Nodes.Count);
        await Report.Text.WriteLineAsync(
            isForMore ? $"if you scale up, {count} can run it{names}" : $"{count} can run one more task{names}");
        if (fitting.Length < placement.Nodes.Count) await WriteAsync(FiltersOf(placement));
        if (flags.GetValue(_nodes)) await WriteAsync(NodesOf(placement));
        if (!isForMore) await WriteAsync(claims.Select(VolumeText.Of));
        return found;
    }

    private static async Task<Service> FindAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        try
        {
            return (await daemon.GetServiceAsync(name, ct)).Service;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return (await daemon.GetServiceAsync(await ServiceOfTaskAsync(daemon, name, ct), ct)).Service;
        }
    }

    private static async Task<string> ServiceOfTaskAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        try
        {
            GetTaskRequest request = new() { Task = name };
            return (await daemon.CallAsync(() => daemon.Control.GetTaskAsync(request, daemon.Soon(ct)))).Task.ServiceId;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            throw new CliException(await daemon.SuggestServicesAsync(name, ct) ?? $"no such service or task: {name}");
        }
    }

    /// <summary>Among tasks with the same problem, only the first is shown with its output.</summary>
    private async Task AddTroublesAsync(
        ServiceExplanation found, DaemonConnection daemon, IReadOnlyList<TaskDiagnosis> troubles, CancellationToken ct)
    {
        TroubleReport report = new(daemon, Context.Time);
        HashSet<string> told = [];
        foreach (TaskDiagnosis trouble in troubles)
        {
            TaskTrouble read = await report.ReadAsync(trouble, withOutput: told.Add(trouble.Reason), ct);
            found.Troubles.Add(read);
            await found.PrintAsync(report.Tell(read));
        }
    }

    private static IEnumerable<string> FiltersOf(ExplainPlacementResponse placement) => placement.Nodes
        .OrderBy(RankAsExample)
        .SelectMany(static node => node.Obstacles.Select(obstacle => (node.Name, Obstacle: obstacle)))
        .GroupBy(static found => found.Obstacle.Filter, StringComparer.Ordinal)
        .OrderByDescending(static filter => filter.Count()).ThenBy(static filter => filter.Key, StringComparer.Ordinal)
        .Select(static filter => string.Create(
            CultureInfo.InvariantCulture,
            $"{filter.Key}\t{filter.Count()}\t{filter.First().Name}: {filter.First().Obstacle.Detail}\t{filter.First().Obstacle.Remedy}"))
        .Prepend("MISSING\tNODES\tSUCH AS\tWHAT WOULD HELP");

    /// <summary>The advice is about the first node: one with the data comes first, and one that is down last.</summary>
    private static (bool IsDown, bool LacksData, int Obstacles) RankAsExample(NodeFit node) => (
        node.Obstacles.Any(static obstacle => obstacle.Filter == "ready nodes"),
        node.Obstacles.Any(static obstacle => obstacle.Filter.StartsWith("data of volume ", StringComparison.Ordinal)),
        node.Obstacles.Count);

    private static IEnumerable<string> NodesOf(ExplainPlacementResponse placement) => placement.Nodes
        .Select(static node => string.Create(CultureInfo.InvariantCulture, $"{node.Name}\t{node.Active}\t{Describe(node)}"))
        .Prepend("NODE\tTASKS\tONE MORE");

    private static string Describe(NodeFit node) => node.Obstacles.Count == 0
        ? node.Volume.Length > 0 ? $"fits, has the volume {node.Volume}" : "fits"
        : string.Join("; ", node.Obstacles.Select(static obstacle => $"{obstacle.Filter}: {obstacle.Detail}"));

    private static string Count(int fitting, int all) =>
        string.Create(CultureInfo.InvariantCulture, $"{fitting} of {all} {(all == 1 ? "node" : "nodes")}");

    private async Task WriteAsync(IEnumerable<string> lines)
    {
        foreach (string line in TextTable.Align(lines)) await Report.Text.WriteLineAsync(line);
    }
}

/// <summary>Describes where a task's data is.</summary>
internal static class VolumeText
{
    public static string Of(VolumeClaim claim)
    {
        string task = string.Create(CultureInfo.InvariantCulture, $"{claim.Service}.{claim.Slot}");
        string before = claim.FormerNode.Length > 0 ? $"; {claim.FormerNode} had it before" : "";
        string place = claim switch
        {
            { NodeId: "" } => "none yet" + before,
            { Problem: not "" } => claim.Problem,
            { Node: "" } => $"on {claim.FormerNode}, which was removed; {task} waits until the machine rejoins as {claim.FormerNode}",
            _ => $"on {claim.Node}; {task} runs where its data is" + before,
        };
        return $"data of {task} in {MountData.Describe(claim.Volume)}: {place}";
    }
}
