using System.Text;

namespace Cluster.Containers.Files;

/// <summary>Renders a container's /etc/resolv.conf.</summary>
internal static class ResolverFile
{
    private const string Dots = "ndots:";

    /// <summary>
    /// Uses the network's name servers, which know those of the service; if the network has none, uses the service's
    /// directly. As in Docker, the search list and options are the node's unless the service sets them. A short name is
    /// looked up as is first, so that no search domain can answer for a service. Without a search list, the resolver
    /// searches the host name's domain.
    /// </summary>
    /// <param name="ofNode">The node's resolv.conf.</param>
    public static string Render(DnsSpec dns, ValueList<string> networkServers, string ofNode)
    {
        IEnumerable<string> search = dns.Search.IsEmpty ? WordsOf(ofNode, "search", "domain") : dns.Search,
            options = dns.Options.IsEmpty ? WordsOf(ofNode, "options").Where(static option => !IsDots(option)) : dns.Options;
        DnsSpec own = new()
        {
            Servers = networkServers.IsEmpty ? dns.Servers : networkServers,
            Search = search.Where(static domain => domain != ".").ToValueList(),
            Options = options.ToValueList(),
        };
        if (!own.Options.Any(IsDots)) own = own with { Options = [.. own.Options, Dots + "0"] };
        return Append(new StringBuilder(), own);
    }

    /// <summary>
    /// Renders the file for the host network: the node's file, with the service's settings replacing lines of the same
    /// kind, as in Docker.
    /// </summary>
    public static string RenderForNode(DnsSpec dns, string ofNode)
    {
        StringBuilder text = new();
        foreach (string line in ofNode.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            bool isReplaced = line.Split(' ', '\t')[0] switch
            {
                "nameserver" => !dns.Servers.IsEmpty,
                "search" or "domain" => !dns.Search.IsEmpty,
                "options" => !dns.Options.IsEmpty,
                _ => false,
            };
            if (!isReplaced) text.Append(line).Append('\n');
        }

        return Append(text, dns);
    }

    /// <summary>
    /// Returns the words of the last line that begins with one of the keywords, as the resolver does.
    /// </summary>
    private static IEnumerable<string> WordsOf(string file, params string[] kinds) =>
        file.Split('\n').Select(static line => line.Split((char[])[' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries))
            .LastOrDefault(words => words.Length > 0 && kinds.Contains(words[0], StringComparer.Ordinal))?.Skip(1) ?? [];

    private static bool IsDots(string option) => option.StartsWith(Dots, StringComparison.Ordinal);

    private static string Append(StringBuilder text, DnsSpec dns)
    {
        foreach (string server in dns.Servers) text.Append("nameserver ").Append(server).Append('\n');
        if (!dns.Search.IsEmpty) text.Append("search ").AppendJoin(' ', dns.Search).Append('\n');
        if (!dns.Options.IsEmpty) text.Append("options ").AppendJoin(' ', dns.Options).Append('\n');
        return text.ToString();
    }
}
