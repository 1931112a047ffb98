namespace Cluster.Agent.Standalone;

/// <summary>
/// The rules for links, which give one container an alias for another. All containers on the shared network can resolve
/// the alias, so an alias that already refers to another container is rejected. Pure.
/// </summary>
internal static class LocalLinks
{
    /// <summary>Returns null if all linked containers exist and can have these aliases.</summary>
    public static ClusterError? Check(StandaloneContainer container, IReadOnlyCollection<StandaloneContainer> others)
    {
        foreach (LocalLink link in container.Spec.Links)
        {
            string text = $"link {link.Container}:{link.Alias}";
            StandaloneContainer? target = others.FirstOrDefault(other => other.Name == link.Container);
            if (target is null && !container.Spec.AllowsMissingLinks)
                return ClusterError.Invalid($"{text}: there is no container {link.Container} on this machine");

            // There may be no common network yet, if the client connects the container later.
            IEnumerable<NetworkId> common = NetworksOf(container).Intersect(NetworksOf(target ?? container));
            foreach (NetworkId network in common.Where(network => target is null || !NamesOf(target, network, others).Contains(link.Alias)))
            {
                if (others.FirstOrDefault(other => !container.Spec.Links.Contains(new LocalLink(other.Name, link.Alias))
                    && NamesOf(other, network, others).Contains(link.Alias)) is { } known)
                    return ClusterError.Invalid($"{text}: container {known.Name} already has the alias {link.Alias} there: use another name");
            }
        }

        return null;
    }

    /// <summary>Returns the container with further links, whose targets need not exist yet.</summary>
    public static StandaloneContainer With(StandaloneContainer container, ValueList<LocalLink> links) => links.IsEmpty
        ? container
        : container with { Spec = container.Spec with { Links = [.. container.Spec.Links.Union(links)], AllowsMissingLinks = true } };

    /// <summary>Returns the aliases that links give the target on a network.</summary>
    public static IEnumerable<string> AliasesOf(StandaloneContainer target, NetworkId network, IEnumerable<StandaloneContainer> containers) =>
        containers
        .Where(container => NetworksOf(container).Contains(network))
        .SelectMany(static container => container.Spec.Links)
        .Where(link => link.Container == target.Name)
        .Select(static link => link.Alias);

    private static IEnumerable<string> NamesOf(StandaloneContainer container, NetworkId network, IEnumerable<StandaloneContainer> containers) =>
        container.Spec.Networks.Where(own => own.Id == network)
            .SelectMany(own => own.Aliases.Append(container.Name).Concat(AliasesOf(container, network, containers)));

    private static IEnumerable<NetworkId> NetworksOf(StandaloneContainer container) =>
        container.Spec.Networks.Select(static network => network.Id).Where(static id => !id.IsNone);
}
