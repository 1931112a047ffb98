using Cluster.Model.Identities;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of user certificates. It is written from <see cref="FeatureLevels.Third"/> on.</summary>
internal static class IdentityRows
{
    /// <summary>Orders the records of each name by expiry.</summary>
    public static readonly KeyIndex<PairKey<NameKey, PairKey<ClusterTime, IdentityId>>, IdentityRecord> ByName = new(
        static row => new(new(row.Name), new(row.ExpiresAt, row.Id))
    );

    public static readonly KeyIndex<PairKey<ClusterTime, IdentityId>, IdentityRecord> ByExpiry = new(static row =>
        new(row.ExpiresAt, row.Id)
    );

    public static readonly KeyIndex<PairKey<ClusterTime, IdentityId>, IdentityRecord> ByKeptUntil = new(static row =>
        new(row.KeptUntil, row.Id)
    );

    public static readonly RowKind<IdentityId, IdentityRecord> Kind = new(Table.Identities, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByName, ByExpiry, ByKeptUntil],
    };
}

/// <summary>The table of revoked user names. It is written from <see cref="FeatureLevels.Third"/> on.</summary>
internal static class RevokedNameRows
{
    public static readonly RowKind<RevokedNameKey, RevokedName> Kind = new(Table.RevokedNames, static row =>
        new(row.Name)
    );
}
