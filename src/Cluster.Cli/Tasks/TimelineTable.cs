using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Cluster.Model.Validation;

namespace Cluster.Cli.Tasks;

/// <summary>The table of <c>service ps --timeline</c>: one row for each step of a task.</summary>
internal static class TimelineTable
{
    public const string Help = "--format then accepts the fields ID, Name, Node, Step, Time, After, Took and Detail";

    private const int TasksInCall = 100, DetailLength = 60;

    private static readonly ListFormat Format = new(
        [
            new("ID", "ID"), new("Name", "NAME"), new("Node", "NODE"), new("Step", "STEP"), new("Time", "TIME"),
            new("After", "AFTER"), new("Took", "TOOK"), new("Detail", "DETAIL"),
        ],
        "{{.ID}}\t{{.Name}}\t{{.Node}}\t{{.Step}}\t{{.Time}}\t{{.After}}\t{{.Took}}\t{{.Detail}}");

    public static async Task WriteAsync(
        CliContext context, DaemonConnection daemon, IReadOnlyList<(ServiceRecord Service, TaskRecord Task)> tasks,
        TaskTableFlags flags, CancellationToken ct)
    {
        if (flags.Quiet) throw new CliException("--quiet prints only ids, and cannot be used with --timeline");
        Dictionary<string, string> hosts = flags.NoResolve
            ? []
            : (await daemon.ListNodesAsync(ct)).ToDictionary(node => node.Id, node => node.Spec.Name);
        List<JsonObject> rows = [];
        List<string> partial = [];
        foreach ((ServiceRecord Service, TaskRecord Task)[] some in tasks.DistinctBy(static one => one.Task.Id)
            .Where(one => TaskTable.IsWanted(one.Task, one.Service, hosts, flags.Filter))
            .OrderBy(static one => one.Service.Spec.Name, StringComparer.Ordinal).ThenBy(static one => one.Task.Slot)
            .ThenByDescending(static one => one.Task.Meta.CreatedVersion).Chunk(TasksInCall))
        {
            ReadTimelinesRequest request = new() { TaskIds = { some.Select(static one => one.Task.Id.ToString()) } };
            ILookup<string, TaskTimeline> read =
                (await daemon.CallAsync(() => daemon.Insight.ReadTimelinesAsync(request, daemon.Soon(ct))))
                .Timelines.ToLookup(static timeline => timeline.TaskId);
            foreach ((ServiceRecord service, TaskRecord task) in some)
            {
                if (read[task.Id.ToString()].FirstOrDefault() is not { } timeline) continue;
                string name = TaskName.Short(
                    flags.NoResolve ? service.Id.ToString() : service.Spec.Name, task.Slot, task.SlotNode);
                string node =
                    task.NodeId.IsNone ? "" : hosts.GetValueOrDefault(task.NodeId.ToString(), task.NodeId.ToString());
                rows.AddRange(Rows(timeline, name, node, flags));
                if (timeline.IsPartial) partial.Add(node);
            }
        }

        await Format.WriteAsync(context.Output, flags.Format, quiet: false, rows);
        await context.Output.FlushAsync(ct);
        foreach (string node in partial.Distinct())
        {
            await context.Error.WriteLineAsync(
                $"Steps on node {node} are missing: it does not respond, or it ran the task with an older version.");
        }
    }

    /// <summary>People see the task's name only in its first row. Scripts get it in every row.</summary>
    private static IEnumerable<JsonObject> Rows(
        TaskTimeline timeline, string name, string node, TaskTableFlags flags) =>
        timeline.Steps.Select((step, i) =>
        {
            bool isNamed = i == 0 || !flags.IsForPeople;
            ClusterTime at = new(step.AtTicks);
            string detail = step.Detail.ReplaceLineEndings(" ");
            return new JsonObject
            {
                ["ID"] = !isNamed ? "" : flags.NoTrunc ? timeline.TaskId : HumanText.ShortId(timeline.TaskId),
                ["Name"] = isNamed ? name : "",
                ["Node"] = isNamed ? node : "",
                ["Step"] = step.Name,
                ["Time"] = at.ToUtc().ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
                ["After"] = Duration(step.AtTicks - timeline.Steps[0].AtTicks),
                ["Took"] = i + 1 < timeline.Steps.Count ? Duration(timeline.Steps[i + 1].AtTicks - step.AtTicks) : "",
                ["Detail"] = flags.NoTrunc ? detail : TextRules.Truncate(detail, DetailLength),
            };
        });

    private static string Duration(long ticks) => TimeSpan.FromTicks(ticks) switch
    {
        { TotalSeconds: < 1 } span => string.Create(CultureInfo.InvariantCulture, $"{span.Milliseconds}ms"),
        { TotalMinutes: < 1 } span => string.Create(CultureInfo.InvariantCulture, $"{span.TotalSeconds:0.00}s"),
        { TotalHours: < 1 } span => string.Create(CultureInfo.InvariantCulture, $"{span.Minutes}m{span.Seconds}s"),
        var span => string.Create(CultureInfo.InvariantCulture, $"{(long)span.TotalHours}h{span.Minutes}m"),
    };
}
