using System.Threading.Channels;
using Cluster.Agent.Metrics;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes;
using Cluster.Metrics;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Runs the agent. One event loop owns the <see cref="AgentCore"/> and its state file; operations, the session and log
/// readers run concurrently and post events. The changes of an event are durable before any of its effects is carried
/// out or reported. Stopping the agent leaves containers running.
/// </summary>
public sealed partial class AgentHost(AgentHostOptions options)
{
    private const int InputLimit = 1024;

    /// <summary>The maximum number of inputs whose changes are stored in one write.</summary>
    private const int BatchLimit = 256;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    /// <summary>A deadline is noticed this late at most when the wall clock jumps forward.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);

    private readonly Channel<LoopInput> _inputs = Channel.CreateBounded<LoopInput>(new BoundedChannelOptions(InputLimit) { SingleReader = true });
    private readonly FinalSyncRunner _finalSync = new(options);
    private volatile SessionRunner? _sessions;
    private volatile bool _isStoring;
    private volatile IReadOnlyList<Model.Volumes.VolumeAssignment>? _volumeAssignments;
    private volatile bool _isMovingVolumes;

    /// <summary>Whether this node is leaving, and a volume has yet to move away from it. Thread-safe.</summary>
    public bool IsMovingVolumes => _isMovingVolumes;

    /// <summary>This node's duties for volumes. Null until a manager has confirmed them. Thread-safe.</summary>
    public IReadOnlyList<Model.Volumes.VolumeAssignment>? VolumeAssignments => _volumeAssignments;

    /// <summary>The address of the manager that this node has a session with. Null if there is none.</summary>
    public string? ConnectedManager => _sessions?.Manager;

    /// <summary>Reports a changed node description to the managers without delay. Thread-safe.</summary>
    public void DescribeNow() => _sessions?.DescribeNow();

    /// <summary>
    /// Runs until the token is cancelled (<see cref="OperationCanceledException"/>) or this node has left the cluster.
    /// May be called only once.
    /// </summary>
    /// <exception cref="NodeRefusedException">The managers no longer accept this node.</exception>
    /// <exception cref="AgentStateException">The state file belongs to another program version, cluster or
    /// node.</exception>
    public async Task RunAsync(CancellationToken ct)
    {
        NodeDescription description = await options.DescribeAsync(ct);
        using AgentStateFile file = AgentStateFile.Open(options.StatePath, new AgentStateIdentity(options.ClusterId, options.NodeId));
        if (file.Damage is not null) LogStateDamaged(options.Logger, options.StatePath, file.Damage);
        AgentCoreOptions node = new()
        {
            NodeId = options.NodeId,
            Os = description.Os,
            Architecture = description.Architecture,
            Allowed = description.AllowedPrivileges,
            ParallelStarts = options.ParallelStarts,
        };
        AgentCore core = new(node, file.Loaded);
        options.Others?.Tasks.Begin(node, core.Statuses);
        options.Insight?.Timelines.KeepOnly(file.Loaded.Statuses.Select(static stored => stored.TaskId));
        AdoptLogs(core);
        LogStarted(options.Logger, options.NodeId, file.Loaded.Statuses.Length, file.Loaded.Version);
        using CancellationTokenSource stopping = CancellationTokenSource.CreateLinkedTokenSource(ct);
        OneOffs.OneOffTasks oneOffs = new(options.Runtime, options.TimeProvider, stopping.Token);
        SessionRunner sessions = new(options, PostAsync, HelloAsync, ListAssignedAsync) { OneOffs = oneOffs };
        OperationRunner operations = new(options, PostAsync, stopping.Token) { ReportNodeAsync = sessions.ReportNodeAsync, OneOffs = oneOffs };
        VolumeRunner volumes = new(options, PostAsync, stopping.Token) { ReportNodeAsync = sessions.ReportNodeAsync };
        _sessions = sessions;
        List<Task> parts =
        [
            Task.Run(() => RunLoopAsync(core, file, operations, volumes, sessions, stopping.Token),
                CancellationToken.None),
            Task.Run(() => sessions.RunAsync(stopping.Token), CancellationToken.None),
        ];
        Task listing = Task.Run(() => ListMachineAsync(stopping.Token), CancellationToken.None);
        Task recording = options.Insight?.RunAsync(ListAssignedAsync, stopping.Token) ?? Task.CompletedTask;
        Task first = await Task.WhenAny(parts);
        await stopping.CancelAsync();
        await Task.WhenAll(parts.Append(listing).Append(recording).Select(ObserveAsync));
        await operations.DrainAsync();
        await volumes.DrainAsync();
        _sessions = null;
        options.Others?.Tasks.End();
        await first; // its exception, or the cancellation, is how this ends
    }

    /// <summary>
    /// Returns the tasks that may legitimately have resources on this node. Works only while <see cref="RunAsync"/>
    /// runs.
    /// </summary>
    public async Task<IReadOnlyList<TaskId>> ListOwnedAsync(CancellationToken ct)
    {
        TaskCompletionSource<IReadOnlyList<TaskId>> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _inputs.Writer.WriteAsync(new LoopInput.OwnedWanted(answer), ct);
        return await answer.Task.WaitAsync(ct);
    }

    /// <summary>Completes when the event loop has taken a turn, has not started yet, or waits for a slow or full disk.</summary>
    public async Task PingAsync(CancellationToken ct)
    {
        Task? answer = null;
        while (_sessions is not null && !_isStoring && answer is not { IsCompleted: true })
        {
            answer ??= ListOwnedAsync(ct);
            await answer.WaitAsync(RetryPeriod, options.TimeProvider, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Writes whether this node is connected to a manager and, while <see cref="RunAsync"/> runs, the containers'
    /// resource usage.
    /// </summary>
    /// <exception cref="RuntimeException">The containers cannot be listed.</exception>
    public async Task WriteMetricsAsync(MetricsText text, CancellationToken ct)
    {
        text.Gauge("cluster_agent_connected", "1 while this node is connected to a manager.", ConnectedManager is null ? 0 : 1);
        if (_sessions is null) return;
        IReadOnlyList<TaskAssignment> assigned = await ListAssignedAsync(ct);
        IReadOnlyList<ContainerFigures> tasks = await ContainerFigures.ReadAsync(
            options.Runtime,
            options.Networks,
            assigned.ToDictionary(
                static task => task.TaskId, task => (ContainerFigures.LabelsOf(task, options.NodeId), task.Template.Network)),
            ct);
        ContainerMetrics.Write(text, [.. tasks, .. options.Others is { } others ? await others.ReadFiguresAsync(ct) : []]);
    }

    /// <summary>
    /// Compares the kernel's network state with the desired state, and repairs it. The network of a task that is just
    /// starting or stopping may be among the repairs. Works only while <see cref="RunAsync"/> runs.
    /// </summary>
    /// <returns>One line for each difference found.</returns>
    /// <exception cref="RuntimeException">A difference could not be repaired.</exception>
    public async Task<IReadOnlyList<string>> VerifyNetworksAsync(CancellationToken ct)
    {
        TaskCompletionSource<IReadOnlyList<string>> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _inputs.Writer.WriteAsync(new LoopInput.NetworksDoubted(answer), ct);
        return await answer.Task.WaitAsync(ct);
    }

    /// <summary>
    /// Starts leaving the cluster: the managers reschedule this node's tasks, and the agent reports when all have
    /// stopped. <see cref="RunAsync"/> returns normally once a manager has acknowledged that report.
    /// </summary>
    public async Task LeaveAsync(CancellationToken ct) => await _inputs.Writer.WriteAsync(new LoopInput.LeaveWanted(), ct);

    /// <summary>
    /// Prepares the machine's shutdown: stops the tasks with replicated volumes, and waits until replicas have their
    /// last writes (<see cref="FinalSyncLimits"/>). The agent must be stopped afterwards. Logs failures, and never throws.
    /// </summary>
    public Task SyncVolumesAsync(CancellationToken ct) => _finalSync.RunAsync(PostAsync, ct);

    private async Task<IReadOnlyList<TaskAssignment>> ListAssignedAsync(CancellationToken ct)
    {
        TaskCompletionSource<IReadOnlyList<TaskAssignment>> answer =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _inputs.Writer.WriteAsync(new LoopInput.AssignedWanted(answer), ct);
        return await answer.Task.WaitAsync(ct);
    }

    private async Task<SessionHello> HelloAsync(NodeDescription description, CancellationToken ct)
    {
        TaskCompletionSource<SessionHello> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _inputs.Writer.WriteAsync(new LoopInput.HelloWanted(description, answer), ct);
        return await answer.Task.WaitAsync(ct);
    }

    private async Task PostAsync(AgentEvent happened, CancellationToken ct) => await _inputs.Writer.WriteAsync(new LoopInput.Happened(happened), ct);

    private async Task RunLoopAsync(
        AgentCore core, AgentStateFile file, OperationRunner operations, VolumeRunner volumes, SessionRunner sessions,
            CancellationToken ct)
    {
        AgentClock clock = new(options.TimeProvider);
        List<AgentStateChange> changes = [];
        List<AgentEffect> effects = [];
        bool isLeaving = false;
        bool isNewSession = false;
        while (true)
        {
            await WaitForInputAsync(core.NextWake, clock, ct);
            Take(core.Handle(AgentEvent.TimeElapsed.Instance, clock.Now()), changes, effects);
            for (int i = 0; i < BatchLimit && _inputs.Reader.TryRead(out LoopInput? input); i++)
            {
                isLeaving |= input is LoopInput.LeaveWanted;
                if (Answer(input, core, operations) is not { } happened) continue;
                if (happened is AgentEvent.OperationEnded ended) operations.Ended(ended.OperationId);
                Take(core.Handle(happened, clock.Now()), changes, effects);

                // The assignments of an older manager lack the stack.
                isNewSession |= happened is AgentEvent.SessionOpened;
                if (!isNewSession || happened is not AgentEvent.Received(_, ManagerMessage.Assignments)) continue;
                AdoptLogs(core);
                isNewSession = false;
            }

            _volumeAssignments = core.VolumeAssignments;
            if (core.ReadyTasks is { } ready) options.UseReadyTasks?.Invoke(ready, core.Primaries);
            _isStoring = true;
            await StoreAsync(file, changes, ct);
            _isStoring = false;
            options.Insight?.Timelines.Record(changes, effects);
            foreach (AgentEffect effect in effects)
            {
                await volumes.PerformAsync(effect);
                Perform(effect, operations, sessions);
            }

            _isMovingVolumes = isLeaving && core.IsMovingVolumes;
            _finalSync.IsNeeded = core.NeedsFinalSync;
            if (isLeaving) sessions.Depart(core.IsIdle);
            options.Others?.Tasks.Follow(core.Statuses);
            changes.Clear();
            effects.Clear();
        }
    }

    private void AdoptLogs(AgentCore core) => options.Logs?.Adopt(core.Assigned.Select(task => Model.Logs.LogSource.Of(task, options.NodeId)));

    private static void Take(AgentStep step, List<AgentStateChange> changes, List<AgentEffect> effects)
    {
        changes.AddRange(step.Changes);
        effects.AddRange(step.Effects);
    }

    private static AgentEvent? Answer(LoopInput input, AgentCore core, OperationRunner operations)
    {
        switch (input)
        {
            case LoopInput.Happened happened:
                return happened.Event;
            case LoopInput.HelloWanted wanted:
                wanted.Answer.TrySetResult(core.Hello(wanted.Description));
                return null;
            case LoopInput.AssignedWanted wanted:
                wanted.Answer.TrySetResult(core.Assigned);
                return null;
            case LoopInput.OwnedWanted wanted:
                wanted.Answer.TrySetResult(core.Owned);
                return null;
            case LoopInput.NetworksDoubted doubted:
                operations.CompareNetworks(doubted.Answer);
                return AgentEvent.NetworksDoubted.Instance;
            default:
                return null;
        }
    }

    private void Perform(AgentEffect effect, OperationRunner operations, SessionRunner sessions)
    {
        switch (effect)
        {
            case AgentEffect.StartOperation start:
                operations.Start(start);
                break;
            case AgentEffect.CancelOperation cancel:
                operations.Cancel(cancel.OperationId);
                break;
            case AgentEffect.ReconcileNetworks reconcile:
                operations.Reconcile(reconcile.Wanted);
                break;
            case AgentEffect.ApplyNetworks apply:
                operations.Apply(apply.Table);
                break;
            case AgentEffect.ApplySiteSecrets sites:
                options.Proxy?.UseSecrets(sites.Secrets);
                break;
            case AgentEffect.ForgetSecrets:
                options.FilesDropped?.Invoke();
                break;
            case AgentEffect.FinalSyncEnded ended:
                _finalSync.Ended(ended.Results);
                break;
            case AgentEffect.LogDecision decided:
                LogDecision(options.Logger, decided.TaskId, decided.Decision);
                break;
            case AgentEffect.Send send:
                sessions.Send(send.Session, send.Message);
                break;
            case AgentEffect.CloseSession close:
                sessions.Close(close.Session, close.Reason);
                break;
        }
    }

    /// <summary>
    /// Blocks the event loop until the changes are durable: a disk that refuses them halts the agent, but not the containers.
    /// </summary>
    private async Task StoreAsync(AgentStateFile file, List<AgentStateChange> changes, CancellationToken ct)
    {
        for (bool isRepeated = false; ; isRepeated = true)
        {
            try
            {
                if (isRepeated) file.Flush();
                else file.Append(changes);
                return;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogNotStored(options.Logger, options.StatePath, e.Message);
            }

            await Task.Delay(RetryPeriod, options.TimeProvider, ct);
        }
    }

    private async Task WaitForInputAsync(ClusterTime? wake, AgentClock clock, CancellationToken ct)
    {
        if (wake is not { } at)
        {
            await _inputs.Reader.WaitToReadAsync(ct);
            return;
        }

        // Timers count in milliseconds. Round up, so that the loop does not spin until the deadline.
        TimeSpan delay = TimeSpan.FromMilliseconds(Math.Ceiling((at - clock.Now()).TotalMilliseconds));
        if (delay <= TimeSpan.Zero) return;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task timer = Task.Delay(delay < LongestWait ? delay : LongestWait, options.TimeProvider, either.Token);
        await Task.WhenAny(_inputs.Reader.WaitToReadAsync(either.Token).AsTask(), timer);
        await either.CancelAsync();
        ct.ThrowIfCancellationRequested();
    }

    private async Task ListMachineAsync(CancellationToken ct)
    {
        while (true)
        {
            try
            {
                IReadOnlyList<RuntimeTask> found = await options.Runtime.ListAsync(ct);
                options.Csi?.Resume(found.Select(static task => task.TaskId));
                await PostAsync(new AgentEvent.MachineListed(found), ct);
                return;
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                LogNotListed(options.Logger, e.Message);
            }

            await Task.Delay(RetryPeriod, options.TimeProvider, ct);
        }
    }

    private static async Task ObserveAsync(Task part)
    {
        try
        {
            await part;
        }
        catch (Exception)
        {
            // The part that ended first determines the result of RunAsync.
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "the agent of node {NodeId} starts with {TaskCount} tasks (assignment version {Version})")]
    private static partial void LogStarted(ILogger logger, NodeId nodeId, int taskCount, ulong version);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "the state file {Path} is damaged ({Damage}) and was renamed to {Path}.damaged; "
            + "containers keep running, and the agent manages them again when a manager sends its assignments")]
    private static partial void LogStateDamaged(ILogger logger, string path, string damage);

    [LoggerMessage(Level = LogLevel.Error, Message =
        "the agent cannot write its state file {Path} and is waiting: {Reason}; containers keep running")]
    private static partial void LogNotStored(ILogger logger, string path, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the agent cannot list the containers of this node and will retry: {Reason}")]
    private static partial void LogNotListed(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "task {TaskId} {Decision}")]
    private static partial void LogDecision(ILogger logger, TaskId taskId, string decision);
}

/// <summary>An input to the event loop that owns the core.</summary>
internal abstract record LoopInput
{
    /// <param name="Answer">Receives the assignments of the tasks on this node.</param>
    public sealed record AssignedWanted(TaskCompletionSource<IReadOnlyList<TaskAssignment>> Answer) : LoopInput;

    public sealed record Happened(AgentEvent Event) : LoopInput;

    public sealed record HelloWanted(NodeDescription Description, TaskCompletionSource<SessionHello> Answer) : LoopInput;

    public sealed record LeaveWanted : LoopInput;

    /// <param name="Answer">Receives the differences that were found and repaired.</param>
    public sealed record NetworksDoubted(TaskCompletionSource<IReadOnlyList<string>> Answer) : LoopInput;

    public sealed record OwnedWanted(TaskCompletionSource<IReadOnlyList<TaskId>> Answer) : LoopInput;
}

/// <summary>
/// The agent's clock: it follows the wall clock, but never goes backwards and never stands still. It jumps forward when
/// the wall clock is ahead; when the wall clock was set back, it runs at half speed until the wall clock has caught up.
/// One thread uses it.
/// </summary>
internal sealed class AgentClock(TimeProvider timeProvider)
{
    /// <summary>Catching up with a larger correction would double every interval and timeout for days.</summary>
    private static readonly TimeSpan MaxCatchUp = TimeSpan.FromHours(3);

    private long _stamp = timeProvider.GetTimestamp();
    private ClusterTime _last = ClusterTime.FromUtc(timeProvider.GetUtcNow());

    public ClusterTime Now()
    {
        long stamp = timeProvider.GetTimestamp();
        TimeSpan elapsed = timeProvider.GetElapsedTime(_stamp, stamp);
        ClusterTime wall = ClusterTime.FromUtc(timeProvider.GetUtcNow());
        _stamp = stamp;
        ClusterTime slow = _last + (_last - wall > MaxCatchUp ? elapsed : elapsed / 2);
        return _last = wall > slow ? wall : slow;
    }
}
