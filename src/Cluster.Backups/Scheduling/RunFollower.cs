using Cluster.Model.Objects;
using Cluster.Model.States;

namespace Cluster.Backups.Scheduling;

/// <summary>Follows a run of a job whose container runs <c>cluster</c>, as if the command ran here.</summary>
/// <param name="daemon">Any manager.</param>
/// <param name="context">Gets the run's output.</param>
/// <param name="noun">What messages call a run.</param>
internal sealed class RunFollower(DaemonConnection daemon, CliContext context, string noun)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);

    private string _told = "";

    /// <summary>Also gets each line of the run's standard output.</summary>
    public Action<string>? OnOutput { get; init; }

    /// <summary>Gets the job and the followed run when that has ended, with or without success.</summary>
    public Action<ServiceRecord, JobRun>? OnEnd { get; init; }

    public async Task WaitUntilIdleAsync(ServiceRecord job, CancellationToken ct)
    {
        // A new run would stop the active one, which may be almost done.
        if (job.Job?.Present is { State: JobRunState.Running })
        {
            await context.Error.WriteLineAsync($"Waiting for the {noun} that is already running");
            await WaitForEndAsync(job, ct);
        }
    }

    /// <exception cref="CliException">The job's present run has not succeeded.</exception>
    public async Task FollowAsync(ServiceRecord job, CancellationToken ct)
    {
        TaskRecord? task;
        while ((task = await FindTaskAsync(job, ct)) is not { Status.State: >= TaskState.Running })
        {
            await Task.Delay(PollPeriod, context.Time, ct);
        }

        RunOutput output = new(daemon, context, task) { OnOutput = OnOutput };
        if (task.Status.State != TaskState.Rejected)
        {
            await output.FollowAsync(ct);
        }

        (ServiceRecord ended, JobRun? run) = await WaitForEndAsync(job, ct);
        if (run is not null)
        {
            OnEnd?.Invoke(ended, run);
        }

        await output.CatchUpAsync(ct);
        if (run?.State != JobRunState.Completed)
        {
            throw new CliException(output.Error ?? $"the {noun} failed: {run?.Message}");
        }
    }

    /// <summary>Returns the newest task of the job's run, and says why it waits.</summary>
    private async Task<TaskRecord?> FindTaskAsync(ServiceRecord job, CancellationToken ct)
    {
        List<TaskRecord> tasks = await Outages.RetryAsync(
            () => daemon.ListTasksAsync(job.Id.ToString(), "", ct),
            daemon.Clock,
            ct
        );
        TaskRecord? task = tasks.Where(job.Job!.Includes).MaxBy(static one => one.Meta.CreatedVersion);
        if (task is null)
        {
            // This fails if the schedule was removed.
            await ReadAgainAsync(job, ct);
        }
        else if (task.Status is { State: < TaskState.Running, Error.Length: > 0 } && task.Status.Error != _told)
        {
            _told = task.Status.Error;
            await context.Error.WriteLineAsync($"job {job.Spec.Name} waits: {_told}");
        }

        return task;
    }

    private async Task<ServiceRecord> ReadAgainAsync(ServiceRecord job, CancellationToken ct) =>
        (
            await Outages.RetryAsync(() => daemon.GetServiceAsync(job.Id.ToString(), ct), daemon.Clock, ct)
        ).Service.ToModel();

    private async Task<(ServiceRecord Job, JobRun? Run)> WaitForEndAsync(ServiceRecord job, CancellationToken ct)
    {
        while (true)
        {
            ServiceRecord now = await ReadAgainAsync(job, ct);
            JobRun? run = now.Job?.Runs.FirstOrDefault(one => one.Run == job.Job?.Run);
            if (run?.State != JobRunState.Running)
            {
                return (now, run);
            }

            await FindTaskAsync(job, ct);
            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }
}
