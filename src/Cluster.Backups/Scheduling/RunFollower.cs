using Cluster.Backups.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Grpc.Core;

namespace Cluster.Backups.Scheduling;

/// <summary>Follows a run of a job whose container runs <c>cluster</c>, as if the command ran here.</summary>
/// <param name="daemon">Any manager.</param>
/// <param name="context">Gets the run's output.</param>
/// <param name="noun">What messages call a run.</param>
internal sealed class RunFollower(DaemonConnection daemon, CliContext context, string noun)
{
    private const string ErrorPrefix = "cluster: ";

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);

    private string _told = "";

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

        string? error = task.Status.State == TaskState.Rejected ? null : await PrintAsync(task, ct);
        JobRun? run = await WaitForEndAsync(job, ct);
        if (run?.State != JobRunState.Completed)
        {
            throw new CliException(error ?? $"the {noun} failed: {run?.Message}");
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

    /// <summary>Prints the task's output, and returns its error message if it has one.</summary>
    private async Task<string?> PrintAsync(TaskRecord task, CancellationToken ct)
    {
        string? error = null;
        try
        {
            await new JobRunner(daemon, context).ReadLogAsync(task, tail: -1, context.Output.WriteLine, TakeError, ct);
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // The job's history tells the result.
        }

        return error;

        void TakeError(string line)
        {
            if (line.StartsWith(ErrorPrefix, StringComparison.Ordinal))
            {
                error = line[ErrorPrefix.Length..];
                return;
            }

            context.Error.WriteLine(line);
        }
    }

    private async Task<JobRun?> WaitForEndAsync(ServiceRecord job, CancellationToken ct)
    {
        while (true)
        {
            ServiceRecord now = await ReadAgainAsync(job, ct);
            JobRun? run = now.Job?.Runs.FirstOrDefault(one => one.Run == job.Job?.Run);
            if (run?.State != JobRunState.Running)
            {
                return run;
            }

            await FindTaskAsync(job, ct);
            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }
}
