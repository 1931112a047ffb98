using System.Collections.Frozen;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Middlewares;

/// <summary>The headers from which a task learns who has logged in. No client may send them.</summary>
/// <param name="names">Names of such headers.</param>
/// <param name="pattern">A regular expression for more names, or empty.</param>
internal sealed class IdentityHeaders(IEnumerable<string> names, string pattern)
{
    private readonly FrozenSet<string> _names = names.Select(WithHyphens).ToFrozenSet(StringComparer.OrdinalIgnoreCase);
    private readonly Regex? _pattern = pattern.Length == 0 ? null : RouteValidator.Compile("(?i)" + pattern);

    public bool Contains(string name)
    {
        if (UpstreamClient.IsOfOneMessage(name))
        {
            return false;
        }

        string usual = WithHyphens(name);
        return _names.Contains(usual) || Matches(name) || Matches(usual);
    }

    public void RemoveFrom(IHeaderDictionary headers)
    {
        foreach (string name in headers.Keys.Where(Contains).ToList())
        {
            headers.Remove(name);
        }
    }

    /// <summary>PHP and other heirs of CGI take Remote_User and Remote.User for Remote-User.</summary>
    private static string WithHyphens(string name) => name.Replace('_', '-').Replace('.', '-');

    private bool Matches(string name) => _pattern?.IsMatch(name) == true;
}
