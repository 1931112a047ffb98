using System.Text;

namespace Cluster.Compose.Variables;

/// <summary>
/// Puts values in the place of variables: <c>$NAME</c>, <c>${NAME}</c>, with <c>:-</c> a default, <c>:?</c> an error, <c>:+</c> a replacement for
/// what is set (without the colon an empty value counts as set); <c>$$</c> is a dollar sign. Defaults may have variables and pairs of braces in them.
/// A dollar sign that neither a name nor a brace follows stays as it is.
/// </summary>
/// <param name="variables">Null for what is not set.</param>
internal sealed class Interpolation(Func<string, string?> variables)
{
    private const int MaxDepth = 16;
    private const int MaxCharacters = 4 << 20;

    /// <summary>Returns null for an unset variable.</summary>
    public string? ValueOf(string name) => variables(name);

    /// <param name="text">Any text.</param>
    /// <param name="unset">Collects the names of unset variables without a default.</param>
    public Result<string> Apply(string text, ICollection<string> unset)
    {
        if (!text.Contains('$', StringComparison.Ordinal)) return text;
        StringBuilder result = new();
        int at = 0;
        return Expand(text, ref at, result, depth: 0, isUsed: true, unset) is { } error ? error : result.ToString();
    }

    /// <summary>Expands up to the end of the text or, inside braces, up to the closing brace.</summary>
    /// <param name="isUsed">False for an unused default, whose variables are not evaluated.</param>
    private ClusterError? Expand(string text, ref int at, StringBuilder into, int depth, bool isUsed, ICollection<string> unset)
    {
        if (depth > MaxDepth) return ClusterError.Invalid($"variables are nested more than {MaxDepth} deep");
        int open = 0;
        while (at < text.Length && !(depth > 0 && text[at] == '}' && open == 0))
        {
            char c = text[at++];
            if (c == '{') open++;
            if (c == '}') open--;
            if (c != '$') into.Append(c);
            else if (at < text.Length && text[at] == '$') into.Append(text[at++]);
            else if (Variable(text, ref at, into, depth, isUsed, unset) is { } error) return error;
            if (into.Length > MaxCharacters) return ClusterError.Invalid($"with its variables the text has more than {MaxCharacters} characters");
        }

        return null;
    }

    private ClusterError? Variable(string text, ref int at, StringBuilder into, int depth, bool isUsed, ICollection<string> unset)
    {
        int start = at - 1;
        bool isBraced = at < text.Length && text[at] == '{';
        if (isBraced) at++;
        string name = ReadName(text, ref at);
        if (name.Length == 0 && !isBraced)
        {
            into.Append('$');
            return null;
        }

        if (name.Length == 0)
            return ClusterError.Invalid($"no variable name follows the $ in '{Excerpt(text, start)}': write $$ for a dollar sign");
        string? value = isUsed ? variables(name) : null;
        if (!isBraced || (at < text.Length && text[at] == '}'))
        {
            if (isBraced) at++;
            if (isUsed && value is null) unset.Add(name);
            into.Append(value);
            return null;
        }

        bool isEmptyUnset = at < text.Length && text[at] == ':';
        if (isEmptyUnset) at++;
        char operation = at < text.Length ? text[at++] : '\0';
        if (operation is not ('-' or '?' or '+'))
            return ClusterError.Invalid($"'{Excerpt(text, start)}' is not a variable: the name can be followed by }}, :-, -, :?, ?, :+ and +");
        bool isSet = isEmptyUnset ? !string.IsNullOrEmpty(value) : value is not null;
        StringBuilder word = new();
        if (Expand(text, ref at, word, depth + 1, isUsed && isSet == (operation == '+'), unset) is { } error) return error;
        if (at >= text.Length) return ClusterError.Invalid($"'{Excerpt(text, start)}' has no closing brace");
        at++;
        if (isUsed && operation == '?' && !isSet)
            return ClusterError.Invalid($"the variable {name} is not set{(word.Length == 0 ? "" : $": {word}")}");
        if (operation == '+') into.Append(isSet ? word : null);
        else into.Append(isSet ? value : word.ToString());
        return null;
    }

    private static string ReadName(string text, ref int at)
    {
        int start = at;
        while (at < text.Length && (text[at] == '_' || char.IsAsciiLetter(text[at]) || (at > start && char.IsAsciiDigit(text[at])))) at++;
        return text[start..at];
    }

    private static string Excerpt(string text, int start) => text.Length - start <= 24 ? text[start..] : string.Concat(text.AsSpan(start, 21), "...");
}
