using Cluster.Control.Audit;
using Cluster.Control.Identities;
using Cluster.Model.Identities;
using Cluster.Model.Login;

namespace Cluster.Control.Login;

/// <summary>A verified token, and the settings by which it was accepted.</summary>
/// <param name="Ticket">Identifies the token.</param>
/// <param name="ExpiresAt">When the token is no longer accepted.</param>
/// <param name="Provider">Its issuer.</param>
/// <param name="Rules">The rules that give the identity its rights.</param>
public sealed record AcceptedToken(
    LoginTicketId Ticket,
    ClusterTime ExpiresAt,
    LoginProvider Provider,
    ValueList<LoginRule> Rules
);

/// <summary>
/// Stores links, and completes logins. A login uses up its token or link in the transaction that records its identity.
/// Each new ticket removes expired ones, so an idle cluster writes nothing.
/// </summary>
public static class LoginCommands
{
    private const int MaxTickets = 50_000;
    private const int MaxRemovals = 32;

    /// <summary>The next leader's clock may be behind, and would accept a token that this one has forgotten.</summary>
    private static readonly TimeSpan KeptAfterExpiry = TimeSpan.FromHours(1);

    public static ClusterError UnknownLink =>
        Denied("this login link was already used, has expired or was removed: ask an administrator for a new one");

    public static bool IsUsable(StoreView view, LoginTicket ticket, ClusterTime now) =>
        ticket.Link is { } link && link.Incarnation == view.Incarnation && now < ticket.ExpiresAt;

    public static Result<LoginTicket> CreateLink(
        WorkingTransaction transaction,
        LoginTicketId id,
        LoginLink link,
        TimeSpan validity
    )
    {
        ClusterError? error = LoginSettingsCommands.CheckLevel(transaction)
            ?? LoginValidator.Validate(link, validity)
            ?? LoginSettingsCommands.CheckTeams(transaction, link.Rights)
            ?? IdentityRules.CheckLogin(transaction, link.Name)
            ?? MakeRoom(transaction);
        if (error is not null)
        {
            return error;
        }

        ClusterTime expiresAt = transaction.ScheduleNow + validity;
        LoginTicket ticket = new(id, link.LatestEnd.IsNone || expiresAt < link.LatestEnd ? expiresAt : link.LatestEnd)
        {
            Link = link with
            {
                IssuedBy = AuditCommands.NameOf(transaction, transaction.Actor),
                Incarnation = transaction.Incarnation,
            },
        };
        transaction.Put(ticket);
        LoginSettingsCommands.Audit(
            transaction,
            "link.create",
            $"user {link.Name}",
            LoginSettingsCommands.Describe(link.Rights)
        );
        return ticket;
    }

    public static Result<bool> RemoveLinks(WorkingTransaction transaction, string name)
    {
        LoginTicket[] links = [.. transaction.LoginTickets.Where(ticket => ticket.Link?.Name == name)];
        if (links.Length == 0)
        {
            return ClusterError.NotFound($"user {name} has no unused link: 'cluster auth link ls' lists them");
        }

        foreach (LoginTicket link in links)
        {
            transaction.Delete(link);
        }

        LoginSettingsCommands.Audit(transaction, "link.remove", $"user {name}", "");
        return true;
    }

    public static Result<bool> UseLink(
        WorkingTransaction transaction,
        LoginTicketId id,
        IdentityRecord record,
        string address
    )
    {
        if (transaction.GetLoginTicket(id) is not { } ticket || !IsUsable(transaction, ticket, transaction.ScheduleNow))
        {
            return UnknownLink;
        }

        transaction.Delete(ticket);
        return IdentityRecording.Record(transaction, record, address);
    }

    public static Result<bool> UseToken(
        WorkingTransaction transaction,
        AcceptedToken token,
        IdentityRecord record,
        string address
    )
    {
        if ((CheckToken(transaction, token) ?? CheckName(transaction, record) ?? MakeRoom(transaction)) is { } error)
        {
            return error;
        }

        ClusterTime expiresAt = token.ExpiresAt > record.ExpiresAt ? token.ExpiresAt : record.ExpiresAt;
        LoginSession session = new(record.Id, token.Provider.Name, [.. token.Rules.Select(static rule => rule.Name)]);
        transaction.Put(new LoginTicket(token.Ticket, expiresAt) { Session = session });
        return IdentityRecording.Record(transaction, record, address);
    }

    /// <summary>Returns null unless the token was used, or its rules were removed while it was verified.</summary>
    public static ClusterError? CheckToken(StoreView view, AcceptedToken token)
    {
        if (view.GetLoginTicket(token.Ticket) is not null)
        {
            return Denied("this token was already used: each is accepted once, so request a new one");
        }

        LoginSettings settings = view.LoginSettings;
        bool isCurrent = settings.Providers.Contains(token.Provider) && token.Rules.All(settings.Rules.Contains);
        return isCurrent ? null : Denied($"provider {token.Provider.Name} was changed during the login: try again");
    }

    /// <summary>At some providers, users can change their name to one that another user has had.</summary>
    private static ClusterError? CheckName(WorkingTransaction transaction, IdentityRecord record)
    {
        if (record.Origin != IdentityOrigin.Oidc)
        {
            return null;
        }

        ClusterTime now = transaction.ScheduleNow;
        IEnumerable<IdentityRecord> namesakes = IdentityRules.Valid(
            transaction,
            transaction.IdentitiesOf(record.Name, now),
            now
        );
        return namesakes.Any(other => other.Subject != record.Subject)
            ? Denied($"another account is logged in as {record.Name}: the provider must give each user a unique name")
            : null;
    }

    private static ClusterError? MakeRoom(WorkingTransaction transaction)
    {
        IEnumerable<LoginTicket> expired = transaction
            .LoginTickets.Take(MaxRemovals)
            .Where(ticket => ticket.ExpiresAt + KeptAfterExpiry < transaction.ScheduleNow);
        foreach (LoginTicket ticket in expired)
        {
            transaction.Delete(ticket);
        }

        return transaction.CountOf(Table.LoginTickets) < MaxTickets
            ? null
            : new ClusterError(
                ErrorKind.LimitExceeded,
                $"the cluster has {MaxTickets} unexpired tokens and links, which is the limit: wait until some expire"
            );
    }

    private static ClusterError Denied(string message) => new(ErrorKind.PermissionDenied, message);
}
