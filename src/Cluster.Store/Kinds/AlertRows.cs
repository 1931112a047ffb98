using Cluster.Model.Alerts;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The tables of receivers, their alerts, and silences. They are written from <see cref="FeatureLevels.Third"/> on.</summary>
internal static class AlertRows
{
    public static readonly KeyIndex<NameKey, ReceiverRecord> ReceiversByName = new(
        static row => new(row.Name),
        isUnique: true
    );

    public static readonly RowKind<ReceiverId, ReceiverRecord> Receivers = new(Table.AlertReceivers, static row =>
        row.Id
    )
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ReceiversByName],
    };

    public static readonly RowKind<AlertKey, AlertRecord> Alerts = new(Table.Alerts, static row => row.Key);

    public static readonly RowKind<SilenceId, SilenceRecord> Silences = new(Table.AlertSilences, static row => row.Id);
}
