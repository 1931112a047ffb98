using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;
using JobRun = Cluster.Model.Objects.JobRun;
using JobRunState = Cluster.Model.States.JobRunState;
using JobStatus = Cluster.Model.Objects.JobStatus;

namespace Cluster.Cli.Services;

/// <summary><c>service runs</c>: lists the outcomes of a job's recent runs, newest first.</summary>
internal sealed class ServiceRunsCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [
            new("DueAt", "DUE"), new("StartedAt", "STARTED"), new("EndedAt", "ENDED"), new("Took", "TOOK"), new("State", "STATE"),
            new("Succeeded", "SUCCEEDED"), new("Failed", "FAILED"), new("Message", "MESSAGE"),
        ],
        "{{.DueAt}}\t{{.StartedAt}}\t{{.Took}}\t{{.State}}\t{{.Succeeded}}\t{{.Failed}}\t{{.Message}}");

    private readonly Option<string> _format;
    private readonly Argument<string> _service;

    public ServiceRunsCommand(CliContext context)
        : base(context, "runs", "Show the recent runs of a job: when they were due, started and ended, their results, and why any were skipped")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.StartedAt}} {{.State}}'");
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

        await Format.WriteAsync(Output, flags.GetValue(_format), quiet: false, job.Runs.Reverse().Select(run => Row(run, answer.Counts)));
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
