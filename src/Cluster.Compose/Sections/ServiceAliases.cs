using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary>
/// Collects additional service names from <c>container_name</c> and from <c>links</c> such as <c>db:database</c>. These
/// names resolve for everything on a network, so each can belong to only one service.
/// </summary>
internal sealed class ServiceAliases(StackNames names, IReadOnlySet<string> wanted)
{
    private const int LongestHostname = 253;

    private readonly List<(Field Field, string From, string To, string Alias)> _links = [];
    private readonly List<(string From, string To)> _dependencies = [];

    public void Read(string service, Field containerName, Field links)
    {
        if (containerName.Text() is { Length: > 0 } own)
        {
            bool isFound = TextRules.IsDnsLabel(own) && (own == service || !wanted.Contains(own));
            containerName.Warn(
                $"{(isFound ? "it becomes a network alias" : "this has no effect")}; containers keep their task names");
            if (isFound && own != service) _links.Add((containerName, service, service, own));
        }

        foreach (Field link in links.Items())
        {
            if (link.Text() is not { } text) continue;
            int colon = text.IndexOf(':', StringComparison.Ordinal);
            string to = colon < 0 ? text : text[..colon];
            if (wanted.Contains(to) && to != service) _dependencies.Add((names.Scoped(service), names.Scoped(to)));
            if (!wanted.Contains(to)) link.Error($"there is no service {to}, or its profile is not enabled");
            else if (colon >= 0 && !IsHostname(text[(colon + 1)..])) link.Error($"'{text[(colon + 1)..]}' is not a host name");
            else if (colon >= 0 && text[(colon + 1)..] != to) _links.Add((link, service, to, text[(colon + 1)..]));
        }
    }

    /// <summary>Returns the services with all their names. Call it after all services have been read.</summary>
    public IEnumerable<ServiceSpec> Apply(IReadOnlyList<ServiceSpec> services)
    {
        Dictionary<string, ServiceSpec> result = services.ToDictionary(service => service.Name, StringComparer.Ordinal);
        foreach ((Field field, string from, string to, string alias) in _links)
        {
            if (wanted.Contains(alias) || _links.Exists(other => other.Alias == alias && other.To != to))
            {
                field.Error($"{alias} is another service, too: use the name {to}");
                continue;
            }

            ServiceSpec target = result[names.Scoped(to)];
            HashSet<string> common = [.. result[names.Scoped(from)].Networks.Select(network => network.Name)];
            result[target.Name] = target with
            {
                Networks = target.Networks.Select(network => common.Contains(network.Name) ? WithAlias(network, alias) : network).ToValueList(),
            };
        }

        foreach ((string from, string to) in _dependencies.OrderBy(static link => $"{link}", StringComparer.Ordinal))
            AddDependency(result, from, to);
        return result.Values;
    }

    /// <summary>
    /// A link also orders the start, as in Compose. Links in a circle, which Swarm accepts, cannot do that.
    /// </summary>
    private static void AddDependency(Dictionary<string, ServiceSpec> services, string from, string to)
    {
        ServiceSpec service = services[from];
        if (services[to].Schedule is not null || service.DependsOn.Any(other => other.Service == to)) return;
        service = service with
        {
            DependsOn = service.DependsOn.Append(new ServiceDependency(to, DependencyCondition.Started))
                .OrderBy(static other => other.Service, StringComparer.Ordinal).ToValueList(),
        };
        if (ServiceDependency.WayTo(from, service, services.GetValueOrDefault) is null) services[from] = service;
    }

    private static bool IsHostname(string text) => text.Length <= LongestHostname && text.Split('.').All(TextRules.IsDnsLabel);

    private static NetworkAttachment WithAlias(NetworkAttachment network, string alias) =>
        network with { Aliases = network.Aliases.Append(alias).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToValueList() };
}
