namespace Cluster.Control.Teams;

/// <summary>
/// Compose gives the service <c>shop_db</c> the alias <c>db</c>, which several stacks on one network may have. A team's
/// service gets no connections from other stacks by that name while another stack has it: a stack of no team comes
/// first, and then the one that was there before. Stacks of no team share names, as in Swarm.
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
            ServiceRecord? before = change.Before as ServiceRecord;
            if (change.After is ServiceRecord { Removing: false } after && !HasSameNames(before?.Spec, after.Spec))
            {
                Settle(transaction, before, transaction.GetService(after.Id)!);
            }
        }
    }

    private static bool HasSameNames(ServiceSpec? before, ServiceSpec after) =>
        before?.Networks == after.Networks && before.Container.Hostname == after.Container.Hostname;

    private static void Settle(WorkingTransaction transaction, ServiceRecord? before, ServiceRecord service)
    {
        if (IsOfTeam(transaction, service))
        {
            IEnumerable<NetworkId> taken =
                from network in service.Spec.Networks.Select(static one => one.Id)
                where Has(service, network, ShortNameOf(service))
                where
                    before is null
                    || !Has(before, network, ShortNameOf(service))
                    || before.PrivateNameOn.Contains(network)
                where OthersOn(transaction, service, network).Any(other => Offers(other, network, ShortNameOf(service)))
                select network;
            transaction.Put(service with { PrivateNameOn = [.. taken] });
            return;
        }

        foreach (NetworkId network in service.Spec.Networks.Select(static one => one.Id))
        {
            List<ServiceRecord> rivals =
            [
                .. OthersOn(transaction, service, network)
                    .Where(other =>
                        Offers(other, network, ShortNameOf(other)) && Has(service, network, ShortNameOf(other))
                    )
                    .Where(other => IsOfTeam(transaction, other)),
            ];
            rivals.ForEach(rival => transaction.Put(rival with { PrivateNameOn = [.. rival.PrivateNameOn, network] }));
        }
    }

    private static string? StackOf(ServiceRecord service) => service.Spec.Labels.Get(StackRecord.Label);

    private static bool IsOfTeam(StoreView view, ServiceRecord service) =>
        StackOf(service) is { } stack && view.Teams.Any(team => team.Scope.Covers(stack));

    private static string? ShortNameOf(ServiceRecord service) =>
        StackOf(service) is { } stack && service.Spec.Name.StartsWith($"{stack}_", StringComparison.Ordinal)
            ? service.Spec.Name[(stack.Length + 1)..]
            : null;

    private static IEnumerable<ServiceRecord> OthersOn(StoreView view, ServiceRecord service, NetworkId network) =>
        view.ServicesOfNetwork(network).Where(other => !other.Removing && StackOf(other) != StackOf(service));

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
        Has(service, network, name)
        && !(
            service.PrivateNameOn.Contains(network)
            && string.Equals(name, ShortNameOf(service), StringComparison.OrdinalIgnoreCase)
        );
}
