using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary>
/// Names that services are found by beside their own: <c>container_name</c>, and what <c>links</c> such as <c>db:database</c> call them. On a network
/// everybody finds a service by these, so each can be the name of one service only.
/// </summary>
internal sealed class OtherNames(StackNames names, IReadOnlySet<string> wanted)
{
    private const int LongestHostname = 253;

    private readonly List<(Field Field, string From, string To, string Alias)> _links = [];

    public void Read(string service, Field containerName, Field links)
    {
        if (containerName.Text() is { Length: > 0 } own)
        {
            bool isFound = TextRules.IsDnsLabel(own) && (own == service || !wanted.Contains(own));
            containerName.Warn("this has no effect on containers, which are named by service, number and task"
                + (isFound ? "; others find the service by it" : ""));
            if (isFound && own != service) _links.Add((containerName, service, service, own));
        }

        foreach (Field link in links.Items())
        {
            if (link.Text() is not { } text) continue;
            int colon = text.IndexOf(':', StringComparison.Ordinal);
            string to = colon < 0 ? text : text[..colon];
            if (!wanted.Contains(to)) link.Error($"there is no service {to}, or its profile is not asked for");
            else if (colon >= 0 && !IsHostname(text[(colon + 1)..])) link.Error($"'{text[(colon + 1)..]}' is not a host name");
            else if (colon >= 0 && text[(colon + 1)..] != to) _links.Add((link, service, to, text[(colon + 1)..]));
        }
    }

    /// <summary>The services with all names; complete when all have been read.</summary>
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

        return result.Values;
    }

    private static bool IsHostname(string text) => text.Length <= LongestHostname && text.Split('.').All(TextRules.IsDnsLabel);

    private static NetworkAttachment WithAlias(NetworkAttachment network, string alias) =>
        network with { Aliases = network.Aliases.Append(alias).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToValueList() };
}
