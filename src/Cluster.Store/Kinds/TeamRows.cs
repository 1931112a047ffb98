using Cluster.Model.Identities;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of teams. It is written from <see cref="FeatureLevels.Fourth"/> on.</summary>
internal static class TeamRows
{
    /// <summary>There is a personal team for each scoped user, but only few others.</summary>
    public static readonly KeyIndex<PairKey<int, NameKey>, TeamRecord> ByPersonal = new(static row =>
        new(row.IsPersonal ? 1 : 0, new(row.Name))
    );

    public static readonly RowKind<TeamKey, TeamRecord> Kind = new(Table.Teams, static row => new(row.Name))
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByPersonal],
    };
}

/// <summary>The table of owners of ambiguous names. It is written from <see cref="FeatureLevels.Fourth"/> on.</summary>
internal static class NameOwnerRows
{
    public static readonly RowKind<OwnedName, NameOwner> Kind = new(Table.NameOwners, static row => row.Key);
}
