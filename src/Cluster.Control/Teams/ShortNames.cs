using Cluster.Model.Identities;
using static Cluster.Control.Api.StackMembers;

namespace Cluster.Control.Teams;

/// <summary>
/// Compose gives the service <c>shop_db</c> the alias <c>db</c>, which several stacks on one network may have. A team's
/// service gets no connections from other stacks by that name if a stack outside that team has it: a stack of no team
/// comes first, and then the one that was there before. Stacks with the same teams share names, as in Swarm.
/// </summary>
internal static class ShortNames
{
    public static void Settle(WorkingTransaction transaction)
    {
        if (transaction.CountOf(Table.Teams) == 0)
        {
            return;
        }

        foreach (Change change in transaction.Changes.ToList())
        {
            if (
                change.After is TeamRecord { IsPersonal: false } team
                && team.Scope != (change.Before as TeamRecord)?.Scope
            )
            {
                Settle(transaction, team);
            }

            ServiceRecord? before = change.Before as ServiceRecord;
            if (change.After is ServiceRecord { Removing: false } after && !HasSameNames(before?.Spec, after.Spec))
            {
                Settle(transaction, before, transaction.GetService(after.Id)!);
            }
        }
    }

    /// <summary>The newest service is the first to yield, so that the oldest keeps the name.</summary>
    private static void Settle(WorkingTransaction transaction, TeamRecord team)
    {
        ServiceId[] newestFirst =
        [
            .. transaction
                .Services.Where(static service => service is { Removing: false, Spec.Networks.IsEmpty: false })
                .Where(service => SharesNetworkWith(transaction, service, team))
                .OrderByDescending(static service => service.Meta.CreatedVersion)
                .Select(static service => service.Id),
        ];
        foreach (ServiceId id in newestFirst)
        {
            Settle(transaction, before: null, transaction.GetService(id)!);
        }
    }

    private static bool SharesNetworkWith(StoreView view, ServiceRecord service, TeamRecord team) =>
        service
            .Spec.Networks.SelectMany(network => view.ServicesOfNetwork(network.Id))
            .Any(member => team.Scope.Covers(StackOf(member) ?? ""));

    /// <summary>Returns the networks on which the service's name must stay private, because another stack still has it.</summary>
    public static ValueList<NetworkId> StillTakenOn(StoreView view, ServiceRecord service) =>
        [.. service.PrivateNameOn.Where(network => IsTaken(view, service, network))];

    public static bool HasSameNames(ServiceSpec? before, ServiceSpec after) =>
        before?.Networks == after.Networks && before.Container.Hostname == after.Container.Hostname;

    private static void Settle(WorkingTransaction transaction, ServiceRecord? before, ServiceRecord service)
    {
        string? name = ShortNameOf(service);
        ValueList<NetworkId> taken =
        [
            .. from network in service.Spec.Networks.Select(static one => one.Id)
            let isUndecided = before is null || !Has(before, network, name) || before.PrivateNameOn.Contains(network)
            where
                isUndecided ? IsTaken(transaction, service, network) : HasForeignFullName(transaction, service, network)
            select network,
        ];
        transaction.Put(service with { PrivateNameOn = taken });
        foreach (NetworkId network in service.Spec.Networks.Select(static one => one.Id))
        {
            List<ServiceRecord> rivals =
            [
                .. from other in transaction.ServicesOfNetwork(network)
                where Offers(other, network, ShortNameOf(other)) && Has(service, network, ShortNameOf(other))
                where Yields(transaction, other, service) && !Yields(transaction, service, other)
                select other,
            ];
            rivals.AddRange(
                from other in transaction.ServicesOfNetwork(network).Except(rivals).ToList()
                where other.Id != service.Id && !other.PrivateNameOn.Contains(network)
                where Has(other, network, service.Spec.Name) && Yields(transaction, other, service)
                select other
            );
            rivals.ForEach(rival => transaction.Put(rival with { PrivateNameOn = [.. rival.PrivateNameOn, network] }));
        }
    }

    private static bool IsTaken(StoreView view, ServiceRecord service, NetworkId network)
    {
        string? name = ShortNameOf(service);
        bool isShortNameTaken =
            Has(service, network, name)
            && view.ServicesOfNetwork(network)
                .Any(other => Offers(other, network, name) && Yields(view, service, other));
        return isShortNameTaken || HasForeignFullName(view, service, network);
    }

    /// <summary>The alias <c>shop_test_db</c> is the stack's own until a stack <c>shop_test</c> appears.</summary>
    private static bool HasForeignFullName(StoreView view, ServiceRecord service, NetworkId network) =>
        view.ServicesOfNetwork(network)
            .Any(other => !other.Removing && Has(service, network, other.Spec.Name) && Yields(view, service, other));

    /// <summary>Whether a team has the one service and not the other.</summary>
    private static bool Yields(StoreView view, ServiceRecord service, ServiceRecord other) =>
        StackOf(service) is { } stack
        && view.Teams.Any(team => team.Scope.Covers(stack) && !team.Scope.Covers(StackOf(other) ?? ""));

    private static string? ShortNameOf(ServiceRecord service) =>
        StackOf(service) is { } stack && service.Spec.Name.StartsWith($"{stack}_", StringComparison.Ordinal)
            ? service.Spec.Name[(stack.Length + 1)..]
            : null;

    private static bool Has(ServiceRecord service, NetworkId network, string? name) =>
        name is not null
        && service.Spec.Networks.Any(one =>
            one.Id == network
            && one.Aliases.Append(service.Spec.Name)
                .Append(service.Spec.Container.Hostname)
                .Contains(name, StringComparer.OrdinalIgnoreCase)
        );

    /// <summary>Whether other stacks find the service by the name.</summary>
    private static bool Offers(ServiceRecord service, NetworkId network, string? name) =>
        !service.Removing
        && Has(service, network, name)
        && !(
            service.PrivateNameOn.Contains(network)
            && string.Equals(name, ShortNameOf(service), StringComparison.OrdinalIgnoreCase)
        );
}
