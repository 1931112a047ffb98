using Cluster.Model.Alerts;
using Cluster.Store.Kinds;

namespace Cluster.Store;

/// <summary>Queries for receivers, their alerts, and silences.</summary>
public abstract partial class StoreView
{
    /// <summary>In the order of their names.</summary>
    public IEnumerable<ReceiverRecord> Receivers => Index(AlertRows.ReceiversByName).All;

    public IEnumerable<SilenceRecord> Silences => Rows(AlertRows.Silences).All;

    public ReceiverRecord? GetReceiver(ReceiverId id) => Rows(AlertRows.Receivers).Get(id);

    public ReceiverRecord? FindReceiverByName(string name) => Index(AlertRows.ReceiversByName).Get(new(name));

    public AlertRecord? GetAlert(AlertKey key) => Rows(AlertRows.Alerts).Get(key);

    public IEnumerable<AlertRecord> AlertsOf(ReceiverId receiver) =>
        Rows(AlertRows.Alerts)
            .Range(new AlertKey(receiver, ""), null)
            .TakeWhile(alert => alert.Key.ReceiverId == receiver);

    public SilenceRecord? GetSilence(SilenceId id) => Rows(AlertRows.Silences).Get(id);
}
