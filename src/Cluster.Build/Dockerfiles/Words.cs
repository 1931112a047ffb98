using System.Text;
using System.Text.RegularExpressions;
using static Cluster.Build.Dockerfiles.DockerfileLimits;

namespace Cluster.Build.Dockerfiles;

/// <summary>
/// Splits and expands the words of instructions, like a shell that knows only quotes, escapes and variables.
/// </summary>
/// <param name="escape">The character that makes the next one literal.</param>
/// <param name="valueOf">Returns a variable's value, or null if it is unset.</param>
internal sealed class Words(char escape, Func<string, string?> valueOf, DockerfileBudget budget)
{
    /// <summary>The operations that may follow a name in braces, each before its own prefixes.</summary>
    private static readonly string[] Operations = [":-", ":+", ":?", "-", "+", "?", "##", "#", "%%", "%", "//", "/"];

    private static readonly TimeSpan PatternTimeout = TimeSpan.FromSeconds(1);

    public DockerfileBudget Budget => budget;

    public IReadOnlyList<string> Split(string text) => [.. Split(text, escape)];

    /// <summary>Splits at unquoted whitespace, leaving quotes and variables in place.</summary>
    public static IEnumerable<string> Split(string text, char escape)
    {
        StringBuilder word = new();
        char quote = '\0';
        for (int i = 0; i < text.Length; i++)
        {
            char c = text[i];
            if (quote == '\0' && char.IsWhiteSpace(c))
            {
                if (word.Length > 0) yield return word.ToString();
                word.Clear();
                continue;
            }

            word.Append(c);
            if (c == escape && quote != '\'' && i + 1 < text.Length) word.Append(text[++i]);
            else if (c == quote) quote = '\0';
            else if (quote == '\0' && c is '\'' or '"') quote = c;
        }

        if (word.Length > 0) yield return word.ToString();
    }

    /// <summary>
    /// Parses <c>a=1 b="two words"</c>, or the legacy form for one pair, <c>a 1</c>. A pair does not see the values of
    /// the others.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> Pairs(Instruction instruction)
    {
        IReadOnlyList<string> words = Split(instruction.Text);
        if (!words[0].Contains('='))
        {
            string value = instruction.Text[words[0].Length..].Trim();
            if (value.Length == 0) throw instruction.Wrong($"{instruction.Keyword} must have two arguments: a name and a value");
            return [KeyValuePair.Create(Expand(words[0]), Expand(value))];
        }

        return [.. words.Select(word =>
        {
            string[] pair = word.Split('=', 2);
            return pair.Length == 2 && pair[0].Length > 0 ? KeyValuePair.Create(Expand(pair[0]), Expand(pair[1]))
                : throw instruction.Wrong($"Syntax error - can't find = in \"{word}\". Must be of the form: name=value");
        })];
    }

    /// <summary>Removes quotes and substitutes variables.</summary>
    public string Expand(string text)
    {
        int at = 0;
        return Expand(text, ref at, ends: "", depth: 0);
    }

    /// <summary>
    /// Expands the variables of a here-document. Quotes stay, and so do backslashes but before $ and \.
    /// </summary>
    public string ExpandDocument(string text)
    {
        StringBuilder result = new();
        for (int at = 0; at < text.Length; at++)
        {
            if (text.AsSpan(at) is ['\\', '$' or '\\', ..]) result.Append(text[++at]);
            else if (text[at] == '$') result.Append(Variable(text, ref at, depth: 1));
            else result.Append(text[at]);
        }

        return Finish(result);
    }

    /// <param name="depth">How many variables enclose the text.</param>
    private string Expand(string text, ref int at, string ends, int depth)
    {
        StringBuilder result = new();
        char quote = '\0';
        for (; at < text.Length; at++)
        {
            char c = text[at];
            if (ends.Contains(c) && quote == '\0') return Finish(result);
            if (c == quote) quote = '\0';
            else if (quote == '\0' && c is '\'' or '"') quote = c;
            else if (quote == '\'') result.Append(c);
            else if (c == '$') result.Append(Variable(text, ref at, depth + 1));
            else if (c != escape || at + 1 == text.Length) result.Append(c);
            else if (quote == '"' && text[at + 1] is not ('"' or '$') && text[at + 1] != escape) result.Append(c);
            else result.Append(text[++at]);
        }

        return quote == '\0' && ends.Length == 0 ? Finish(result)
            : throw Wrong("unexpected end of statement while looking for matching "
                + $"{(quote == '\0' ? ends[^1] : quote)} in '{text}'");
    }

    /// <param name="at">The index of the dollar sign; on return, that of the variable's last character.</param>
    private string Variable(string text, ref int at, int depth)
    {
        if (depth > MaxNesting) throw budget.Wrong($"variables are nested more than {MaxNesting} deep");
        bool isBraced = at + 1 < text.Length && text[at + 1] == '{';
        int begin = at + (isBraced ? 2 : 1), after = begin;
        while (after < text.Length && (char.IsAsciiLetterOrDigit(text[after]) || text[after] == '_')) after++;
        string name = text[begin..after];
        if (!isBraced && name.Length == 0) return "$";
        string? value = valueOf(name);
        budget.SpendText(value?.Length ?? 0);
        at = after - 1;
        if (!isBraced) return value ?? "";
        string? operation = text.AsSpan(after) is ['}', ..] ? ""
            : Array.Find(Operations, known => text.AsSpan(after).StartsWith(known, StringComparison.Ordinal));
        if (name.Length == 0 || operation is null)
            throw Wrong($"unsupported modifier in substitution '{text}': "
                + $"after the name write }} or one of {string.Join(' ', Operations)}");
        at = after + operation.Length;
        string word = operation.Length == 0 ? "" : Expand(text, ref at, ends: operation[0] == '/' ? "/}" : "}", depth);
        string replacement = "";
        if (text[at] == '/')
        {
            at++;
            replacement = Expand(text, ref at, ends: "}", depth);
        }

        bool isSet = operation is [':', _] ? !string.IsNullOrEmpty(value) : value is not null;
        value ??= "";
        return operation.TrimStart(':') switch
        {
            "-" => isSet ? value : word,
            "+" => isSet ? word : "",
            "?" when !isSet => throw Wrong($"{name}: {(word.Length > 0 ? word : "is not set")}"),
            "#" or "##" => Replace(value, Pattern("^", word, "", operation), "", count: 1),
            "%" or "%%" => Replace(value, Pattern("", word, @"\z", operation), "", count: 1),
            "/" or "//" when word.Length > 0 =>
                Replace(value, Pattern("", word, "", operation), replacement, count: operation == "/" ? 1 : -1),
            _ => value,
        };
    }

    private string Finish(StringBuilder value) => value.Length <= MaxValueLength ? value.ToString()
        : throw budget.Wrong($"a value is longer than {MaxValueLength >> 20} MiB with its variables: keep large data in files");

    /// <param name="count">How many matches to replace; negative: all.</param>
    private string Replace(string value, Regex pattern, string replacement, int count)
    {
        try
        {
            return pattern.Replace(value, _ =>
            {
                budget.SpendText(replacement.Length);
                return replacement;
            }, count);
        }
        catch (RegexMatchTimeoutException)
        {
            throw budget.Wrong($"a pattern takes more than {PatternTimeout.TotalSeconds} s to match: write it with fewer *");
        }
    }

    /// <summary>A pattern of the shell. A single # or % takes the shortest match, and the others the longest.</summary>
    private Regex Pattern(string before, string pattern, string after, string operation)
    {
        if (pattern.Length > MaxPatternLength) throw budget.Wrong($"a pattern is longer than {MaxPatternLength} characters");
        budget.SpendPattern();
        string any = operation is "#" or "%" ? ".*?" : ".*";
        string body =
            string.Concat(pattern.Select(c => c switch { '*' => any, '?' => ".", _ => Regex.Escape($"{c}") }));
        RegexOptions direction = operation[0] == '%' ? RegexOptions.RightToLeft : RegexOptions.None;
        return new Regex(before + body + after, RegexOptions.Singleline | direction, PatternTimeout);
    }

    private static RuntimeException Wrong(string message) => new(message, IsTemporary: false);
}
