using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;
using Cluster.Model.Volumes;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Runs the core's operations against the runtime and the network driver, each asynchronously, and posts their
/// outcomes. The event loop starts and cancels them. Stopping cancels all operations and leaves containers as they are.
/// </summary>
internal sealed partial class OperationRunner(AgentHostOptions options, Func<AgentEvent, CancellationToken, Task> post, CancellationToken stopping)
{
    private readonly Dictionary<long, (CancellationTokenSource Cancelling, Task Task)> _running = [];
    private readonly NetworkApplier _tables = new(options, stopping);
    private readonly List<TaskCompletionSource<IReadOnlyList<string>>> _comparisons = [];
    private Task _reconciling = Task.CompletedTask;

    /// <summary>Queues a changed node description for the manager, ahead of whatever is reported later.</summary>
    public required Func<CancellationToken, Task> ReportNodeAsync { private get; init; }

    public required OneOffs.OneOffTasks OneOffs { private get; init; }

    public void Start(AgentEffect.StartOperation start)
    {
        CancellationTokenSource cancelling = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task task = Task.Run(() => RunAsync(start, cancelling.Token), CancellationToken.None);
        _running.Add(start.OperationId, (cancelling, task));
    }

    public void Cancel(long operationId)
    {
        if (_running.TryGetValue(operationId, out (CancellationTokenSource Cancelling, Task Task) operation)) operation.Cancelling.Cancel();
    }

    /// <summary>Releases an operation after the event loop has read its outcome.</summary>
    public void Ended(long operationId)
    {
        if (_running.Remove(operationId, out (CancellationTokenSource Cancelling, Task Task) operation)) operation.Cancelling.Dispose();
    }

    public void Apply(NetworkTable table) => _tables.Apply(table);

    /// <summary>Registers a caller that receives the differences found by the next reconciliation.</summary>
    public void CompareNetworks(TaskCompletionSource<IReadOnlyList<string>> answer) => _comparisons.Add(answer);

    public void Reconcile(IReadOnlyList<NetworkRequest> wanted)
    {
        TaskCompletionSource<IReadOnlyList<string>>[] asked = [.. _comparisons];
        _comparisons.Clear();
        _reconciling = Task.Run(() => ReconcileAsync(wanted, asked), CancellationToken.None);
    }

    /// <summary>Waits until all operations have ended. Call it after the token was cancelled.</summary>
    public async Task DrainAsync()
    {
        await Task.WhenAll(_running.Values.Select(operation => operation.Task).Append(_reconciling).Append(_tables.Working));
        Refuse(_comparisons);
        foreach ((CancellationTokenSource cancelling, _) in _running.Values) cancelling.Dispose();
        _running.Clear();
    }

    private async Task RunAsync(AgentEffect.StartOperation start, CancellationToken ct)
    {
        OperationOutcome outcome;
        try
        {
            outcome = await PerformAsync(start.TaskId, start.Operation, ct);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            outcome = OperationOutcome.Cancelled.Instance;
        }
        catch (RuntimeException e)
        {
            LogFailed(options.Logger, start.Operation.GetType().Name, start.TaskId, e.IsTemporary, e.Message);
            outcome = new OperationOutcome.Failed(e.Message, e.IsTemporary, e.TaskCause);
        }
        catch (Exception e) // the edge: a mistake in a runtime must not end the agent
        {
            LogBroken(options.Logger, e, start.Operation.GetType().Name, start.TaskId);
            outcome = new OperationOutcome.Failed($"{e.GetType().Name}: {e.Message}", IsTemporary: true);
        }

        await PostAsync(new AgentEvent.OperationEnded(start.TaskId, start.OperationId, outcome));
    }

    private async Task<OperationOutcome> PerformAsync(TaskId taskId, TaskOperation operation, CancellationToken ct)
    {
        switch (operation)
        {
            case TaskOperation.Prepare prepare:
                if (!prepare.Network.Addresses.IsEmpty) await _tables.Tried.WaitAsync(ct);
                NetworkSandbox network = await options.Networks.AttachAsync(prepare.Network, ct);
                ContainerPlan plan = prepare.Plan.In(network);
                plan = options.Csi?.Prepare(plan, prepare.Plan.CsiMounts) ?? plan;
                HealthCheckConfig? health = await options.Runtime.PrepareAsync(plan, ct);
                if (plan.Container.OneOff is not null) OneOffs.Expect(taskId);

                // The managers learn the identity of a new or arrived volume before the task can write to it.
                if (plan.Container.Mounts.Any(static mount => mount is { Type: MountType.Volume, Source.Length: > 0 }))
                    await ReportNodeAsync(ct);
                return new OperationOutcome.Prepared(health);
            case TaskOperation.FindVolumes wanted:
                return await Task.Run(() => FindVolumes(wanted.Names), ct).WaitAsync(ct);
            case TaskOperation.Start start:
                int pid = await (start.IsOneOff ? OneOffs.StartAsync(taskId, ct) : options.Runtime.StartAsync(taskId, ct));
                return new OperationOutcome.Started(pid, await options.Networks.IsOpenAsync(taskId, start.Ports, ct));
            case TaskOperation.Wait wait:
                ContainerExit exit =
                    await (wait.OneOffStop is { } orphaned ? OneOffs.WaitAsync(taskId, orphaned, ct) : options.Runtime.WaitAsync(taskId, ct));
                await options.Networks.FlushAsync(taskId, ct); // before anybody hears of the end: the ways to the task are closed then
                return new OperationOutcome.Exited(exit);
            case TaskOperation.Check { Ports: { } ports } when !await options.Networks.IsOpenAsync(taskId, ports, ct):
                return new OperationOutcome.Checked(new(HealthResult.NotRun, "it listens on no published or routed port, or only on loopback"));
            case TaskOperation.Check { Plan: { Target: { } target } probe }:
                return new OperationOutcome.Checked(await new NetworkCheckRunner(options, taskId, probe).RunAsync(target, ct));
            case TaskOperation.Check check:
                return new OperationOutcome.Checked(await options.Runtime.CheckHealthAsync(taskId, check.Plan, ct));
            case TaskOperation.FindOpen find:
                bool isOpen = await options.Networks.IsOpenAsync(taskId, find.Ports, ct);
                return new OperationOutcome.Checked(isOpen ? HealthResult.Healthy : new HealthResult(HealthResult.NotRun, ""));
            case TaskOperation.Drain drain:
                return await DrainAsync(taskId, drain, ct);
            case TaskOperation.Refresh refresh:
                await options.Runtime.ReloadSecretsAsync(taskId, refresh.Secrets, ct);
                break;
            case TaskOperation.Stop stop:
                await options.Runtime.StopAsync(taskId, stop.Options, ct);
                break;
            case TaskOperation.Remove { IsForRestart: true }:
                await options.Runtime.RemoveAsync(taskId, ct);
                break;
            case TaskOperation.Remove:
                OneOffs.Remove(taskId);
                await options.Runtime.RemoveAsync(taskId, ct);
                if (options.Csi is { } csi) await csi.RemovedAsync(taskId);
                await options.Networks.DetachAsync(taskId, ct);
                break;
            case TaskOperation.Purge:
                await options.Runtime.RemoveLogsAsync(taskId, ct);
                break;
        }

        return OperationOutcome.Succeeded.Instance;
    }

    private OperationOutcome.VolumesFound FindVolumes(ValueList<string> names)
    {
        IEnumerable<HeldVolume> volumes = names.Select(name => new HeldVolume(name, options.Volumes?.Snapshots.IdentityOf(name) ?? default));
        return new OperationOutcome.VolumesFound([.. volumes.Where(static volume => !volume.Identity.IsNone)]);
    }

    /// <summary>
    /// Applies the newest table first, so that this node does not route connections to a task that it has closed.
    /// </summary>
    private async Task<OperationOutcome> DrainAsync(TaskId taskId, TaskOperation.Drain drain, CancellationToken ct)
    {
        if (drain.Closing is { } closing)
        {
            await _tables.Tried.WaitAsync(ct);
            await options.Networks.CloseAsync(closing, ct);
        }

        int open = await options.Networks.CountConnectionsAsync(taskId, ct);
        TaskClients clients = open == 0 ? TaskClients.None : await options.Networks.ListClientsAsync(taskId, drain.ServiceId, ct);
        return new OperationOutcome.Draining(open, clients);
    }

    private static void Refuse(IEnumerable<TaskCompletionSource<IReadOnlyList<string>>> asked)
    {
        foreach (TaskCompletionSource<IReadOnlyList<string>> answer in asked)
            answer.TrySetException(new RuntimeException("the node's agent was stopped during the operation", IsTemporary: true));
    }

    private async Task ReconcileAsync(IReadOnlyList<NetworkRequest> wanted, TaskCompletionSource<IReadOnlyList<string>>[] asked)
    {
        string? error = null;
        try
        {
            await _tables.Tried.WaitAsync(stopping);
            if (asked.Length == 0)
            {
                await options.Networks.ReconcileAsync(wanted, stopping);
            }
            else
            {
                IReadOnlyList<string> found = await options.Networks.VerifyAsync(wanted, stopping);
                foreach (TaskCompletionSource<IReadOnlyList<string>> answer in asked) answer.TrySetResult(found);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            Refuse(asked);
            return;
        }
        catch (Exception e)
        {
            LogNotReconciled(options.Logger, e);
            error = e.Message;
            foreach (TaskCompletionSource<IReadOnlyList<string>> answer in asked) answer.TrySetException(e);
        }

        await PostAsync(new AgentEvent.NetworksReconciled(error));
    }

    private async Task PostAsync(AgentEvent happened)
    {
        try
        {
            await post(happened, stopping);
        }
        catch (OperationCanceledException)
        {
            // The event loop has ended. The outcome is discovered again after the next start.
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Operation} of task {TaskId} failed (temporary: {IsTemporary}): {Reason}")]
    private static partial void LogFailed(ILogger logger, string operation, TaskId taskId, bool isTemporary, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Operation} of task {TaskId} failed unexpectedly; the agent will retry")]
    private static partial void LogBroken(ILogger logger, Exception exception, string operation, TaskId taskId);

    [LoggerMessage(Level = LogLevel.Error, Message = "the agent could not reconcile the networks of this node and will retry")]
    private static partial void LogNotReconciled(ILogger logger, Exception exception);
}
