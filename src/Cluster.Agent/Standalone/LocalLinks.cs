namespace Cluster.Agent.Local;

/// <summary>
/// Containers by the names that others give them. Everybody on the network of both finds them so: a name that means another one already is refused.
/// Pure.
/// </summary>
internal static class LocalLinks
{
    /// <summary>Null: all that the container names are there, and can have these names.</summary>
    public static Refusal? Check(LocalContainer container, IReadOnlyCollection<LocalContainer> others)
    {
        foreach (LocalLink link in container.Spec.Links)
        {
            string text = $"link {link.Container}:{link.Alias}";
            if (others.FirstOrDefault(other => other.Name == link.Container) is not { } target)
                return Refusal.Invalid($"{text}: there is no container {link.Container} on this machine");

            // None yet where clients connect it to the others later.
            IEnumerable<NetworkId> common = NetworksOf(container).Intersect(NetworksOf(target));
            foreach (NetworkId network in common.Where(network => !NamesOf(target, network, others).Contains(link.Alias)))
            {
                if (others.FirstOrDefault(other => !container.Spec.Links.Contains(new LocalLink(other.Name, link.Alias))
                    && NamesOf(other, network, others).Contains(link.Alias)) is { } known)
                    return Refusal.Invalid($"{text}: container {known.Name} is found as {link.Alias} there: use another name");
            }
        }

        return null;
    }

    /// <summary>What others call it on a network.</summary>
    public static IEnumerable<string> AliasesOf(LocalContainer target, NetworkId network, IEnumerable<LocalContainer> containers) => containers
        .Where(container => NetworksOf(container).Contains(network))
        .SelectMany(static container => container.Spec.Links)
        .Where(link => link.Container == target.Name)
        .Select(static link => link.Alias);

    private static IEnumerable<string> NamesOf(LocalContainer container, NetworkId network, IEnumerable<LocalContainer> containers) =>
        container.Spec.Networks.Where(own => own.Id == network)
            .SelectMany(own => own.Aliases.Append(container.Name).Concat(AliasesOf(container, network, containers)));

    private static IEnumerable<NetworkId> NetworksOf(LocalContainer container) =>
        container.Spec.Networks.Select(static network => network.Id).Where(static id => !id.IsNone);
}
