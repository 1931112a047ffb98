namespace Cluster.Traefik;

/// <summary>Reads the tokens of a rule or a constraint: operators, and calls such as <c>Host(`a.org`)</c>.</summary>
internal sealed class TraefikScanner(string text)
{
    /// <summary>The limit for nested parentheses and negations.</summary>
    public const int MaxDepth = 16;

    private int _position;

    public bool IsMalformed { get; private set; }

    /// <summary>Whether the whole text has been read without an error.</summary>
    public bool IsComplete => !IsMalformed && text.AsSpan(_position).IsWhiteSpace();

    public void Require(bool condition) => IsMalformed |= !condition;

    public bool Take(string token)
    {
        SkipWhile(char.IsWhiteSpace);
        if (!text.AsSpan(_position).StartsWith(token, StringComparison.Ordinal))
        {
            return false;
        }

        _position += token.Length;
        return true;
    }

    public (string Name, List<string> Arguments) TakeCall()
    {
        SkipWhile(char.IsWhiteSpace);
        int start = _position;
        SkipWhile(char.IsAsciiLetter);
        string name = text[start.._position];
        List<string> arguments = [];
        Require(Take("("));
        do
        {
            arguments.Add(TakeQuoted());
        } while (Take(","));

        Require(Take(")"));
        return (name, arguments);
    }

    private string TakeQuoted()
    {
        bool isRaw = Take("`");
        int end = isRaw || Take("\"") ? text.IndexOf(text[_position - 1], _position) : -1;
        Require(end >= 0);
        if (end < 0)
        {
            return "";
        }

        string value = text[_position..end];
        _position = end + 1;
        if (isRaw)
        {
            return value;
        }

        // Of Go's escapes in double quotes, only the escaped backslash is understood.
        string[] parts = value.Split(@"\\");
        Require(!parts.Any(static part => part.Contains('\\', StringComparison.Ordinal)));
        return string.Join('\\', parts);
    }

    private void SkipWhile(Func<char, bool> matches)
    {
        while (_position < text.Length && matches(text[_position]))
        {
            _position++;
        }
    }
}
