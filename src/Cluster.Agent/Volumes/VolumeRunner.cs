using System.Collections.Concurrent;
using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes.Promises;
using Cluster.Model.Volumes;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Carries out the operations on volumes beside the event loop, and passes the ends of leases to the watchdog. Only the
/// event loop calls it.
/// </summary>
internal sealed partial class VolumeRunner(
    AgentHostOptions options, Func<AgentEvent, CancellationToken, Task> post, CancellationToken stopping)
{
    /// <summary>A lease is renewed by the newest report, and a task needs those of the last few seconds.</summary>
    private const int KeptReports = 256;

    private const int CarryRetries = 2;

    private static readonly TimeSpan CarryTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(1), PullTimeout = TimeSpan.FromMinutes(5);

    private readonly Dictionary<VolumeId, (CancellationTokenSource Ending, Task Work)> _running = [];
    private readonly Dictionary<long, TimeSpan> _sentAt = [];
    private readonly PromiseListener _listener = new(options, post);

    /// <summary>What the node's description last had to say about the snapshots of each volume.</summary>
    private readonly ConcurrentDictionary<VolumeId, ValueList<HeldVolume>> _replicas = [];

    /// <summary>Queues a changed node description for the manager, ahead of whatever is reported later.</summary>
    public required Func<CancellationToken, Task> ReportNodeAsync { private get; init; }

    private VolumeRuntime Runtime =>
        options.Volumes ?? throw new RuntimeException("this node cannot copy volumes", IsTemporary: false);

    /// <summary>Does what the effect asks of volumes. Must be called before a report is sent.</summary>
    public Task PerformAsync(AgentEffect effect)
    {
        if (effect is AgentEffect.StartVolumeOperation start) Start(start.VolumeId, start.Operation);
        if (effect is AgentEffect.StartVolumeRound snapshots) StartRound(snapshots.Takes);
        if (effect is AgentEffect.CancelVolumeOperation cancel) Cancel(cancel.VolumeId);
        if (effect is AgentEffect.Send { Message: Session.AgentMessage.VolumeReport report }) Sending(report.Sequence);
        if (effect is AgentEffect.BeginPromiseRound round) Sending(round.Round);
        if (effect is AgentEffect.SendDatagram send) options.PeerDatagrams?.Send(send.Datagram);
        if (effect is AgentEffect.ListenToPeers listen) return _listener.SwitchAsync(listen.IsOn);
        return effect is AgentEffect.GuardTasks guard ? GuardAsync(guard.Tasks) : Task.CompletedTask;
    }

    private void Start(VolumeId id, VolumeOperation operation) => Start(id, operation, ct =>
    {
        Admit(operation);
        return CallAsync(id, operation, ct);
    });

    private void StartRound(ValueList<AgentEffect.StartVolumeOperation> takes)
    {
        Task taking = Task.Run(() =>
        {
            foreach (AgentEffect.StartVolumeOperation take in takes) Admit(take.Operation);
            return Runtime.Snapshots.TakeAsync([.. takes.Select(static take => new SnapshotKey(take.Operation.Volume, take.Operation.Snapshot))],
                stopping);
        }, CancellationToken.None);
        foreach (AgentEffect.StartVolumeOperation take in takes) Start(take.VolumeId, take.Operation, _ => taking);
    }

    private void Start(VolumeId id, VolumeOperation operation, Func<CancellationToken, Task> call)
    {
        if (_running.Remove(id, out (CancellationTokenSource Ending, Task) ended)) ended.Ending.Dispose();
        CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        CancellationToken ct = ending.Token;
        _running[id] = (ending, Task.Run(() => RunAsync(id, operation, () => call(ct)), CancellationToken.None));
    }

    private void Cancel(VolumeId id)
    {
        if (_running.TryGetValue(id, out (CancellationTokenSource Ending, Task) running)) running.Ending.Cancel();
    }

    /// <summary>A lease counts from this moment.</summary>
    private void Sending(long report)
    {
        _sentAt.Remove(report - KeptReports);
        if (options.Volumes is { } runtime) _sentAt[report] = runtime.Watchdog.Now;
    }

    /// <summary>
    /// Blocks the event loop until the watchdog knows, since the next effect may start one of the tasks.
    /// </summary>
    private async Task GuardAsync(IReadOnlyList<GuardedTask> tasks)
    {
        while (true)
        {
            try
            {
                options.Volumes?.Watchdog.Watch(
                [
                    .. tasks.Select(task =>
                        (task.TaskId, _sentAt.TryGetValue(task.Report, out TimeSpan at)
                            ? at + task.Terms.KillAfter : (TimeSpan?)null)),
                ]);
                return;
            }
            catch (IOException e)
            {
                LogNotGuarded(options.Logger, e.Message);
            }

            await Task.Delay(ProgressPeriod, options.TimeProvider, stopping);
        }
    }

    /// <summary>Waits for the operations after the agent has been stopped.</summary>
    public async Task DrainAsync()
    {
        await _listener.SwitchAsync(isOn: false);
        await Task.WhenAll(_running.Values.Select(static running => running.Work));
        foreach ((CancellationTokenSource ending, _) in _running.Values) ending.Dispose();
    }

    private async Task RunAsync(VolumeId id, VolumeOperation operation, Func<Task> call)
    {
        string? error = null;
        VolumeListing? listing = null;
        long began = options.TimeProvider.GetTimestamp();
        await TryAsync(call);
        await TryAsync(async () =>
        {
            IReadOnlyList<VolumeSnapshot> all = await Runtime.Snapshots.ListAsync(stopping);
            listing = new(Runtime.Exists(operation.Volume), Runtime.Snapshots.Lack is null,
                [.. all.Where(one => one.Volume == operation.Volume)])
            {
                Identity = Runtime.Snapshots.IdentityOf(operation.Volume),
            };
            await ReportChangesAsync(id, operation, listing);
        });
        if (stopping.IsCancellationRequested) return;
        if (error is not null) LogFailed(options.Logger, operation.Action, operation.Volume, operation.Snapshot, error);
        LogEnded(options.Logger, operation.Action, operation.Volume, operation.Snapshot,
            options.TimeProvider.GetElapsedTime(began).TotalSeconds);
        await TryAsync(() => post(new AgentEvent.VolumeOperationEnded(id, error, listing), stopping));

        async Task TryAsync(Func<Task> work)
        {
            try
            {
                await work();
            }
            catch (Exception e) // the edge: the managers hear of it, and the operation is repeated
            {
                error ??= e.Message;
            }
        }
    }

    /// <summary>Tells the engine of a move, and refuses to work on another volume of the same name.</summary>
    private void Admit(VolumeOperation operation)
    {
        Runtime.Snapshots.SetMoving(operation.Volume, operation.IsMoving);
        if (operation.Identity.IsNone || operation.Action == VolumeAction.Restore) return;
        VolumeIdentity found = Runtime.Snapshots.IdentityOf(operation.Volume);
        if (VolumeProblems.Find(new ExpectedVolume(operation.Volume, operation.Identity), found.IsNone ? null : found) is { } problem)
            throw new RuntimeException(problem, IsTemporary: true);
    }

    /// <summary>The managers learn what the node holds before they learn that a duty is done.</summary>
    private async Task ReportChangesAsync(VolumeId id, VolumeOperation operation, VolumeListing listing)
    {
        ValueList<HeldVolume> replicas = [.. new VolumeHoldings([], listing.Snapshots, []).Replicas()];
        bool hasOtherReplicas = replicas != _replicas.GetValueOrDefault(id);
        _replicas[id] = replicas;
        if (hasOtherReplicas || operation.Action is VolumeAction.Prepare or VolumeAction.Restore or VolumeAction.Retire)
            await ReportNodeAsync(stopping);
    }

    private Task CallAsync(VolumeId id, VolumeOperation operation, CancellationToken ct) => operation.Action switch
    {
        VolumeAction.Prepare => Runtime.Snapshots.PrepareAsync(operation.Volume, ct),
        VolumeAction.Take => Runtime.Snapshots.TakeAsync([new(operation.Volume, operation.Snapshot)], ct),
        VolumeAction.Fetch => WithProgressAsync(
            id, progress => Runtime.Snapshots.FetchAsync(operation.Volume, operation.Snapshot, operation.Source, progress, ct), ct),
        VolumeAction.Carry => TryCarryAsync(operation, token => WithProgressAsync(
            id, progress => Runtime.Snapshots.CarryAsync(operation.Volume, operation.Source, progress, token), token), ct),
        VolumeAction.RemoveCarried =>
            TryCarryAsync(operation, token => Runtime.Snapshots.RemoveCarriedAsync(operation.Volume, operation.Source, token), ct),
        VolumeAction.Restore => Runtime.Snapshots.RestoreReplicaAsync(
            operation.Volume, operation.Snapshot, operation.KeepAs, operation.Identity, operation.NextGeneration, ct),
        VolumeAction.Retire => Runtime.Snapshots.RetireAsync(operation.Volume, operation.KeepAs, ct),
        VolumeAction.Remove => Runtime.Snapshots.RemoveAsync(operation.Volume, operation.Snapshot, ct),
        VolumeAction.Pull => PullAsync(operation, ct),
        _ => Task.CompletedTask,
    };

    /// <summary>The snapshots of users never fail a move, and hold up stopped tasks only briefly.</summary>
    private async Task TryCarryAsync(VolumeOperation operation, Func<CancellationToken, Task> call, CancellationToken ct)
    {
        bool isLong = operation is { Action: VolumeAction.Carry, IsFinal: false };
        using CancellationTokenSource timeout = new(isLong ? Timeout.InfiniteTimeSpan : CarryTimeout, options.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        for (int attemptsLeft = operation.IsFinal ? 0 : CarryRetries; ; attemptsLeft--)
        {
            try
            {
                await call(either.Token);
                return;
            }
            catch (Exception e) when (e is RuntimeException or OperationCanceledException)
            {
                if (attemptsLeft == 0 || either.IsCancellationRequested)
                {
                    LogFailed(options.Logger, operation.Action, operation.Volume, "of snapshots", e.Message);
                    return;
                }
            }

            await Task.Delay(ProgressPeriod, options.TimeProvider, CancellationToken.None);
        }
    }

    private async Task WithProgressAsync(VolumeId id, Func<LastProgress, Task> fetch, CancellationToken ct)
    {
        LastProgress progress = new();
        Task fetching = fetch(progress);
        while (await Task.WhenAny(
            fetching, Task.Delay(ProgressPeriod, options.TimeProvider, CancellationToken.None)) != fetching)
        {
            if (progress.Last is { } last && !ct.IsCancellationRequested)
                await post(new AgentEvent.VolumeProgressed(id, last.Item1, last.Item2), stopping);
        }

        await fetching;
    }

    private async Task PullAsync(VolumeOperation operation, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(PullTimeout, options.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        foreach (string image in operation.Images)
        {
            try
            {
                await Runtime.GetImageAsync(image, either.Token);
            }
            catch (Exception e) when (e is RuntimeException or OperationCanceledException)
            {
                LogFailed(options.Logger, operation.Action, operation.Volume, image, e.Message);
            }
        }
    }

    private sealed class LastProgress : IProgress<(long Done, long Total)>
    {
        private volatile Tuple<long, long>? _last;

        public Tuple<long, long>? Last => _last;

        public void Report((long Done, long Total) value) => _last = value.ToTuple();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "volume {Volume}: {Action} {Name} failed: {Reason}")]
    private static partial void LogFailed(ILogger logger, VolumeAction action, string volume, string name,
        string reason);

    [LoggerMessage(
        Level = LogLevel.Debug, Message = "volume {Volume}: {Action} {Name} finished after {Seconds:0.00} s")]
    private static partial void LogEnded(ILogger logger, VolumeAction action, string volume, string name,
        double seconds);

    [LoggerMessage(Level = LogLevel.Error,
        Message = "the agent cannot send its leases to the volume watchdog and is waiting: {Reason}")]
    private static partial void LogNotGuarded(ILogger logger, string reason);
}
