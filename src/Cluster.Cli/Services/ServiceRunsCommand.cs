using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;
using JobRun = Cluster.Model.Objects.JobRun;
using JobRunState = Cluster.Model.States.JobRunState;
using JobStatus = Cluster.Model.Objects.JobStatus;
using TaskRecord = Cluster.Model.Objects.TaskRecord;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Cli.Services;

/// <summary><c>service runs</c>: lists the outcomes of a job's recent runs, newest first.</summary>
internal sealed class ServiceRunsCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [
            new("DueAt", "DUE"), new("StartedAt", "STARTED"), new("EndedAt", "ENDED"), new("Took", "TOOK"), new("State", "STATE"),
            new("Succeeded", "SUCCEEDED"), new("Failed", "FAILED"), new("Message", "MESSAGE"),
        ],
        "{{.DueAt}}\t{{.StartedAt}}\t{{.Took}}\t{{.State}}\t{{.Succeeded}}\t{{.Failed}}\t{{.Message}}")
    {
        QuietField = "StartedAt",
    };

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;
    private readonly Argument<string> _service;

    public ServiceRunsCommand(CliContext context)
        : base(context, "runs", "Show the recent runs of a job: when they were due, started and ended, their results, and why any were skipped")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.StartedAt}} {{.State}}'");
        _quiet = Switch("--quiet", "Print only the start times, as 'service logs --since' takes them", "-q");
        _service = One("SERVICE", "Name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        GetServiceResponse answer = await daemon.GetServiceAsync(flags.GetRequiredValue(_service), ct);
        if (answer.Service.ToModel().Job is not { } job)
        {
            string name = answer.Service.Spec.Name;
            throw new CliException($"service {name} is not a job: 'cluster service ps {name}' lists its tasks");
        }

        JobRun? present = job.Present;
        if (present is { State: JobRunState.Running })
            present = WithAttempts(present, (await daemon.ListTasksAsync(answer.Service.Id, "", ct)).Where(job.Includes));
        IEnumerable<JobRun> runs = job.Runs.Reverse().Select(run => present is not null && run.Run == present.Run ? present : run);
        bool isQuiet = flags.GetValue(_quiet);
        if (isQuiet) runs = runs.Where(static run => !run.StartedAt.IsNone);
        await Format.WriteAsync(Output, flags.GetValue(_format), isQuiet, runs.Select(run => Row(run, answer.Counts)));
    }

    /// <summary>The history counts failures when a run ends, but a run whose tasks are retried may never end.</summary>
    private static JobRun WithAttempts(JobRun run, IEnumerable<TaskRecord> tasks)
    {
        TaskRecord[] oldestFirst = [.. tasks.OrderBy(static task => task.Meta.CreatedVersion)];

        // Only the last few tasks of a slot are kept, and the newest knows how many ended before it.
        int failed = oldestFirst.GroupBy(static task => task.Slot)
            .Sum(static slot => Math.Max(slot.Count(HasFailed), slot.Last().EndedBefore + (HasFailed(slot.Last()) ? 1 : 0)));
        string message = oldestFirst.LastOrDefault(HasFailed) is { } last ? $"last failed attempt: {last.Status.Error}" : run.Message;
        return run with { Failed = failed, Message = message };

        static bool HasFailed(TaskRecord task) => task.Status.State is TaskState.Failed or TaskState.Rejected;
    }

    private JsonObject Row(JobRun run, ServiceCounts counts)
    {
        bool goesOn = run.State == JobRunState.Running;
        TimeSpan took = (goesOn ? ClusterTime.FromUtc(Context.Time.GetUtcNow()) : run.EndedAt) - run.StartedAt;
        return new()
        {
            ["DueAt"] = Text(run.DueAt),
            ["StartedAt"] = Text(run.StartedAt),
            ["EndedAt"] = Text(run.EndedAt),
            ["Took"] = run.StartedAt.IsNone ? "" : GoDuration.Format(TimeSpan.FromSeconds(Math.Max(0, (long)took.TotalSeconds))),
            ["State"] = run.State.ToString().ToLowerInvariant(),
            ["Succeeded"] = goesOn ? counts.Completed : run.Succeeded,
            ["Failed"] = run.Failed,
            ["Message"] = run.Message,
        };
    }

    /// <summary>Schedules have a resolution of one second.</summary>
    private static string Text(ClusterTime time) =>
        time.IsNone ? "" : time.ToUtc().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
