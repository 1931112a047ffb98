using Cluster.Model.Audit;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of the audit trail. It is written from <see cref="FeatureLevels.Third"/> on.</summary>
internal static class AuditRows
{
    public static readonly KeyIndex<PairKey<ClusterTime, AuditEntryId>, AuditEntry> ByTime = new(static row =>
        new(row.At, row.Id)
    );

    /// <summary>Orders the entries of each quota by time.</summary>
    public static readonly KeyIndex<PairKey<int, PairKey<ClusterTime, AuditEntryId>>, AuditEntry> ByQuota = new(
        static row => new((int)row.Quota, new(row.At, row.Id))
    );

    public static readonly CountIndex<int, AuditEntry> CountByQuota = new(static row => (int)row.Quota);

    public static readonly RowKind<AuditEntryId, AuditEntry> Kind = new(Table.AuditEntries, static row => row.Id)
    {
        Indexes = [ByTime, ByQuota, CountByQuota],
    };
}
