using System.Text.RegularExpressions;

namespace Cluster.Model.Parsing;

/// <summary>
/// A filter value that Docker treats as an unanchored regular expression. Matching is fast for any pattern.
/// </summary>
public sealed class TextPattern
{
    private const int MostCharacters = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly Regex _pattern;

    private TextPattern(Regex pattern) => _pattern = pattern;

    public static Result<TextPattern> Parse(string text)
    {
        if (text.Length > MostCharacters) return ClusterError.Invalid($"a pattern can have at most {MostCharacters} characters");
        try
        {
            return new TextPattern(new Regex(text, RegexOptions.CultureInvariant | RegexOptions.NonBacktracking, Timeout));
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return ClusterError.Invalid($"invalid pattern: {e.Message}");
        }
    }

    /// <summary>Whether the pattern matches any of the strings.</summary>
    public Result<bool> Fits(params string[] texts)
    {
        try
        {
            return Array.Exists(texts, _pattern.IsMatch);
        }
        catch (RegexMatchTimeoutException)
        {
            return ClusterError.Invalid("it takes too long, write a simpler pattern");
        }
    }
}
