using Cluster.Model.Alerts;

namespace Cluster.Control.Alerts;

/// <summary>
/// Decides which message a receiver gets next, and what follows from an attempt. A message stays pending until its
/// delivery is committed, so it arrives at least once.
/// </summary>
public static class AlertDeliveries
{
    public const string Actor = "alerts";

    private const int FailuresBeforeTurns = 3;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(5);

    /// <summary>Longer, because each rejected message has attempts of its own.</summary>
    private static readonly TimeSpan LongestRetryOfRejected = TimeSpan.FromHours(1);

    /// <summary>Returns the oldest message that is due, or else the one whose wait ends first.</summary>
    public static PendingMessage? FindNext(StoreView view, ReceiverRecord receiver, ClusterTime now)
    {
        DeliveryStatus status = receiver.Status;
        PendingMessage[] pending =
        [
            .. view.AlertsOf(receiver.Id)
                .Where(static record => record.Alert is { PendingMessages: > 0 })
                .Select(record => new PendingMessage(
                    record.Key,
                    record.Alert!,
                    ClusterTime.Later(record.Alert!.RetryAt, status.RetryAt)
                ))
                .OrderBy(message => ClusterTime.Later(message.DueAt, now))
                .ThenBy(static message => message.Alert.IsSent ? message.Alert.ResolvedAt : message.Alert.FiredAt),
        ];
        if (pending.Length == 0)
        {
            return null;
        }

        // A server may fail on one message as if it were down, so after a while the messages take turns.
        int candidates = pending.Count(message => message.DueAt <= ClusterTime.Later(pending[0].DueAt, now));
        return pending[Math.Max(0, status.Failures - FailuresBeforeTurns) % candidates];
    }

    /// <summary>Records an attempt. Recording a delivery twice has no second effect.</summary>
    /// <returns>Whether the message was still pending.</returns>
    public static Result<bool> Record(WorkingTransaction transaction, PendingMessage message, DeliveryResult result)
    {
        if (
            transaction.GetAlert(message.Key) is not { Alert: { } alert } record
            || alert.MessageId != message.Alert.MessageId
        )
        {
            return false;
        }

        ReceiverRecord receiver = transaction.GetReceiver(message.Key.ReceiverId)!;
        DeliveryStatus status = receiver.Status.After(result, transaction.Now);
        switch (result.Outcome)
        {
            case DeliveryOutcome.Delivered:
                FiredAlert? rest = alert.IsSent
                    ? null
                    : alert with
                    {
                        IsSent = true,
                        Rejections = 0,
                        RetryAt = default,
                    };
                transaction.Put(record with { Alert = rest });
                break;

            // Only this alert waits, so that one bad message does not block the others.
            case DeliveryOutcome.Rejected:
                int rejections = alert.Rejections + 1;
                ClusterTime retryAt = transaction.Now + BackOff.After(rejections, FirstRetry, LongestRetryOfRejected);
                transaction.Put(record with { Alert = alert with { Rejections = rejections, RetryAt = retryAt } });
                break;
            default:
                int failures = status.Failures + 1;
                status = status with
                {
                    Failures = failures,
                    RetryAt = transaction.Now + BackOff.After(failures, FirstRetry, LongestRetry),
                };
                break;
        }

        transaction.Put(receiver with { Status = status });
        return true;
    }

    /// <summary>Records the result of a test message. After a success, pending messages are attempted at once.</summary>
    /// <returns>Whether the receiver still has the spec that was tested.</returns>
    public static Result<bool> RecordTest(WorkingTransaction transaction, ReceiverRecord tested, DeliveryResult result)
    {
        if (transaction.GetReceiver(tested.Id) is not { } receiver || receiver.Spec != tested.Spec)
        {
            return false;
        }

        transaction.Put(receiver with { Status = receiver.Status.After(result, transaction.Now) });
        if (result.Outcome == DeliveryOutcome.Delivered)
        {
            RetryRejected(transaction, receiver.Id);
        }

        return true;
    }

    internal static void RetryRejected(WorkingTransaction transaction, ReceiverId receiver)
    {
        foreach (AlertRecord record in transaction.AlertsOf(receiver))
        {
            if (record.Alert is { Rejections: > 0 } alert)
            {
                transaction.Put(record with { Alert = alert with { Rejections = 0, RetryAt = default } });
            }
        }
    }
}

/// <summary>The next message of an alert: its firing, or its resolution if the firing is sent.</summary>
public sealed record PendingMessage(AlertKey Key, FiredAlert Alert, ClusterTime DueAt);
