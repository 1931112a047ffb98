using System.Text;
using System.Text.RegularExpressions;

namespace Cluster.Model.Parsing;

/// <summary>
/// Path patterns as in Go: <c>*</c> and <c>?</c> match within one path segment, and <c>**</c> matches across segments.
/// </summary>
public static class PathPattern
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public static bool IsIn(string path) => path.AsSpan().ContainsAny("*?[");

    /// <param name="withContent">Whether the pattern also matches the contents of matching directories.</param>
    public static Result<Regex> Parse(string pattern, bool withContent = false)
    {
        StringBuilder regex = new("^");
        for (int i = 0; i < pattern.Length; i++)
        {
            char c = pattern[i];
            int end = c == '[' ? pattern.IndexOf(']', i + 1) : -1;
            if (c == '*' && pattern.AsSpan(i).StartsWith("**")) regex.Append(pattern[++i..] is ['*', '/', ..] && ++i > 0 ? "(.*/)?" : ".*");
            else if (c == '*') regex.Append("[^/]*");
            else if (c == '?') regex.Append("[^/]");
            else if (c == '\\' && i + 1 < pattern.Length) regex.Append(Regex.Escape(pattern[++i..(i + 1)]));
            else if (end > 0) regex.Append(pattern.AsSpan(i, end - i + 1));
            else regex.Append(Regex.Escape(pattern[i..(i + 1)]));
            if (end > 0) i = end;
        }

        try
        {
            return new Regex(regex.Append(withContent ? "(/.*)?$" : "$").ToString(), RegexOptions.CultureInvariant, Timeout);
        }
        catch (ArgumentException e)
        {
            return ClusterError.Invalid($"syntax error in pattern '{pattern}': {e.Message}");
        }
    }
}
