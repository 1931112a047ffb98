using System.Collections.Concurrent;
using Cluster.Control.StackOperations;
using Cluster.Manager.Api;
using Cluster.Manager.Clones;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Volumes;
using Cluster.Model.Objects;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.StackOperations;

/// <summary>
/// Runs snapshots, clones and rollbacks with data while this manager leads, whether or not their clients wait. It also
/// sees to it that no stack stays locked without somebody at work. Thread-safe.
/// </summary>
internal sealed partial class StackOperationRunner(
    ManagerEventLoop control,
    NodeVolumeCalls nodes,
    VolumeDataService relay,
    IIdSource ids,
    TimeProvider time,
    ILogger<StackOperationRunner> logger
)
{
    private const string Actor = "leader";

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    /// <summary>Well below the time for which a manager forwards a call.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>How long a client may work on volumes through another manager, where this one does not see it.</summary>
    private static readonly TimeSpan UnseenWork = TimeSpan.FromMinutes(10);

    /// <summary>How long a result is kept for a client that asks again.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(string Actor, RequestId Id, Type Response), Lazy<Task>> _requests = new();
    private readonly ConcurrentDictionary<StackId, long> _idleSince = new();
    private readonly ConcurrentDictionary<StackId, long> _clientSeenAt = new();

    /// <summary>Only <see cref="RunAsync"/> uses this and the next.</summary>
    private readonly Dictionary<StackId, Task> _rollbacks = [];
    private readonly Dictionary<Task, long> _endedAt = [];

    /// <summary>Cancelled when this manager stops leading. Null while it does not lead.</summary>
    private volatile CancellationTokenSource? _leading;

    public StackDeployments Deployments { get; } = new(control, nodes, ids);

    public DataRollbacks Rollbacks { get; } = new(control, nodes, ids, time);

    public CloneCopier Clones { get; } = new(control, nodes, ids);

    /// <summary>Starts the work for a request unless it has been started. Returns null if it has not ended yet.</summary>
    public async Task<T?> AwaitAsync<T>(
        OperationCaller caller,
        RequestId id,
        Func<CancellationToken, Task<T>> work,
        CancellationToken ct
    )
        where T : class, IDeepCloneable<T>
    {
        CancellationToken leading = _leading?.Token ?? throw NotLeading();
        var key = (caller.Actor, id, typeof(T));
        Task<T> running =
            (Task<T>)
                _requests
                    .GetOrAdd(key, new Lazy<Task>(() => Task.Run(() => Replies.Of(() => work(leading)), leading)))
                    .Value;
        try
        {
            return (await running.WaitAsync(MaxWait, time, ct)).Clone();
        }
        catch (TimeoutException)
        {
            return null;
        }
        catch (Exception e) when (running.IsCanceled || e is RpcException { StatusCode: StatusCode.Unavailable })
        {
            _requests.TryRemove(key, out _);
            throw e as RpcException ?? NotLeading();
        }
    }

    /// <summary>Notes that a client which takes the steps of a rollback itself is alive.</summary>
    public void NoteClient(StackId stack)
    {
        _idleSince.TryRemove(stack, out _);
        if (control.Committed.Current.Nodes.Count(static node => node.Manager is not null) > 1)
        {
            _clientSeenAt[stack] = time.GetTimestamp();
        }
    }

    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await control.Leadership.WhenAsync(static leadership => leadership.IsHere, ct);
            using CancellationTokenSource leading = CancellationTokenSource.CreateLinkedTokenSource(ct);
            _leading = leading;
            Task supervising = SuperviseAsync(leading.Token);
            Task first = await Task.WhenAny(
                supervising,
                control.Leadership.WhenAsync(static leadership => !leadership.IsHere, leading.Token)
            );
            _leading = null;
            await leading.CancelAsync();
            await supervising.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.WhenAll([.. _rollbacks.Values, .. _requests.Values.Select(static one => one.Value)])
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _requests.Clear();
            _endedAt.Clear();
            _idleSince.Clear();
            _clientSeenAt.Clear();
            await first;
        }
    }

    private static RpcException NotLeading() =>
        new(new Status(StatusCode.Unavailable, "this manager is not the leader"));

    private async Task SuperviseAsync(CancellationToken ct)
    {
        while (true)
        {
            Task changed = control.Committed.Next;
            StoreSnapshot view = control.Committed.Current;
            StackRecord[] locked = [.. view.Stacks.Where(static stack => stack.IsLocked)];
            ForgetEnded();
            foreach (
                StackRecord stack in locked.Where(stack =>
                    stack is { DataRollback: not null, Lock: not null } && !_rollbacks.ContainsKey(stack.Id)
                )
            )
            {
                _rollbacks[stack.Id] = GuardAsync(stack, () => Rollbacks.FinishAsync(stack, ct), ct);
            }

            await RecoverAsync(
                [.. locked.Where(stack => StackLocks.MayBeAbandoned(view, stack) && !IsAtWork(stack))],
                ct
            );
            await Task.Delay(Period, time, ct);
            if (locked.Length == 0 && _requests.IsEmpty)
            {
                await changed.WaitAsync(ct);
            }
        }
    }

    private bool IsAtWork(StackRecord stack) =>
        stack.Lock is { } held
            ? _requests.Any(one => one.Key.Id == held.Request && !one.Value.Value.IsCompleted)
            : stack.DataRollback!.Target.Volumes.Any(volume => relay.BusyVolumes.Contains(volume.Name))
                || MayWorkElsewhere(stack.Id);

    private bool MayWorkElsewhere(StackId stack) =>
        _clientSeenAt.TryGetValue(stack, out long seen) && time.GetElapsedTime(seen) < UnseenWork;

    private async Task RecoverAsync(StackRecord[] idle, CancellationToken ct)
    {
        foreach (StackId busy in _idleSince.Keys.Except(idle.Select(static stack => stack.Id)))
        {
            _idleSince.TryRemove(busy, out _);
        }

        foreach (StackRecord stack in idle)
        {
            if (time.GetElapsedTime(_idleSince.GetOrAdd(stack.Id, time.GetTimestamp())) >= StackLocks.AbandonedAfter)
            {
                await GuardAsync(
                    stack,
                    () => control.SubmitAsync(Actor, tx => StackLocks.Recover(tx, stack, ids), ct),
                    ct
                );
            }
        }
    }

    private void ForgetEnded()
    {
        foreach (
            StackId id in _rollbacks.Where(static one => one.Value.IsCompleted).Select(static one => one.Key).ToArray()
        )
        {
            _rollbacks.Remove(id);
        }

        foreach (var request in _requests.Where(static one => one.Value.Value.IsCompleted))
        {
            Task ended = request.Value.Value;
            if (!_endedAt.TryAdd(ended, time.GetTimestamp()) && time.GetElapsedTime(_endedAt[ended]) >= KeptFor)
            {
                _requests.TryRemove(request);
                _endedAt.Remove(ended);
            }
        }
    }

    private async Task GuardAsync(StackRecord stack, Func<Task> work, CancellationToken ct)
    {
        try
        {
            await work();
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // the edge: a stack must not end the manager
        {
            LogRetry(stack.Name, e.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "The operation on stack {Stack} will be retried: {Reason}")]
    private partial void LogRetry(string stack, string reason);
}
