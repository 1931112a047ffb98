using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table for the cluster itself, which has one record.</summary>
internal static class ClusterRows
{
    /// <summary>All records have the same key in this unique index, so there is at most one.</summary>
    public static readonly KeyIndex<int, ClusterRecord> Only = new(static _ => 0, isUnique: true);

    public static readonly RowKind<ClusterId, ClusterRecord> Kind = new(Table.Cluster, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [Only],
    };
}

internal static class RequestRows
{
    /// <summary>Orders requests by age, oldest first.</summary>
    public static readonly KeyIndex<PairKey<ClusterTime, RequestId>, RequestRecord> ByAge = new(static row => new(row.At, row.Id));

    public static readonly RowKind<RequestId, RequestRecord> Kind = new(Table.Requests, static row => row.Id) { Indexes = [ByAge] };
}
