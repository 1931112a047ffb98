using System.Text;
using Cluster.Api.V1;
using Cluster.Backups.Restoring;
using Cluster.Client.Doctor;
using Cluster.Model.Objects;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;
using Grpc.Core;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Backups.Volumes;

/// <summary>Runs the jobs of <see cref="BackupRepository"/> in the cluster.</summary>
internal sealed class JobRunner(DaemonConnection daemon, CliContext context)
{
    private const int MaxErrorLines = 5;

    /// <summary>Begins the line with which the engine fails.</summary>
    private const string ErrorPrefix = "cluster: ";

    /// <summary>What restic prints when <see cref="OlderNodeCommand"/> stops it, which then gives the reason.</summary>
    private const string InterruptNotice = "received, cleaning up";

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The list of nodes is too large to read at each poll.</summary>
    private static readonly TimeSpan NodeCheckPeriod = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Restricts a job to a node. Null leaves it as it is.</summary>
    public static ServiceSpec On(ServiceSpec job, string? nodeId) =>
        nodeId is null ? job : job with { Placement = job.Placement with { Constraints = [$"node.id=={nodeId}"] } };

    public string TemporaryName(string verb) => $"volume-{verb}-{daemon.NewName()[^8..]}";

    public async Task<Service> CreateAsync(ServiceSpec job, CancellationToken ct)
    {
        if (ServiceSpecValidator.Validate(job) is { } error)
        {
            throw new CliException(error.Message);
        }

        job = await FitAsync(job, ct);
        CreateServiceResponse response = await daemon.ChangeAsync(
            id => daemon.Control.CreateServiceAsync(new() { Spec = job.ToProto(), RequestId = id }, daemon.Soon(ct)),
            ct
        );
        return response.Service;
    }

    /// <summary>Runs a job once, removes it, and returns what it has printed on standard output.</summary>
    /// <param name="job">A job without a schedule.</param>
    /// <param name="progress">Gets the number of bytes that a restore has written, or is null.</param>
    /// <param name="ct">Stops the job.</param>
    /// <exception cref="CliException">The job has failed.</exception>
    public async Task<string> RunOnceAsync(ServiceSpec job, Action<long>? progress, CancellationToken ct) =>
        (await TryOnceAsync(job, progress, ct)).OutputOrFail();

    /// <summary>The same, but a job that fails is an outcome too.</summary>
    public async Task<JobOutcome> TryOnceAsync(ServiceSpec job, Action<long>? progress, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();

        // A job that an interrupted call has created could not be removed, since its id would be unknown.
        Service service = await CreateAsync(
            job with
            {
                Labels = job.Labels.With(BackupJobs.TemporaryLabel, ""),
            },
            CancellationToken.None
        );
        try
        {
            TaskRecord task = await WaitAsync(service, progress, ct);
            if (task.Status.State != TaskState.Complete)
            {
                return new JobOutcome(task, Output: "", Error: await ExplainAsync(task, ct));
            }

            StringBuilder output = new();
            await ReadLogAsync(task, tail: -1, line => output.Append(line).Append('\n'), static _ => { }, ct);
            return new JobOutcome(task, output.ToString(), Error: null);
        }
        finally
        {
            await RemoveAsync(service, ct);
        }
    }

    public async Task RemoveAsync(Service service, CancellationToken ct)
    {
        using CancellationTokenSource limit = new(RemovalTimeout, context.Time);
        try
        {
            await daemon.ChangeAsync(
                id =>
                    daemon.Control.RemoveServiceAsync(
                        new() { ServiceId = service.Id, RequestId = id },
                        daemon.Soon(limit.Token)
                    ),
                limit.Token
            );

            // Until the job is gone, its secrets and its volume cannot be removed.
            while (!ct.IsCancellationRequested)
            {
                await daemon.GetServiceAsync(service.Id, limit.Token);
                await Task.Delay(PollPeriod, context.Time, limit.Token);
            }
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or CliException)
        {
            // The job is gone, or the managers will remove it. Its own result is what matters.
        }
    }

    private async Task<ServiceSpec> FitAsync(ServiceSpec job, CancellationToken ct)
    {
        // A team's job runs only the engine, and waits for a node that has it.
        if (!BackupJobs.NeedsEngine(job.Container) || job.Labels.Get(Model.Backups.BackupLabels.Stack) is not null)
        {
            return job;
        }

        try
        {
            return BackupJobs.FitTo(job, (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel()));
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // The creation that follows waits for a leader.
            return BackupJobs.ForAnyNode(job);
        }
    }

    private async Task<TaskRecord> WaitAsync(Service service, Action<long>? progress, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task? following = null;
        string told = "";
        long nodesCheckedAt = context.Time.GetTimestamp();
        try
        {
            while (true)
            {
                TaskRecord? task = await FindTaskAsync(service, ct);
                if (task is { Status.State: >= TaskState.Running })
                {
                    following ??= FollowAsync(task, progress, ending.Token);
                }

                if (task is { Status.State: >= TaskState.Complete })
                {
                    ending.CancelAfter(TimeSpan.FromSeconds(1));
                    await following!;
                    return task;
                }

                if (task is { DesiredState: > TaskState.Running, Status.State: TaskState.Running })
                {
                    await RequireNodeUpAsync(task, ct);
                }

                bool isNodeCheckDue = context.Time.GetElapsedTime(nodesCheckedAt) >= NodeCheckPeriod;
                if (isNodeCheckDue && task is { Status: { State: TaskState.Pending, Error.Length: > 0 } })
                {
                    await RequireNodeThatStartsTasksAsync(service, ct);
                    nodesCheckedAt = context.Time.GetTimestamp();
                }

                if (task is { Status.Error.Length: > 0 } && task.Status.Error != told)
                {
                    told = task.Status.Error;
                    await context.Error.WriteLineAsync($"job {service.Spec.Name} waits: {told}");
                }

                await Task.Delay(PollPeriod, context.Time, ct);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await (following ?? Task.CompletedTask);
        }
    }

    /// <summary>Returns null while the job has no task, or the cluster has no leader.</summary>
    private async Task<TaskRecord?> FindTaskAsync(Service service, CancellationToken ct)
    {
        try
        {
            List<TaskRecord> tasks = await daemon.ListTasksAsync(service.Id, "", ct);
            if (tasks.Count == 0)
            {
                // Fails if somebody has removed the job.
                await daemon.GetServiceAsync(service.Id, ct);
            }

            return tasks.MaxBy(static task => task.Meta.CreatedVersion);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            return null;
        }
    }

    /// <summary>A task on a node that is down never reports its end.</summary>
    private async Task RequireNodeUpAsync(TaskRecord task, CancellationToken ct)
    {
        NodeRecord? node = (await daemon.ListNodesAsync(ct))
            .Select(static one => one.ToModel())
            .FirstOrDefault(one => one.Id == task.NodeId);
        if (node is null or { Status.State: Model.States.NodeState.Down })
        {
            throw new CliException($"restic failed: its node {node?.Name ?? task.NodeId.ToString()} is down");
        }
    }

    /// <summary>
    /// Ends the wait for a task that the scheduler cannot place, if its nodes need a repair, as with a full disk. The
    /// job's time limit begins only when it runs.
    /// </summary>
    private async Task RequireNodeThatStartsTasksAsync(Service service, CancellationToken ct)
    {
        NodeRecord[] candidates;
        try
        {
            candidates =
            [
                .. (await daemon.ListNodesAsync(ct))
                    .Select(static node => node.ToModel())
                    .Where(static node => node.Status.State != Model.States.NodeState.Down)
                    .Where(node => !Constraints.UnmetOn(node, service.Spec.Placement?.Constraints ?? []).Any()),
            ];
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // The job outlasts an election.
            return;
        }

        NodeRecord[] obstructed = [.. candidates.Where(static node => node.IsObstructed)];
        bool hasUsableNode = candidates.Any(static node =>
            node is { IsObstructed: false, Spec.Availability: Model.States.NodeAvailability.Active }
        );
        if (obstructed.Length > 0 && !hasUsableNode)
        {
            throw new CliException($"restic did not run: {string.Join(' ', HostWarnings.Describe(obstructed))}");
        }
    }

    /// <summary>Passes on the notes and the progress of a job.</summary>
    private async Task FollowAsync(TaskRecord task, Action<long>? progress, CancellationToken ct)
    {
        try
        {
            await ReadLogAsync(task, tail: -1, static _ => { }, Show, ct);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException)
        {
            // The state of the task tells the result.
        }

        void Show(string line)
        {
            if (line.StartsWith(BackupJobLayout.NotePrefix, StringComparison.Ordinal))
            {
                context.Error.WriteLine(line);
            }
            else if (
                IsProgress(line) && long.TryParse(line.AsSpan(BackupJobLayout.ProgressPrefix.Length), out long bytes)
            )
            {
                progress?.Invoke(bytes);
            }
        }
    }

    private async Task<string> ExplainAsync(TaskRecord task, CancellationToken ct)
    {
        if (task.Status.State == TaskState.Rejected || task.Status.ExitCode is null)
        {
            return $"restic did not run: {(task.Status.Error.Length > 0 ? task.Status.Error : task.Status.Message)}";
        }

        List<string> lines = [];
        try
        {
            await ReadLogAsync(task, tail: 10 * MaxErrorLines, static _ => { }, lines.Add, ct);
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // The exit code is all that is known.
        }

        if (lines.FindLast(static line => line.StartsWith(ErrorPrefix, StringComparison.Ordinal)) is { } ofEngine)
        {
            return $"restic failed: {ofEngine[ErrorPrefix.Length..]}";
        }

        string[] last =
        [
            .. lines
                .Where(static line => !string.IsNullOrWhiteSpace(line) && !IsProgress(line))
                .Where(static line => !line.EndsWith(InterruptNotice, StringComparison.Ordinal)),
        ];
        return $"restic failed: {(last.Length > 0 ? ResticErrors.Summarize(last, MaxErrorLines) : task.Status.Error)}";
    }

    private static bool IsProgress(string line) =>
        line.StartsWith(BackupJobLayout.ProgressPrefix, StringComparison.Ordinal);

    /// <summary>Reads the lines of a task until it has ended.</summary>
    public async Task ReadLogAsync(
        TaskRecord task,
        int tail,
        Action<string> output,
        Action<string> error,
        CancellationToken ct
    )
    {
        SubscribeLogsRequest request = new()
        {
            TaskId = task.Id.ToString(),
            Tail = tail,
            Follow = true,
        };
        using AsyncServerStreamingCall<LogBatch> log = daemon.Logs.SubscribeLogs(request, cancellationToken: ct);
        using MemoryStream outputLine = new();
        using MemoryStream errorLine = new();
        await foreach (LogBatch batch in log.ResponseStream.ReadAllAsync(ct))
        {
            foreach (LogLine part in batch.Lines)
            {
                bool isError = part.Stream == Api.V1.LogStream.Stderr;
                MemoryStream line = isError ? errorLine : outputLine;
                part.Data.WriteTo(line);
                if (!part.GoesOn)
                {
                    (isError ? error : output)(Encoding.UTF8.GetString(line.ToArray()));
                    line.SetLength(0);
                }
            }
        }

        if (outputLine.Length > 0)
        {
            output(Encoding.UTF8.GetString(outputLine.ToArray()));
        }
    }
}

/// <param name="Task">The job's task, which has ended.</param>
/// <param name="Output">What it has printed on standard output.</param>
/// <param name="Error">Why it has failed, or null.</param>
internal sealed record JobOutcome(TaskRecord Task, string Output, string? Error)
{
    public string OutputOrFail() => Error is null ? Output : throw new CliException(Error);
}
