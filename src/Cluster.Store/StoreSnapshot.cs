using Cluster.Store.Kinds;
using Cluster.Store.Rows;

namespace Cluster.Store;

/// <summary>
/// All records at one version. It is immutable, may be read on any thread, and shares unchanged data with other
/// versions.
/// </summary>
public sealed class StoreSnapshot : StoreView
{
    /// <summary>The state before the first entry.</summary>
    public static readonly StoreSnapshot Empty = new(0, 1, ClusterTime.Zero, Schema.NoRows);

    internal StoreSnapshot(ulong version, ulong incarnation, ClusterTime time, PerTable<TableRows> tables)
        : base(version, incarnation, time) => _tables = tables.Freeze();

    /// <summary>
    /// Returns the same records as the start of a new incarnation; later writes in an earlier incarnation no longer
    /// count. Its versions start above all earlier ones (incarnations are seconds, and no cluster makes a million
    /// changes per second). A change or watch based on a lost version therefore cannot match a new version with the
    /// same number.
    /// </summary>
    public StoreSnapshot BeginIncarnation(ulong incarnation)
    {
        Model.Invariant.Check(incarnation > Incarnation, "incarnations grow");
        return new StoreSnapshot(Math.Max(Version, StartOf(incarnation)), incarnation, Time, CopyTables());
    }

    /// <summary>Returns a writable copy of the tables.</summary>
    internal PerTable<TableRows> CopyTables() => _tables.Freeze();
}
