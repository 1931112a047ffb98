using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Model.Alerts;
using Cluster.Store;

namespace Cluster.Manager.Alerts;

/// <summary>Metrics of the delivery of alerts. Only the leader has those of heartbeats, and the rest is in the store.</summary>
internal static class AlertMetrics
{
    public static void Write(MetricsText text, StoreView committed, AlertRunner runner, bool isLeading)
    {
        ReceiverRecord[] receivers =
        [
            .. committed
                .Receivers.Where(receiver => isLeading || receiver.Spec.Type != ReceiverType.Heartbeat)
                .Select(receiver => receiver with { Status = runner.StatusOf(receiver) }),
        ];
        text.Counter(
            "cluster_alert_deliveries_total",
            "Messages that a receiver has accepted.",
            Each(static one => one.Status.DeliveredTotal)
        );
        text.Counter(
            "cluster_alert_delivery_failures_total",
            "Attempts that have failed.",
            Each(static one => one.Status.FailedTotal)
        );
        text.Counter(
            "cluster_alert_dropped_total",
            "Alerts that were given up a day after their resolution.",
            Each(static one => one.Status.DroppedTotal)
        );
        text.Gauge(
            "cluster_alert_pending_messages",
            "Messages that wait for delivery.",
            Each(one => committed.AlertsOf(one.Id).Sum(static record => record.Alert?.PendingMessages ?? 0))
        );
        text.Gauge(
            "cluster_alert_receiver_failing",
            "1 if the last attempt had an error.",
            Each(static one => one.Status.Error.Length > 0 ? 1 : 0)
        );
        text.Gauge(
            "cluster_alert_receiver_paused",
            "1 while a receiver is paused after a restore.",
            Each(static one => one.IsPaused ? 1 : 0)
        );
        text.Gauge(
            "cluster_alert_last_success_timestamp_seconds",
            "When a receiver last accepted a message, as Unix time; 0 if it never has.",
            Each(static one => UnixTime.Of(one.Status.SucceededAt))
        );
        text.Gauge("cluster_alert_silences", "Silences that have not ended.", committed.CountOf(Table.AlertSilences));

        IEnumerable<Sample> Each(Func<ReceiverRecord, double> value) =>
            receivers.Select(receiver => new Sample(
                value(receiver),
                ("receiver", receiver.Name),
                ("type", receiver.Spec.TypeName)
            ));
    }
}
