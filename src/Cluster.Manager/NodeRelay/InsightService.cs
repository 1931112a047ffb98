using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.NodeRelay;

/// <summary>Combines the nodes' answers about figures, timelines and rules. It keeps nothing between calls.</summary>
internal sealed class InsightService(NodeExec exec, Observed<StoreSnapshot> committed, NodeId self, TimeProvider time)
    : V1.Insight.InsightBase
{
    private const int Minute = 60, Hour = 3600, Day = 86400, UsualPoints = 120, MaxPoints = 360, MaxTimelines = 100;

    private readonly NodeQuestions _nodes = new(exec.ReadAsync, time);

    public override async Task<ReadFiguresResponse> ReadFigures(ReadFiguresRequest request, ServerCallContext context)
    {
        SeriesQuestion series = StepsOf(request, time.GetUtcNow());
        IEnumerable<NodeRecord> nodes = Choose(committed.Current, request, series);
        SortedDictionary<int, UsageFigures> sums = [];
        NodeCoverage coverage = await _nodes.AskAsync(nodes, _ => new() { Series = series }, (_, answer) =>
        {
            foreach (FigurePoint point in answer.Points)
            {
                if (point.Step >= 0 && point.Step < series.Steps && IsSane(point.Figures))
                    sums.At(point.Step).Add(point.Figures);
            }
        }, context.CancellationToken);
        return new ReadFiguresResponse
        {
            FromTicks = series.FromTicks,
            StepSeconds = series.StepSeconds,
            Steps = series.Steps,
            Points = { sums.Select(static sum => new FigurePoint { Step = sum.Key, Figures = sum.Value }) },
            Coverage = coverage,
        };
    }

    public override Task<ReadPresentUsageResponse> ReadPresentUsage(ReadPresentUsageRequest request, ServerCallContext context) =>
        ReadPresentUsageAsync(request, limit: null, context.CancellationToken);

    /// <param name="limit">How long to wait for the nodes, if not as long as usual.</param>
    public async Task<ReadPresentUsageResponse> ReadPresentUsageAsync(ReadPresentUsageRequest request, TimeSpan? limit, CancellationToken ct)
    {
        StoreSnapshot view = committed.Current;
        ILookup<string, ServiceId> ids = view.Services.ToLookup(static one => one.Spec.Name, static one => one.Id);
        ReadPresentUsageResponse usage = new();
        usage.Coverage = await _nodes.AskAsync(view.Nodes, _ => new() { Present = request }, (node, answer) =>
        {
            if (answer.Present is not { } present || !IsSane(present.Machine)) return;
            usage.Nodes[node.Id.ToString()] = present.Machine;
            foreach ((string name, UsageFigures figures) in present.Services.Where(static row => IsSane(row.Value)))
            {
                foreach (ServiceId id in ids[name]) usage.Services.At(id.ToString()).Add(figures);
            }

            foreach ((string id, UsageFigures figures) in present.Tasks.Where(static row => IsSane(row.Value)))
            {
                if (TaskId.TryParse(id, out TaskId known) && view.GetTask(known) is { } task
                    && (task.ServiceId.ToString() == request.TasksOf || task.NodeId.ToString() == request.TasksOf))
                    usage.Tasks.At(id).Add(figures);
            }
        }, limit, ct);
        return usage;
    }

    public override async Task<ReadTimelinesResponse> ReadTimelines(
        ReadTimelinesRequest request, ServerCallContext context)
    {
        if (request.TaskIds.Count > MaxTimelines)
            throw Replies.Refused(ErrorKind.Invalid, $"task_ids: ask for at most {MaxTimelines} tasks at once");
        StoreSnapshot view = committed.Current;
        TaskRecord[] tasks = [.. request.TaskIds.Distinct().Select(id => view.GetTask(IdOf(id))).OfType<TaskRecord>()];
        ILookup<NodeId, string> ids = tasks.ToLookup(static task => task.NodeId, static task => task.Id.ToString());
        Dictionary<string, RecordedStatuses?> told = [];
        await _nodes.AskAsync(
            ids.Where(static node => !node.Key.IsNone).Select(node => view.GetNode(node.Key)).OfType<NodeRecord>(),
            node => new() { Timelines = new() { TaskIds = { ids[node.Id] } } },
            (node, answer) =>
            {
                foreach (string id in ids[node.Id]) told[id] = answer.Timelines.GetValueOrDefault(id);
            },
            context.CancellationToken);
        return new ReadTimelinesResponse
        {
            Timelines = { tasks.Select(task => TaskTimelines.Of(task, told.GetValueOrDefault(task.Id.ToString()))) },
        };

        static TaskId IdOf(string text) => TaskId.TryParse(text, out TaskId id)
            ? id
            : throw Replies.Refused(ErrorKind.Invalid, $"task_ids: '{text}' is not an id");
    }

    public override Task<TraceWaysResponse> TraceWays(TraceWaysRequest request, ServerCallContext context)
    {
        StoreSnapshot view = committed.Current;
        ServiceRecord service = Lookup.Service(view, request.Service).OrThrow();
        NodeRecord? entry = request.Node.Length > 0 ? Lookup.Node(view, request.Node, self).OrThrow() : null;
        return new RequestPathTracer(_nodes, [.. view.Nodes], service, [.. view.TasksOfService(service.Id)])
            .TraceAsync(entry, context.CancellationToken);
    }

    /// <summary>
    /// Steps begin at multiples of their length, so that a chart keeps its shape when it is read again.
    /// </summary>
    internal static SeriesQuestion StepsOf(ReadFiguresRequest request, DateTimeOffset now)
    {
        if (request.Seconds is < 0 or > Day)
            throw Replies.Refused(ErrorKind.Invalid, "seconds: nodes keep metrics for the last 24 hours");
        if (request.Points is < 0 or > MaxPoints)
            throw Replies.Refused(ErrorKind.Invalid, $"points: ask for at most {MaxPoints}");
        int seconds = request.Seconds == 0 ? Hour : request.Seconds;
        int step =
            Minute * (int)Math.Ceiling((double)seconds / (request.Points == 0 ? UsualPoints : request.Points) / Minute);
        int steps = (int)Math.Ceiling((double)seconds / step) + 1;
        long ticks = step * TimeSpan.TicksPerSecond;
        long from = ((now.UtcTicks / ticks) + 1 - steps) * ticks;
        return new SeriesQuestion { FromTicks = from, StepSeconds = step, Steps = steps };
    }

    /// <summary>
    /// Names the subject in the question, and returns the nodes to ask. Any node may have counted requests or have run
    /// an earlier task, so the nodes that have tasks now only come first.
    /// </summary>
    private IEnumerable<NodeRecord> Choose(StoreSnapshot view, ReadFiguresRequest request, SeriesQuestion series)
    {
        if (new[] { request.Node, request.Service, request.Task }.Count(static name => name.Length > 0) > 1)
            throw Replies.Refused(ErrorKind.Invalid, "give only one of node, service and task");
        if (request.Node.Length > 0) return [Lookup.Node(view, request.Node, self).OrThrow()];
        HashSet<NodeId> first = [];
        if (request.Service.Length > 0)
        {
            ServiceRecord service = Lookup.Service(view, request.Service).OrThrow();
            series.ServiceName = service.Spec.Name;
            first.UnionWith(view.TasksOfService(service.Id).Select(static task => task.NodeId));
        }
        else if (request.Task.Length > 0)
        {
            TaskRecord task = Lookup.Task(view, request.Task).OrThrow();
            series.TaskId = task.Id.ToString();
            first.Add(task.NodeId);
        }

        return view.Nodes.OrderByDescending(node => first.Contains(node.Id));
    }

    /// <summary>One node must not spoil the sums of all with an infinite number.</summary>
    private static bool IsSane(UsageFigures? f) => f is not null
        && new[]
        {
            f.Cpus, f.MemoryBytes, f.ReceivedBytes, f.SentBytes, f.ReadBytes, f.WrittenBytes, f.Requests, f.Errors,
            f.MemoryLimitBytes, f.CpuLimit, f.DiskUsedBytes, f.DiskBytes,
        }.All(static value => value is >= 0 and < 1e20f);
}
