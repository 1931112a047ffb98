using System.Text.RegularExpressions;

namespace Cluster.Traefik;

/// <summary>
/// Evaluates Traefik's regular expressions. It does not backtrack, so it needs no timeout, and all managers get the
/// same result. An instance compiles each pattern once, and belongs to one thread.
/// </summary>
internal sealed class TraefikPatterns
{
    private const int MaxLength = 1024;

    private readonly Dictionary<string, Regex?> _compiled = new(StringComparer.Ordinal);

    /// <summary>Whether .NET reads the pattern as Go does. It takes a POSIX class for a list of letters.</summary>
    public static bool IsPortable(string pattern) =>
        !pattern.Contains(":]]", StringComparison.Ordinal) && !pattern.Contains("[[:", StringComparison.Ordinal);

    /// <summary>Returns null if the pattern is not understood.</summary>
    public bool? Matches(string pattern, string text)
    {
        if (!_compiled.TryGetValue(pattern, out Regex? regex))
        {
            regex = Compile(pattern);
            _compiled[pattern] = regex;
        }

        return regex?.IsMatch(text);
    }

    /// <summary>Returns false only if <c>HostRegexp</c> matches the host in neither Traefik 2 nor 3.</summary>
    public bool MayMatchHost(string pattern, string host)
    {
        if (host.StartsWith('*'))
        {
            return true;
        }

        // Traefik 2 has literal text around variables such as {name:[a-z]+}.
        bool fitsTemplate =
            host.StartsWith(pattern.Split('{')[0], StringComparison.OrdinalIgnoreCase)
            && host.EndsWith(pattern.Split('}')[^1], StringComparison.OrdinalIgnoreCase);
        return fitsTemplate || Matches("(?i)" + pattern, host) != false;
    }

    private static Regex? Compile(string pattern)
    {
        if (pattern.Length > MaxLength || !IsPortable(pattern))
        {
            return null;
        }

        try
        {
            return new(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
