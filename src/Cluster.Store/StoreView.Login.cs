using Cluster.Model.Login;
using Cluster.Store.Kinds;

namespace Cluster.Store;

/// <summary>Queries for logins.</summary>
public abstract partial class StoreView
{
    public LoginSettings LoginSettings => Cluster?.Logins ?? LoginSettings.None;

    /// <summary>The one that expires first comes first.</summary>
    public IEnumerable<LoginTicket> LoginTickets => Index(LoginTicketRows.ByExpiry).All;

    public LoginTicket? GetLoginTicket(LoginTicketId id) => Rows(LoginTicketRows.Kind).Get(id);
}
