using Cluster.Api.V1;
using Cluster.Client.Doctor;
using Cluster.Client.Explanations;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Grpc.Core;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Client.Services;

/// <summary>
/// Shows the <see cref="Rollout"/> of one service until it ends. It follows the watch service, and falls back to polling
/// if the watch is unavailable or breaks.
/// </summary>
internal sealed class ServiceWaiter(DaemonConnection daemon, CliContext context, IProgressDisplay display, string serviceId, RolloutGoal goal)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    private const int OftenEnough = 5;

    /// <summary>The warning of an update that had completed before the wait is no news.</summary>
    private bool _hasSeenUpdate;
    private long _stageSince;
    private RolloutStage? _stage;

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

                ServiceRecord record = service.ToModel();
                RolloutGoal wanted = new(record.Revision.Number) { Spec = isScaling ? null : record.Spec, IsScaling = isScaling };
                ServiceWaiter waiter = new(daemon, context, new ProgressDisplay(context, isQuiet), service.Id, wanted)
                {
                    _hasSeenUpdate = service.Update?.State == UpdateState.Updating,
                };
                await waiter.WaitAsync(ending);
            }
        }
    }

    /// <summary>Whether the service is a scheduled job for which the change has not started a run.</summary>
    private static bool BeginsLater(Service service) =>
        service.Job is { } job && (job.Run == 0 || (job.NextAtTicks > 0 && job.Run != service.Meta.Version));

    /// <summary>Waits for a change that is no release, and so gets no verdict from the leader.</summary>
    /// <exception cref="CliException">The service does not reach its goal.</exception>
    public async Task WaitAsync(CancellationToken ct)
    {
        ServiceProgress last = await FollowAsync(HasEnded, ct);
        if (last.Rollout.Stage != RolloutStage.Reached) throw new CliException(await ExplainAsync(last, ct));
        ReportSuccess(last);
    }

    /// <summary>Shows the progress until the condition holds, and returns the state then.</summary>
    public async Task<ServiceProgress> FollowAsync(Func<ServiceProgress, bool> isOver, CancellationToken ct)
    {
        if (await WatchAsync(isOver, ct) is { } watched) return watched;
        while (true)
        {
            ServiceProgress progress = await LoadAsync(ct);
            if (await ShowAsync(progress, isOver, ct)) return progress;
            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    public void ReportSuccess(ServiceProgress progress)
    {
        string name = progress.Service.Spec.Name;
        if (progress.Service.IsRunSkipped) display.Finish($"{name} {GateText.Skipped}");
        else display.Finish(progress.Service.Job is null ? $"verify: service {name} converged" : $"job {name} complete");
        if (FindWarning(progress) is { } warning) display.Say([$"warning: service {name} {warning}"]);
        if (HostWarnings.OfLeftOut(name, progress.Rollout.LeftOut) is [_, ..] leftOut) display.Say(leftOut);
    }

    /// <summary>Prints the output of the task that has failed, and returns the command's error.</summary>
    public async Task<string> ExplainAsync(ServiceProgress progress, CancellationToken ct)
    {
        await TellEndAsync(progress, ct);
        return await RolloutText.DescribeAsync(daemon, progress.Rollout, ct);
    }

    /// <summary>Returns null if the watch ends first.</summary>
    private async Task<ServiceProgress?> WatchAsync(Func<ServiceProgress, bool> isOver, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        WatchRequest request = new() { ServiceId = serviceId, Kinds = { WatchKind.Service, WatchKind.Task, WatchKind.Node } };
        using AsyncServerStreamingCall<WatchBatch> watch = daemon.Watch.Watch(request, cancellationToken: ending.Token);
        try
        {
            // The first batch confirms that the watch has started, so a list taken after it misses nothing.
            if (!await watch.ResponseStream.MoveNext(ct)) return null;
            ServiceProgress progress = await LoadAsync(ct);
            Task<bool> next = watch.ResponseStream.MoveNext(ct);
            while (!await ShowAsync(progress, isOver, ct))
            {
                await Task.WhenAny(next, Task.Delay(PollPeriod, context.Time, ct));
                ct.ThrowIfCancellationRequested();
                if (!next.IsCompleted) continue;
                if (!await next) return null;
                foreach (WatchEvent change in watch.ResponseStream.Current.Events) progress.Apply(change);
                next = watch.ResponseStream.MoveNext(ct);
            }

            await ending.CancelAsync();
            return progress;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<ServiceProgress> LoadAsync(CancellationToken ct)
    {
        GetServiceResponse service = await daemon.GetServiceAsync(serviceId, ct);
        IEnumerable<NodeRecord> nodes = (await daemon.ListNodesAsync(ct)).Select(node => node.ToModel());
        return new ServiceProgress(service.Service.ToModel(), await daemon.ListTasksAsync(serviceId, "", ct), nodes) { Goal = goal };
    }

    private async Task<bool> ShowAsync(ServiceProgress progress, Func<ServiceProgress, bool> isOver, CancellationToken ct)
    {
        if (progress.Service is { IsRunSkipped: false, Removing: false }) display.Show(progress);
        _hasSeenUpdate |= progress.Service.Update is { IsGoingOn: true };
        if (progress.Rollout.Stage != _stage)
        {
            _stage = progress.Rollout.Stage;
            _stageSince = context.Time.GetTimestamp();
            if (_stage == RolloutStage.RollingBack) display.Finish(progress.Rollout.Reason);
        }

        if (isOver(progress)) return true;
        await TellLoopAsync(progress, ct);
        return false;
    }

    private bool HasEnded(ServiceProgress progress) => progress.Rollout.Stage switch
    {
        RolloutStage.Progressing or RolloutStage.AwaitingResponse or RolloutStage.RollingBack => false,
        RolloutStage.Reached => !progress.HasStoppingTasks && context.Time.GetElapsedTime(_stageSince) >= progress.Rollout.TrialTime,

        // The lists are not read at one instant, so they may lack a task's replacement.
        RolloutStage.GivenUp => context.Time.GetElapsedTime(_stageSince) >= ServiceHealth.StableFor,
        _ => true,
    };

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
        bool isRecent = _hasSeenUpdate || progress.Service.Gate is not null || progress.Rollout.Stage == RolloutStage.RolledBack;
        if (isRecent && Model.Objects.DependencyGate.FindFailed(progress.Service) is not null)
        {
            display.Say(await GateText.TellFailedAsync(daemon, progress.Service, ct));
            return;
        }

        ClusterTime since = progress.Service.Update?.StartedAt ?? default;
        TaskRecord? last = progress.Tasks.Where(task => task.Status.State is TaskState.Failed or TaskState.Complete && task.Status.Since >= since)
            .MaxBy(static task => task.Status.Since);
        if (progress.Service.Removing || last is null || last.Id == _told) return;
        display.Say(await LastLines.TellAsync(daemon, progress.Service.Spec.Name, last, ct));
    }

    private string? FindWarning(ServiceProgress progress) => progress.Service switch
    {
        { Gate: { } gate } when progress.Rollout.ScalesPreviousVersion => $"runs its previous version until {gate.Dependency} is ready",
        { Update: { Warning.Length: > 0 } update } when _hasSeenUpdate => $"was updated with {update.Warning}",
        _ => null,
    };
}
