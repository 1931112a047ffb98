using System.Text;

namespace Cluster.Compose.Variables;

/// <summary>
/// Parses the <c>.env</c> file next to a Compose file: lines of <c>NAME=value</c>. A value in single quotes is literal;
/// in any other, variables are substituted. In an unquoted value, <c>#</c> after white space starts a comment. In
/// double quotes, a backslash starts an escape such as <c>\n</c>. A quoted value may span several lines, and may
/// contain its quote after a backslash. A name alone takes the caller's value.
/// </summary>
internal static class DotEnvFile
{
    public const string UsualName = ".env";

    private const int MaxCharacters = 16 << 20;

    /// <param name="content">The file's content.</param>
    /// <param name="path">The name used in problems.</param>
    /// <param name="environment">The caller's variables, which take precedence over the file's.</param>
    /// <param name="problems">Collects the problems, each with its line.</param>
    /// <param name="earlier">Variables from files read earlier, or null if there are none.</param>
    public static Dictionary<string, string> Read(
        byte[] content, string path, Func<string, string?> environment, ProblemList problems, Func<string, string?>? earlier = null)
    {
        if (!TextFileDecoder.TryDecode(content, out string? text, out int line))
        {
            problems.ErrorIn(path, line, TextFileDecoder.Advice);
            return [];
        }

        return Read(
            text, environment, (number, message) => problems.ErrorIn(path, number, message),
            (number, message) => problems.WarnIn(path, number, message), earlier);
    }

    /// <param name="text">The file's content.</param>
    /// <param name="environment">The caller's variables, which take precedence over the file's.</param>
    /// <param name="error">Called for invalid lines.</param>
    /// <param name="warning">Called for lines with unset variables, and for text that is ignored.</param>
    /// <param name="earlier">Variables from files read earlier, or null if there are none.</param>
    public static Dictionary<string, string> Read(
        string text, Func<string, string?> environment, Action<int, string> error, Action<int, string> warning,
        Func<string, string?>? earlier = null)
    {
        Dictionary<string, string> result = new(StringComparer.Ordinal);
        Interpolation interpolation = new(name => environment(name) ?? result.GetValueOrDefault(name) ?? earlier?.Invoke(name));
        long characters = 0;
        string[] lines = TextFileDecoder.Lines(text);
        for (int i = 0; i < lines.Length; i++)
        {
            int number = i + 1;
            string entry = lines[i].TrimStart();
            if (entry.Length == 0 || entry[0] == '#') continue;
            if (entry.StartsWith("export ", StringComparison.Ordinal)) entry = entry[7..].TrimStart();
            int equals = EndOfName(entry);
            string name = (equals < 0 ? entry : entry[..equals]).TrimEnd();
            Result<string> value = name.Length == 0 || name.Any(char.IsWhiteSpace) ? ClusterError.Invalid("this is not NAME=value") : "";
            SortedSet<string> unset = new(StringComparer.Ordinal);
            if (value.IsOk && equals >= 0)
                value = Value(entry[(equals + 1)..], interpolation, lines, ref i, unset, message => warning(number, message));
            foreach (string other in unset) warning(number, $"the variable {other} is not set: using an empty string");
            if (value.Error is { } refusal) error(number, refusal.Message);
            else if (equals >= 0) characters += (result[name] = value.Value).Length;
            else if (environment(name) is { } inherited) result[name] = inherited;
            if (characters <= MaxCharacters) continue;

            // Each line can repeat the values of the lines above it.
            error(number, $"the values exceed {MaxCharacters} characters in total");
            break;
        }

        return result;
    }

    /// <summary>
    /// Compose also reads <c>NAME: value</c>. A colon within a name stays there: <c>Logging:Level=Debug</c>.
    /// </summary>
    private static int EndOfName(string entry)
    {
        int equals = entry.IndexOf('=', StringComparison.Ordinal), colon = entry.IndexOf(':', StringComparison.Ordinal);
        return equals < 0 || (colon >= 0 && colon + 1 < equals && char.IsWhiteSpace(entry[colon + 1])) ? colon : equals;
    }

    /// <param name="written">The text after the = on the line.</param>
    /// <param name="interpolation">Substitutes variables in the value.</param>
    /// <param name="lines">The file's lines.</param>
    /// <param name="last">On input, the number of the value's first line; on output, that of its last.</param>
    /// <param name="unset">Collects the names of unset variables without a default.</param>
    /// <param name="warn">Called for text that is ignored.</param>
    private static Result<string> Value(
        string written, Interpolation interpolation, string[] lines, ref int last, SortedSet<string> unset, Action<string> warn)
    {
        string text = written.TrimStart();
        if (text.Length == 0 || text[0] is not ('"' or '\''))
        {
            int comment = Enumerable.Range(0, written.Length)
                .FirstOrDefault(i => written[i] == '#' && i > 0 && char.IsWhiteSpace(written[i - 1]), written.Length);
            return interpolation.Apply(written[..comment].Trim(), unset);
        }

        if (Unquote(text, lines, ref last, out string rest) is not { } value) return ClusterError.Invalid($"the quote {text[0]} is not closed");
        if (rest is not ("" or ['#', ..])) warn($"the value ends at its closing quote {text[0]}: what follows is ignored");
        return text[0] == '"' ? interpolation.Apply(value, unset) : value;
    }

    /// <summary>Reads up to the closing quote, on whichever line it is. Returns null if there is none.</summary>
    /// <param name="text">The text, starting with the quote.</param>
    /// <param name="lines">The file's lines.</param>
    /// <param name="last">On input, the number of the value's first line; on output, that of its last.</param>
    /// <param name="rest">Receives the text after the value on its last line.</param>
    private static string? Unquote(string text, string[] lines, ref int last, out string rest)
    {
        rest = "";
        char quote = text[0];
        StringBuilder value = new();
        for (int line = last, i = 1; ; text = lines[line], i = 0)
        {
            for (; i < text.Length && text[i] != quote; i++)
            {
                if (text[i] != '\\' || i + 1 == text.Length) value.Append(text[i]);
                else if (text[++i] == quote) value.Append(quote);
                else value.Append(quote == '"' ? Unescape(text[i]) : "\\" + text[i]);
            }

            if (i < text.Length)
            {
                (last, rest) = (line, text[(i + 1)..].Trim());
                return value.ToString();
            }

            if (++line == lines.Length) return null;
            value.Append('\n');
        }
    }

    private static string Unescape(char c) => c switch
    {
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        '$' => "$$",
        '\\' => "\\",
        _ => "\\" + c,
    };
}
