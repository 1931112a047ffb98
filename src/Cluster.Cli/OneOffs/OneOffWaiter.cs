using Cluster.Model.Objects;
using Cluster.Model.States;
using Grpc.Core;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Cli.OneOffs;

/// <summary>Waits until the container of a one-off task is prepared, or says why it will not be.</summary>
internal sealed class OneOffWaiter(CliContext context, DaemonConnection daemon, Api.V1.Service job)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>A node may be about to report a new volume, or to come back.</summary>
    private static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(5);

    /// <summary>For a node that retries, a volume that is moving, and an election.</summary>
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(40);

    private long? _firstErrorAt;
    private string _shownError = "";

    /// <summary>Returns the task's id.</summary>
    public async Task<string> WaitAsync(CancellationToken ct)
    {
        while (true)
        {
            if (await ReadTaskAsync(ct) is { } task && IsPrepared(task))
            {
                return task.Id.ToString();
            }

            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    private static CliException NotStarted(string reason, int? exitCode = null) =>
        new($"the command was not started: {reason}", exitCode);

    /// <summary>Returns null if there is no task yet, or the managers do not answer at the moment.</summary>
    private async Task<TaskRecord?> ReadTaskAsync(CancellationToken ct)
    {
        try
        {
            List<TaskRecord> tasks = await daemon.ListTasksAsync(job.Id, "", ct);
            if (
                tasks.Count == 0
                && await daemon.FindServiceAsync(job.Id, daemon.Soon(ct)) is null or { Removing: true }
            )
            {
                throw NotStarted("the task or its service was removed");
            }

            // The managers replace a task whose volume has moved before it could start.
            return tasks.MaxBy(static task => task.Meta.CreatedVersion);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && !HasFailedFor(RetryTimeout))
        {
            return null;
        }
    }

    private bool IsPrepared(TaskRecord task)
    {
        TaskStatus status = task.Status;
        if (status.State.IsTerminal() && status.Error.Length > 0)
        {
            throw NotStarted(status.Error, ProgramExit.OfFailedStart(status.Error));
        }

        if (status.State.IsTerminal() || task.DesiredState > TaskState.Running)
        {
            throw NotStarted("the task or its service was removed, or its node became unavailable");
        }

        if (status.Error.Length > 0)
        {
            CheckError(task);
            return false;
        }

        return status.State >= TaskState.Ready;
    }

    private void CheckError(TaskRecord task)
    {
        string error = task.Status.Error;
        bool hasNoPlace = task.NodeId.IsNone && task.Status.Cause != Model.Health.TaskCause.AwaitingVolume;
        if (HasFailedFor(hasNoPlace ? PlacementTimeout : RetryTimeout))
        {
            bool mayLackVolume = hasNoPlace && error.Contains("volume", StringComparison.Ordinal);
            bool needsHint = mayLackVolume && !error.Contains("--no-volumes", StringComparison.Ordinal);
            throw NotStarted(needsHint ? $"{error}; --no-volumes runs the command without the volumes" : error);
        }

        if (!hasNoPlace && error != _shownError)
        {
            context.Error.WriteLine($"waiting: {error}");
            _shownError = error;
        }
    }

    /// <summary>Counts from the first error, because each retry clears the task's error for a moment.</summary>
    private bool HasFailedFor(TimeSpan timeout)
    {
        _firstErrorAt ??= context.Time.GetTimestamp();
        return context.Time.GetElapsedTime(_firstErrorAt.Value) >= timeout;
    }
}
