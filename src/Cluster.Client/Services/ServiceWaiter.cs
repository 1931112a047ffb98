using Cluster.Api.V1;
using Cluster.Client.Doctor;
using Cluster.Client.Explanations;
using Cluster.Model.Ids;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Grpc.Core;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Client.Services;

/// <summary>
/// Waits until a service matches its spec and, unless that is proven, stays so for a moment. It follows the watch
/// service, and falls back to polling if the watch is unavailable or breaks.
/// </summary>
internal sealed class ServiceWaiter(DaemonConnection daemon, CliContext context, IProgressDisplay display)
{
    /// <summary>
    /// A container that exits at once must not count as running, and a task whose replacement is not listed yet must
    /// not count as the last.
    /// </summary>
    private static readonly TimeSpan StableFor = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    private const int OftenEnough = 5;

    /// <summary>Set for a new service, whose port all nodes open a moment after its first task runs.</summary>
    private bool _opensPort;
    private bool _isScaling;

    /// <summary>The warning of an update that had completed before the wait is no news.</summary>
    private bool _hasSeenUpdate;
    private long? _settledSince;
    private UpdateOutcome _outcome = new(isForward: false, []);

    private TroubleReport? _report;

    /// <summary>
    /// The number of consecutive exits at which a crash loop is reported next: at the first, then less and less often.
    /// </summary>
    private int _tellAt = 1;

    /// <summary>The task whose last lines have already been shown.</summary>
    private TaskId _told;

    /// <summary>Waits for each service that a command changed, in turn.</summary>
    /// <param name="daemon">Any manager.</param>
    /// <param name="context">Receives the progress.</param>
    /// <param name="isQuiet">Suppresses the progress.</param>
    /// <param name="changed">The services after the change.</param>
    /// <param name="timeout">The timeout for all services together, or null for none.</param>
    /// <param name="ct">Cancels the wait, but not the change.</param>
    public static Task WaitAsync(
        DaemonConnection daemon, CliContext context, bool isQuiet, IReadOnlyList<Service> changed, TimeSpan? timeout, CancellationToken ct) =>
        WaitAsync(daemon, context, isQuiet, isScaling: false, changed, timeout, ct);

    /// <summary>Waits for services whose replica count was changed, but not for an update that a dependency holds back.</summary>
    public static Task WaitForScalingAsync(
        DaemonConnection daemon, CliContext context, IReadOnlyList<Service> changed, TimeSpan? timeout, CancellationToken ct) =>
        WaitAsync(daemon, context, isQuiet: false, isScaling: true, changed, timeout, ct);

    private static Task WaitAsync(
        DaemonConnection daemon, CliContext context, bool isQuiet, bool isScaling, IReadOnlyList<Service> changed, TimeSpan? timeout,
        CancellationToken ct)
    {
        string names = string.Join(' ', changed.Select(service => service.Spec.Name));
        return WaitTimeout.WaitAsync(context, timeout, $"the operation: 'cluster service ps {names}' shows the progress", WaitForEachAsync, ct);

        async Task WaitForEachAsync(CancellationToken ending)
        {
            foreach (Service service in changed)
            {
                if (BeginsLater(service))
                {
                    new ProgressDisplay(context, isQuiet).Finish(service.Job.NextAtTicks > 0
                        ? $"service {service.Spec.Name} runs next at {HumanText.Minute(new ClusterTime(service.Job.NextAtTicks))}"
                        : $"service {service.Spec.Name} runs when it is changed, or updated with --force");
                    continue;
                }

                ServiceWaiter waiter = new(daemon, context, new ProgressDisplay(context, isQuiet))
                {
                    _isScaling = isScaling,
                    _hasSeenUpdate = service.Update?.State == UpdateState.Updating,
                };
                if (service.Update is { State: UpdateState.Updating or UpdateState.RollbackStarted } update)
                    waiter._outcome = new(update.State == UpdateState.Updating, (await daemon.ListRevisionsAsync(service.Id, ending)).Revisions);
                waiter._opensPort =
                    service.Meta.Version == service.Meta.CreatedVersion && service.Spec.Ports.Any(static port => port.Mode == PublishMode.Ingress);
                await waiter.WaitAsync(service.Id, ending);
            }
        }
    }

    /// <summary>Whether the service is a scheduled job for which the change has not started a run.</summary>
    private static bool BeginsLater(Service service) =>
        service.Job is { } job && (job.Run == 0 || (job.NextAtTicks > 0 && job.Run != service.Meta.Version));

    public async Task WaitAsync(string serviceId, CancellationToken ct)
    {
        bool isWatching = true;
        while (!await (isWatching ? WatchAsync(serviceId, ct) : PollAsync(serviceId, ct))) isWatching = false;
    }

    /// <summary>Returns true once the service has converged, or false if the watch ends first.</summary>
    private async Task<bool> WatchAsync(string serviceId, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        WatchRequest request = new() { ServiceId = serviceId, Kinds = { WatchKind.Service, WatchKind.Task, WatchKind.Node } };
        using AsyncServerStreamingCall<WatchBatch> watch = daemon.Watch.Watch(request, cancellationToken: ending.Token);
        try
        {
            // The first batch confirms that the watch has started, so a list taken after it misses nothing.
            if (!await watch.ResponseStream.MoveNext(ct)) return false;
            ServiceProgress progress = await LoadAsync(serviceId, ct);
            Task<bool> next = watch.ResponseStream.MoveNext(ct);
            while (!await IsStableAsync(progress, ct))
            {
                await Task.WhenAny(next, Task.Delay(PollPeriod, context.Time, ct));
                ct.ThrowIfCancellationRequested();
                if (!next.IsCompleted) continue;
                if (!await next) return false;
                Apply(progress, watch.ResponseStream.Current);
                next = watch.ResponseStream.MoveNext(ct);
            }

            await ending.CancelAsync();
            return true;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Polls once. Returns false if the service has not converged.</summary>
    private async Task<bool> PollAsync(string serviceId, CancellationToken ct)
    {
        ServiceProgress progress = await LoadAsync(serviceId, ct);
        if (await IsStableAsync(progress, ct)) return true;
        await Task.Delay(PollPeriod, context.Time, ct);
        return false;
    }

    private async Task<ServiceProgress> LoadAsync(string serviceId, CancellationToken ct)
    {
        GetServiceResponse service = await daemon.GetServiceAsync(serviceId, ct);
        IEnumerable<NodeRecord> nodes = (await daemon.ListNodesAsync(ct)).Select(node => node.ToModel());
        return new ServiceProgress(service.Service.ToModel(), await daemon.ListTasksAsync(serviceId, "", ct), nodes) { IsOfScaling = _isScaling };
    }

    private static void Apply(ServiceProgress progress, WatchBatch batch)
    {
        foreach (WatchEvent change in batch.Events)
        {
            switch (change.ObjectCase)
            {
                case WatchEvent.ObjectOneofCase.Task when change.Deleted:
                    progress.Delete(TaskId.Parse(change.Task.Id));
                    break;
                case WatchEvent.ObjectOneofCase.Task:
                    progress.Put(change.Task.ToModel());
                    break;
                case WatchEvent.ObjectOneofCase.Node when change.Deleted:
                    progress.Delete(NodeId.Parse(change.Node.Id));
                    break;
                case WatchEvent.ObjectOneofCase.Node:
                    progress.Put(change.Node.ToModel());
                    break;
                case WatchEvent.ObjectOneofCase.Service when change.Deleted:
                    progress.DeleteService();
                    break;
                case WatchEvent.ObjectOneofCase.Service:
                    progress.Put(change.Service.ToModel());
                    break;
            }
        }
    }

    private async Task<bool> IsStableAsync(ServiceProgress progress, CancellationToken ct)
    {
        try
        {
            if (IsStable(progress)) return true;
        }
        catch (CliException)
        {
            await TellEndAsync(progress, ct);
            throw;
        }

        await TellLoopAsync(progress, ct);
        return false;
    }

    /// <summary>Reports a crash loop. Otherwise the user would wait in silence for a program that never runs.</summary>
    private async Task TellLoopAsync(ServiceProgress progress, CancellationToken ct)
    {
        // The first failure of an update usually ends the wait, and is reported then.
        int first = progress.Service.Update is { IsGoingOn: true } ? OftenEnough : 1;
        TaskDiagnosis? worst = TaskDiagnosis.Of(progress.Service, progress.Tasks, ClusterTime.FromUtc(context.Time.GetUtcNow()))
            .Where(trouble => trouble is { IsOver: false, IsUndecided: false, Task.Status.State: not TaskState.Running }
                && trouble.Ended?.Template == progress.Service.Template)
            .MaxBy(static trouble => trouble.Ends);
        if (worst is null || worst.Ends < Math.Max(first, _tellAt)) return;
        bool isLoop = worst.Ends >= OftenEnough && _tellAt <= OftenEnough;
        (_tellAt, _told) = (Math.Max(OftenEnough, worst.Ends * 2), worst.Ended!.Id);
        _report ??= new TroubleReport(daemon, context.Time);
        List<string> lines = [.. await _report.TellAsync(worst, withOutput: true, ct)];
        if (isLoop) lines.Add("  the cluster keeps trying: Ctrl-C stops waiting, but does not stop the service");
        display.Say(lines);
    }

    /// <summary>Prints the output of the task that ended the wait.</summary>
    private async Task TellEndAsync(ServiceProgress progress, CancellationToken ct)
    {
        bool isRecent = _hasSeenUpdate || progress.Service.Gate is not null;
        if (isRecent && Model.Objects.DependencyGate.FindFailed(progress.Service) is not null)
        {
            display.Say(await GateText.TellFailedAsync(daemon, progress.Service, ct));
            return;
        }

        ClusterTime since = progress.Service.Update?.StartedAt ?? default;
        TaskRecord? last = progress.Tasks.Where(task => task.Status.State is TaskState.Failed or TaskState.Complete && task.Status.Since >= since)
            .MaxBy(static task => task.Status.Since);
        if (progress.IsRemoved || progress.Service.Removing || last is null || last.Id == _told) return;
        display.Say(await LastLines.TellAsync(daemon, progress.Service.Spec.Name, last, ct));
    }

    private bool IsStable(ServiceProgress progress)
    {
        if (progress.IsRemoved || progress.Service.Removing)
            throw new CliException($"service {progress.Service.Spec.Name} was removed in the meantime");
        if (progress.Service.IsRunSkipped)
        {
            display.Finish($"{progress.Service.Spec.Name} {GateText.Skipped}");
            return true;
        }

        display.Show(progress);
        _hasSeenUpdate |= progress.Service.Update is { IsGoingOn: true };
        if (!progress.ScalesPreviousVersion)
        {
            _outcome.Look(progress.Service);
            if (_outcome.Notice is { } notice) display.Finish(notice);
        }

        TaskRecord? givenUp = progress.GivenUp;
        if (!progress.IsConverged && givenUp is null)
        {
            _settledSince = null;
            return false;
        }

        _settledSince ??= context.Time.GetTimestamp();
        if (givenUp is null && progress.AwaitsFirstResponse)
        {
            if (Model.Objects.FirstResponseCheck.FailureOf(progress.Service) is not { } failure) return false;
            string name = progress.Service.Spec.Name;
            throw new CliException($"service {name} runs, but {failure}: check the port of its route and 'cluster service logs {name}'");
        }

        bool isProven = progress.Wanted == 0 || (givenUp is null && progress.IsProven && !_opensPort);
        if (!isProven && context.Time.GetElapsedTime(_settledSince.Value) < StableFor) return false;
        if (givenUp is not null) throw new CliException(Describe(progress.Service.Spec.Name, givenUp, progress.IsJob));
        display.Finish(progress.IsJob ? $"job {progress.Service.Spec.Name} complete" : $"verify: service {progress.Service.Spec.Name} converged");
        if (FindWarning(progress) is { } warning) display.Say([$"warning: service {progress.Service.Spec.Name} {warning}"]);
        if (HostWarnings.OfLeftOut(progress.Service.Spec.Name, progress.LeftOut) is [_, ..] leftOut) display.Say(leftOut);
        return true;
    }

    private string? FindWarning(ServiceProgress progress) => progress.Service switch
    {
        { Gate: { } gate } when progress.ScalesPreviousVersion => $"runs its previous version until {gate.Dependency} is ready",
        { Update: { Warning.Length: > 0 } update } when _hasSeenUpdate => $"was updated with {update.Warning}",
        _ => null,
    };

    private static string Describe(string service, TaskRecord ended, bool isOfJob)
    {
        string task = TaskName.Short(service, ended.Slot, ended.SlotNode), state = ended.Status.State.ToString().ToLowerInvariant();
        string error = ended.Status.Error.Length > 0 ? $": {ended.Status.Error}" : "";
        string again = isOfJob ? $", and 'cluster service update --force {service}' runs it again" : "";
        return $"task {task} has ended ({state}) and is not restarted{error}; 'cluster service logs {service}' may show why{again}";
    }
}
