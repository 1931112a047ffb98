using System.Globalization;
using System.Text.RegularExpressions;

namespace Cluster.Traefik;

/// <summary>Rewrites a regular expression of Go, and replacements for it, so that they mean the same in .NET.</summary>
public sealed partial class GoPattern
{
    private const string Digits = "0-9";
    private const string Word = "0-9A-Za-z_";
    private const string Blanks = @"\t\n\f\r ";

    private static readonly Dictionary<string, string> Classes = new(StringComparer.Ordinal)
    {
        // In .NET, these classes reach beyond ASCII.
        [@"\d"] = Digits,
        [@"\w"] = Word,
        [@"\s"] = Blanks,
        [@"\D"] = @"\x00-/:-\uFFFF",
        [@"\W"] = @"\x00-/:-@\x5B-\x5E`{-\uFFFF",
        [@"\S"] = @"\x00-\x08\v\x0E-\x1F!-\uFFFF",
        ["[:alnum:]"] = "0-9A-Za-z",
        ["[:alpha:]"] = "A-Za-z",
        ["[:ascii:]"] = @"\x00-\x7F",
        ["[:blank:]"] = @"\t ",
        ["[:cntrl:]"] = @"\x00-\x1F\x7F",
        ["[:digit:]"] = Digits,
        ["[:graph:]"] = "!-~",
        ["[:lower:]"] = "a-z",
        ["[:print:]"] = " -~",
        ["[:punct:]"] = @"!-/:-@\x5B-`{-~",
        ["[:space:]"] = @"\v" + Blanks,
        ["[:upper:]"] = "A-Z",
        ["[:word:]"] = Word,
        ["[:xdigit:]"] = "0-9A-Fa-f",
    };

    /// <summary>The name of each group by its number. .NET would number named groups last, so they lose their names.</summary>
    private readonly List<string> _groups = [""];

    private bool _isUnderstood = true;

    private GoPattern(string pattern) => Text = Tokens().Replace(pattern, Rewrite);

    /// <summary>The pattern for .NET.</summary>
    public string Text { get; }

    /// <summary>Returns null if Go rejects the pattern, or if it is not understood.</summary>
    public static GoPattern? Parse(string pattern)
    {
        if (pattern.Length > RouteValidator.MaxText)
        {
            return null;
        }

        try
        {
            GoPattern result = new(pattern);
            RouteValidator.Compile(result.Text);
            return result._isUnderstood ? result : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>In Go, <c>$1x</c> is the group named 1x, and a group that does not exist is empty.</summary>
    public string ReplacementOf(string replacement) => References().Replace(replacement, RewriteReference);

    [GeneratedRegex(
        @"\\Q(?<quoted>.*?)(?:\\E|\z)|\\.|\$|\((?:\?P?<(?<name>\w+)>|(?<flags>\?[is-]*[:)])|\?)?"
            + @"|(?<open>\[\^?)(?<set>(?>\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]])*))\]"
    )]
    private static partial Regex Tokens();

    [GeneratedRegex(@"(?<class>\[:\^?[a-z]+:\]|\\[dwsDWS])(?<hyphen>-)?|\\.|\[")]
    private static partial Regex SetTokens();

    [GeneratedRegex(@"\$(?:\$|(?<name>\w+)|\{(?<name>\w+)\})?")]
    private static partial Regex References();

    private string Rewrite(Match token)
    {
        if (token.Groups["quoted"] is { Success: true } quoted)
        {
            return Regex.Escape(quoted.Value);
        }

        if (token.Groups["set"] is { Success: true } set)
        {
            return $"{token.Groups["open"].Value}{SetTokens().Replace(set.Value, RewriteInSet)}]";
        }

        if (token.Value == "(" || token.Groups["name"].Success)
        {
            _groups.Add(token.Groups["name"].Value);
            return "(";
        }

        // What remains of "(?" is a lookaround, which Go lacks, or the flag m or U.
        _isUnderstood &= token.Value != "(?";
        return token.Value switch
        {
            "$" => @"\z", // .NET's $ also matches before a final line break
            var text when Classes.TryGetValue(text, out string? members) => $"[{members}]",
            ['\\', var escaped] => RewriteEscape(escaped),
            var text => text,
        };
    }

    private string RewriteInSet(Match token)
    {
        if (token.Groups["class"] is not { Success: true } name)
        {
            return RewriteEscape(token.Value[^1]);
        }

        _isUnderstood &= Classes.TryGetValue(name.Value, out string? members);
        return members + (token.Groups["hyphen"].Success ? RewriteEscape('-') : "");
    }

    private string RewriteEscape(char escaped)
    {
        _isUnderstood &= !char.IsLetterOrDigit(escaped) || "AbBzafnrtvxpP".Contains(escaped, StringComparison.Ordinal);
        return escaped switch
        {
            '_' or '<' or '\'' => escaped.ToString(),
            '-' => @"\x2D",
            _ => $@"\{escaped}",
        };
    }

    private string RewriteReference(Match reference)
    {
        if (reference.Groups["name"] is not { Success: true, Value: var name })
        {
            return "$$";
        }

        int group = int.TryParse(name, CultureInfo.InvariantCulture, out int number) ? number : _groups.IndexOf(name);
        return group >= 0 && group < _groups.Count ? $"${{{group}}}" : "";
    }
}
