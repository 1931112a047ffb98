namespace Cluster.Model.Templates;

/// <summary>A part of a template: either literal text or an action between double braces.</summary>
internal readonly record struct TemplatePiece(string Text, int Line, bool IsAction)
{
    private const string Open = "{{", Close = "}}", BeginComment = "/*", EndComment = "*/";

    /// <summary>
    /// Splits a template, trimming white space next to <c>{{-</c> and <c>-}}</c> and dropping comments.
    /// </summary>
    public static IEnumerable<TemplatePiece> Split(string text)
    {
        int from = 0, line = 1;
        bool isTrimmed = false;
        for (int open; (open = text.IndexOf(Open, from, StringComparison.Ordinal)) >= 0;)
        {
            int begin = open + Open.Length;
            bool trims = begin + 1 < text.Length && text[begin] == '-' && char.IsWhiteSpace(text[begin + 1]);
            if (Literal(text[from..open], isTrimmed, trims) is { Length: > 0 } literal) yield return new(literal, line, IsAction: false);
            line += text.AsSpan(from, open - from).Count('\n');
            int end = EndOf(text, begin);
            if (end < 0) throw new TemplateException("a {{ is not closed: }} is missing") { Line = line };
            string action = text[(trims ? begin + 1 : begin)..end];
            isTrimmed = action is [.., ' ' or '\t' or '\r' or '\n', '-'];
            action = (isTrimmed ? action[..^1] : action).Trim();
            bool isComment = action.StartsWith(BeginComment, StringComparison.Ordinal) && action.EndsWith(EndComment, StringComparison.Ordinal);
            if (!isComment) yield return new(action, line, IsAction: true);
            line += text.AsSpan(open, end - open).Count('\n');
            from = end + Close.Length;
        }

        if (Literal(text[from..], isTrimmed, trimsEnd: false) is { Length: > 0 } rest) yield return new(rest, line, IsAction: false);
    }

    private static string Literal(string text, bool trimsStart, bool trimsEnd)
    {
        if (trimsStart) text = text.TrimStart();
        return trimsEnd ? text.TrimEnd() : text;
    }

    /// <summary>Braces inside a comment or a quoted string do not close the action.</summary>
    private static int EndOf(string text, int from)
    {
        if (text.AsSpan(from).TrimStart("- \t\r\n").StartsWith(BeginComment, StringComparison.Ordinal))
        {
            from = text.IndexOf(EndComment, from, StringComparison.Ordinal);
            if (from < 0) return -1;
        }

        char quote = '\0';
        for (int i = from; i < text.Length; i++)
        {
            if (quote != '\0')
            {
                if (text[i] == '\\' && quote == '"') i++;
                else if (text[i] == quote) quote = '\0';
            }
            else if (text[i] is '"' or '`') quote = text[i];
            else if (text[i] == '}' && i + 1 < text.Length && text[i + 1] == '}') return i;
        }

        return -1;
    }
}
