using Cluster.Model.Login;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of unused links and used tokens. It is written from <see cref="FeatureLevels.Third"/> on.</summary>
internal static class LoginTicketRows
{
    public static readonly KeyIndex<PairKey<ClusterTime, LoginTicketId>, LoginTicket> ByExpiry = new(static row =>
        new(row.ExpiresAt, row.Id)
    );

    public static readonly RowKind<LoginTicketId, LoginTicket> Kind = new(Table.LoginTickets, static row => row.Id)
    {
        Indexes = [ByExpiry],
    };
}
