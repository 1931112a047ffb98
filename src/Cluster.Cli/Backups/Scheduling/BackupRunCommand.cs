using Cluster.Cli.Volumes.Backups;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Grpc.Core;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary><c>backup run</c>: starts a run of the scheduled job, and shows its output until it has ended.</summary>
internal sealed class BackupRunCommand(CliContext context)
    : CliCommand(context, "run", "Make a backup now, with the settings of the schedule, and wait for it")
{
    private const string ErrorPrefix = "cluster: ";

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);

    private string _told = "";

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ServiceRecord job = await BackupSchedule.RequireJobAsync(daemon, ct);
        if (await BackupStatusCommand.FindRestoreAsync(daemon, ct) is { } restore)
        {
            throw new CliException(restore);
        }

        await WaitTimeout.WaitAsync(
            Context,
            timeout: null,
            "the backup: 'cluster backup status' shows its result",
            token => BackUpAsync(daemon, job, token),
            ct
        );
    }

    private async Task BackUpAsync(DaemonConnection daemon, ServiceRecord job, CancellationToken ct)
    {
        // A new run would stop the active one, which may be almost done.
        if (job.Job?.Present is { State: JobRunState.Running })
        {
            await Context.Error.WriteLineAsync("Waiting for the backup that is already running");
            await WaitForEndAsync(daemon, job, ct);
        }

        string id = job.Id.ToString();
        job = (
            await ServiceChange.UpdateAsync(
                daemon,
                id,
                static spec => spec with { ForceUpdate = spec.ForceUpdate + 1 },
                ct
            )
        ).ToModel();
        TaskRecord? task;
        while ((task = await FindTaskAsync(daemon, job, ct)) is not { Status.State: >= TaskState.Running })
        {
            await Task.Delay(PollPeriod, Context.Time, ct);
        }

        string? error = task.Status.State == TaskState.Rejected ? null : await FollowAsync(daemon, task, ct);
        JobRun? run = await WaitForEndAsync(daemon, job, ct);
        if (run?.State != JobRunState.Completed)
        {
            throw new CliException(error ?? $"the backup failed: {run?.Message}");
        }
    }

    /// <summary>Returns the newest task of the job's run, and says why it waits.</summary>
    private async Task<TaskRecord?> FindTaskAsync(DaemonConnection daemon, ServiceRecord job, CancellationToken ct)
    {
        List<TaskRecord> tasks = await daemon.ListTasksAsync(job.Id.ToString(), "", ct);
        TaskRecord? task = tasks.Where(job.Job!.Includes).MaxBy(static one => one.Meta.CreatedVersion);
        if (task is null)
        {
            // This fails if the schedule was removed.
            await daemon.GetServiceAsync(job.Id.ToString(), ct);
        }
        else if (task.Status is { State: < TaskState.Running, Error.Length: > 0 } && task.Status.Error != _told)
        {
            _told = task.Status.Error;
            await Context.Error.WriteLineAsync($"job {job.Spec.Name} waits: {_told}");
        }

        return task;
    }

    /// <summary>Prints the task's output, and returns its error message if it has one.</summary>
    private async Task<string?> FollowAsync(DaemonConnection daemon, TaskRecord task, CancellationToken ct)
    {
        string? error = null;
        try
        {
            await new JobRunner(daemon, Context).ReadLogAsync(task, tail: -1, Output.WriteLine, TakeError, ct);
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

            Context.Error.WriteLine(line);
        }
    }

    private async Task<JobRun?> WaitForEndAsync(DaemonConnection daemon, ServiceRecord job, CancellationToken ct)
    {
        while (true)
        {
            ServiceRecord now = (await daemon.GetServiceAsync(job.Id.ToString(), ct)).Service.ToModel();
            JobRun? run = now.Job?.Runs.FirstOrDefault(one => one.Run == job.Job?.Run);
            if (run?.State != JobRunState.Running)
            {
                return run;
            }

            await FindTaskAsync(daemon, job, ct);
            await Task.Delay(PollPeriod, Context.Time, ct);
        }
    }
}
