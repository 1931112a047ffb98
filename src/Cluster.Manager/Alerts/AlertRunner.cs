using System.Collections.Concurrent;
using Cluster.Control.Alerts;
using Cluster.Manager.EventLoop;
using Cluster.Model.Alerts;
using Cluster.Model.Time;
using Cluster.Store;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Alerts;

/// <summary>While this manager leads, keeps a <see cref="ReceiverWorker"/> for each receiver that is not paused.</summary>
internal sealed class AlertRunner
{
    /// <summary>Shorter than the time for which a manager waits for a call that it has forwarded.</summary>
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ReceiverId, RunningWorker> _workers = new();
    private readonly Observed<object> _changes = new(new object());
    private readonly ManagerEventLoop _control;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <summary>Subscribes to the event loop, which must not run yet.</summary>
    public AlertRunner(ManagerEventLoop control, TimeProvider time, ILogger<AlertRunner> logger)
    {
        _control = control;
        _time = time;
        _logger = logger;
        control.Core.LeadershipChanged += _ => _changes.Publish(new object());
        control.Core.BatchCommitted += (_, changes) =>
        {
            if (changes.Any(static change => change.Table is Table.AlertReceivers or Table.Alerts))
            {
                _changes.Publish(new object());
            }
        };
    }

    public async Task RunAsync(CancellationToken ct)
    {
        try
        {
            while (true)
            {
                Task changed = _changes.Next;
                ReceiverRecord[] wanted = _control.IsLeading
                    ? [.. _control.Committed.Current.Receivers.Where(static receiver => !receiver.IsPaused)]
                    : [];
                await StopWorkersExceptAsync(wanted);
                foreach (ReceiverRecord receiver in wanted.Where(receiver => !_workers.ContainsKey(receiver.Id)))
                {
                    _workers[receiver.Id] = new RunningWorker(
                        new ReceiverWorker(receiver, _control, _changes, _time, _logger)
                    );
                }

                await changed.WaitAsync(ct);
            }
        }
        finally
        {
            await StopWorkersExceptAsync([]);
        }
    }

    /// <summary>Returns the status of a receiver. That of a heartbeat is empty unless this manager leads. Safe on any thread.</summary>
    public DeliveryStatus StatusOf(ReceiverRecord receiver) =>
        receiver.Spec.Type == ReceiverType.Heartbeat && _workers.TryGetValue(receiver.Id, out RunningWorker? running)
            ? running.Worker.HeartbeatStatus
            : receiver.Status;

    /// <summary>Sends a test message beside the pending ones, or a heartbeat, and records the result.</summary>
    public async Task<DeliveryResult> TestAsync(
        ReceiverRecord receiver,
        StoreView view,
        string messageId,
        CancellationToken ct
    )
    {
        DeliveryClient client = new(_time);
        if (receiver.Spec.Type == ReceiverType.Heartbeat)
        {
            DeliveryResult pinged = await client.PingAsync(receiver.Spec, TestTimeout, ct);
            _workers.GetValueOrDefault(receiver.Id)?.Worker.NoteHeartbeat(pinged);
            return pinged;
        }

        AlertMessage message = AlertMessage.ForTest(
            messageId,
            view.Cluster!.Id,
            receiver.Spec,
            ClusterTime.FromUtc(_time.GetUtcNow())
        );
        DeliveryResult result = await client.SendAsync(TeamDelivery.Limit(message, view, receiver), TestTimeout, ct);
        if (_control.CanStoreChanges)
        {
            await _control.SubmitAsync(
                AlertDeliveries.Actor,
                tx => AlertDeliveries.RecordTest(tx, receiver, result),
                ct
            );
        }

        return result;
    }

    private async Task StopWorkersExceptAsync(ReceiverRecord[] wanted)
    {
        foreach ((ReceiverId id, RunningWorker running) in _workers)
        {
            if (!Array.Exists(wanted, receiver => receiver.Id == id && receiver.Spec == running.Worker.Spec))
            {
                _workers.TryRemove(id, out _);
                await running.DisposeAsync();
            }
        }
    }

    private sealed class RunningWorker : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stopping = new();
        private readonly Task _running;

        public RunningWorker(ReceiverWorker worker)
        {
            Worker = worker;
            _running = Task.Run(() => worker.RunAsync(_stopping.Token), CancellationToken.None);
        }

        public ReceiverWorker Worker { get; }

        public async ValueTask DisposeAsync()
        {
            await _stopping.CancelAsync();
            await _running;
            _stopping.Dispose();
        }
    }
}
