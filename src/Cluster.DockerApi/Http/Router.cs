using System.Diagnostics.CodeAnalysis;

namespace Cluster.DockerApi.Http;

/// <summary>
/// Maps paths to handlers. In a pattern, <c>{name}</c> matches one path segment and <c>{name+}</c> matches several.
/// </summary>
internal sealed class Router
{
    private readonly List<(string Method, string[] Pattern, Func<ApiCall, Task> Answer)> _routes = [];

    /// <summary>All routes, in the order in which they were added.</summary>
    public IEnumerable<(string Method, string Pattern)> Routes => _routes.Select(static route => (route.Method, string.Join('/', route.Pattern)));

    public void Get(string pattern, Func<ApiCall, Task> answer) => Add("GET", pattern, answer);

    public void Post(string pattern, Func<ApiCall, Task> answer) => Add("POST", pattern, answer);

    public void Delete(string pattern, Func<ApiCall, Task> answer) => Add("DELETE", pattern, answer);

    public void Add(string method, string pattern, Func<ApiCall, Task> answer) => _routes.Add((method, pattern.Split('/'), answer));

    /// <summary>Finds the first matching route.</summary>
    public bool TryFind(
        string method, string path, [NotNullWhen(true)] out Func<ApiCall, Task>? answer, out IReadOnlyDictionary<string, string> names)
    {
        string[] parts = path.Split('/');
        foreach ((string routeMethod, string[] pattern, Func<ApiCall, Task> candidate) in _routes)
        {
            if (routeMethod != method || Match(pattern, parts) is not { } found) continue;
            (answer, names) = (candidate, found);
            return true;
        }

        (answer, names) = (null, new Dictionary<string, string>(StringComparer.Ordinal));
        return false;
    }

    private static Dictionary<string, string>? Match(string[] pattern, string[] parts)
    {
        Dictionary<string, string> names = new(StringComparer.Ordinal);
        int at = 0;
        for (int i = 0; i < pattern.Length; i++)
        {
            // Take as many segments as the rest of the pattern leaves.
            int taken = pattern[i].EndsWith("+}", StringComparison.Ordinal) ? parts.Length - at - (pattern.Length - i - 1) : 1;
            if (taken < 1 || at + taken > parts.Length) return null;
            string text = string.Join('/', parts, at, taken);
            at += taken;
            if (pattern[i].StartsWith('{') && text.Length > 0) names[pattern[i].Trim('{', '+', '}')] = text;
            else if (text != pattern[i]) return null;
        }

        return at == parts.Length ? names : null;
    }
}
