using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Cluster.Model.Templates;

internal delegate JsonNode? TemplateExpression(TemplateScope scope);

/// <summary>
/// Parses one template action (the text between double braces): keywords, values, functions and pipelines.
/// </summary>
/// <param name="text">The action without its braces.</param>
/// <param name="functions">The known function names.</param>
/// <param name="uses">Collects the fields that the action references, as paths from the root.</param>
/// <param name="isMoved">Whether <c>.</c> is something other than the root here.</param>
internal sealed class ActionReader(string text, IReadOnlySet<string> functions, ICollection<string[]> uses, bool isMoved)
{
    private const int MaxCommands = 64;
    private const string EndOfPath = "|(),=\"`";

    private int _at;
    private int _commands;

    /// <summary>Consumes the word if it comes next.</summary>
    public bool Take(string word)
    {
        int from = _at;
        SkipSpace();
        bool isThere = text.AsSpan(_at).StartsWith(word, StringComparison.Ordinal)
            && !(char.IsLetter(word[0]) && _at + word.Length < text.Length && IsOfName(text[_at + word.Length]));
        _at = isThere ? _at + word.Length : from;
        return isThere;
    }

    public void End()
    {
        SkipSpace();
        if (_at < text.Length) throw new TemplateException("invalid syntax", text[_at..]);
    }

    /// <summary>Parses a declaration such as <c>$name :=</c>.</summary>
    /// <param name="sign">The operator that follows the names.</param>
    /// <returns>The names. Empty if something else comes next, which is left unread.</returns>
    public string[] Variables(string sign)
    {
        int from = _at;
        List<string> names = [];
        do
        {
            if (!Take("$") || Name() is not { Length: > 0 } name) break;
            names.Add(name);
            if (Take(sign)) return [.. names];
        }
        while (Take(","));
        _at = from;
        return [];
    }

    public TemplateExpression Pipeline()
    {
        TemplateExpression value = Command(null);
        while (Take("|")) value = Command(value);
        return value;
    }

    /// <param name="piped">The piped value, passed as the function's last argument.</param>
    private TemplateExpression Command(TemplateExpression? piped)
    {
        if (++_commands > MaxCommands) throw new TemplateException($"more than {MaxCommands} functions in one place are not allowed");
        SkipSpace();
        string name = _at < text.Length && char.IsLetter(text[_at]) && !IsConstant() ? Name() : "";
        if (name.Length > 0 && !functions.Contains(name))
            throw new TemplateException($"there is no such function; functions are {string.Join(", ", functions)}", name);
        List<Operand> operands = [];
        while (Next() is { } operand) operands.Add(operand);
        if (name.Length == 0 && (operands.Count != 1 || piped is not null))
            throw new TemplateException(
                operands.Count == 0 ? "a value is missing: a field such as .Name, a quoted string, or a function" : "this is not a function", text);
        for (int i = 0; i < operands.Count; i++)
        {
            if (operands[i].Path is not { } path) continue;
            uses.Add(name == "index" && i == 0 && operands.Count > 1 && operands[1].Text is { } key ? [.. path, key] : path);
        }

        if (name.Length == 0) return operands[0].Value;
        TemplateExpression[] values = [.. operands.Select(static operand => operand.Value), .. piped is null ? [] : new[] { piped }];
        return scope => scope.Call(name, Array.ConvertAll(values, value => value(scope)));
    }

    private Operand? Next()
    {
        SkipSpace();
        if (_at == text.Length || text[_at] is '|' or ')' or ',') return null;
        char first = text[_at];
        if (first is '"' or '`') return Quoted(first);
        if (first is '.') return Path(!isMoved, static scope => scope.Dot);
        if (Take("$"))
        {
            string variable = Name();
            return Path(variable.Length == 0, scope => scope.Variable(variable));
        }

        if (Take("("))
        {
            TemplateExpression inner = Pipeline();
            if (!Take(")")) throw new TemplateException("a bracket is not closed: ')' is missing", text);
            return Path(isTop: false, inner);
        }

        if (Take("true")) return new(static _ => true);
        if (Take("false")) return new(static _ => false);
        if (Take("nil")) return new(static _ => null);
        int end = _at + 1;
        while (end < text.Length && (IsOfName(text[end]) || text[end] == '.')) end++;
        string word = text[_at..end];
        if (!decimal.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number))
            throw new TemplateException("invalid syntax; strings need quotes, and fields begin with a dot", word);
        _at = end;
        return new(_ => number);
    }

    /// <summary>Parses any field accesses that directly follow a value.</summary>
    private Operand Path(bool isTop, TemplateExpression value)
    {
        int from = _at;
        while (_at < text.Length && !char.IsWhiteSpace(text[_at]) && !EndOfPath.Contains(text[_at])) _at++;
        string fields = text[from.._at];
        string[] path = fields.Length < 2 ? [] : fields[1..].Split('.');
        if (fields is [not '.', ..] || Array.Exists(path, static name => name.Length == 0))
            throw new TemplateException("this names no field; write it as .Service.Name", fields);
        return new(scope => scope.Field(value(scope), path), isTop ? path : null);
    }

    private Operand Quoted(char quote)
    {
        StringBuilder value = new();
        for (_at++; _at < text.Length && text[_at] != quote; _at++)
        {
            if (text[_at] != '\\' || quote == '`') value.Append(text[_at]);
            else if (++_at < text.Length) value.Append(text[_at] switch { 'n' => '\n', 't' => '\t', 'r' => '\r', var other => other });
        }

        if (_at++ >= text.Length) throw new TemplateException("a quoted string is not closed", text);
        string read = value.ToString();
        return new(_ => read, Text: read);
    }

    private bool IsConstant()
    {
        int from = _at;
        bool isConstant = Take("true") || Take("false") || Take("nil");
        _at = from;
        return isConstant;
    }

    private string Name()
    {
        int from = _at;
        while (_at < text.Length && IsOfName(text[_at])) _at++;
        return text[from.._at];
    }

    private void SkipSpace()
    {
        while (_at < text.Length && char.IsWhiteSpace(text[_at])) _at++;
    }

    private static bool IsOfName(char c) => char.IsLetterOrDigit(c) || c == '_';

    /// <param name="Value">Evaluates the operand.</param>
    /// <param name="Path">The field path that it references, from the root.</param>
    /// <param name="Text">The value of a string literal.</param>
    private sealed record Operand(TemplateExpression Value, string[]? Path = null, string? Text = null);
}
