using System.Text;

namespace Cluster.Model.Parsing;

/// <summary>
/// Splits a command into words by POSIX shell quoting rules: <c>sh -c 'echo "$HOME"'</c> is three words. Nothing is
/// expanded.
/// </summary>
public static class ShellWords
{
    public static Result<ValueList<string>> Split(string text)
    {
        List<string> words = [];
        StringBuilder word = new();
        bool isWord = false;
        char quote = '\0';
        for (int i = 0; i < text.Length; i++)
        {
            char c = text[i];
            char escaped = c == '\\' && quote != '\'' && i + 1 < text.Length ? text[i + 1] : '\0';
            if (escaped == '\n')
            {
                // A line continuation: skip both characters without starting a word.
                i++;
                continue;
            }

            if (escaped != '\0' && (quote == '\0' || escaped is '"' or '\\' or '$' or '`')) word.Append(text[++i]);
            else if (quote != '\0' && c == quote) quote = '\0';
            else if (quote == '\0' && (c is '\'' or '"')) quote = c;
            else if (quote == '\0' && char.IsWhiteSpace(c))
            {
                if (isWord) words.Add(word.ToString());
                word.Clear();
                isWord = false;
                continue;
            }
            else word.Append(c);

            isWord = true;
        }

        if (quote != '\0') return ClusterError.Invalid($"'{text}' has a quote that is not closed");
        if (isWord) words.Add(word.ToString());
        return words.ToValueList();
    }
}
