using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>Lists all record kinds. All code that handles every kind uses this list.</summary>
internal static class Schema
{
    /// <summary>The kinds, in the order of <see cref="Table"/>.</summary>
    public static readonly RowKind[] All =
    [
        ClusterRows.Kind,
        NodeRows.Kind,
        ServiceRows.Kind,
        TemplateRows.Kind,
        TaskRows.Kind,
        PortClaimRows.Kind,
        RestartHistoryRows.Kind,
        RequestRows.Kind,
        NetworkRows.Kind,
        AddressClaimRows.Kind,
        PublishedPortRows.Kind,
        SecretRows.Kind,
        StackRows.Kind,
        RevisionRows.Kind,
        VolumeClaimRows.Kind,
        VolumeRows.Kind,
        CsiVolumeRows.Kind,
        ProblemRows.Kind,
        AlertRows.Receivers,
        AlertRows.Alerts,
        AlertRows.Silences,
        IdentityRows.Kind,
        RevokedNameRows.Kind,
        AuditRows.Kind,
        RemovedNodeRows.Kind,
        LoginTicketRows.Kind,
        SlotAddressRows.Kind,
        TeamRows.Kind,
        NameOwnerRows.Kind,
    ];

    public static readonly PerTable<TableRows> NoRows = new([.. All.Select(static kind => kind.NoRows())]);

    public static readonly PerTable<TableChanges> NoChanges = new([.. All.Select(static kind => kind.NoChanges())]);

    private static readonly Dictionary<Type, RowKind> ByRow = All.ToDictionary(static kind => kind.RowType);

    private static readonly Dictionary<Type, RowKind> ByKey = All.ToDictionary(static kind => kind.KeyType);

    public static RowKind Of(Table table) => All[(int)table];

    public static RowKind OfRow(object row)
    {
        // Nearly all records are tasks.
        if (row is TaskRecord) return TaskRows.Kind;
        return ByRow.TryGetValue(row.GetType(), out RowKind? kind)
            ? kind
            : throw new InvariantException($"{row.GetType()} is not a row of the store");
    }

    public static RowKind OfKey(object key) =>
        ByKey.TryGetValue(key.GetType(), out RowKind? kind) ? kind : throw new InvariantException($"{key.GetType()} is not a key of the store");
}
