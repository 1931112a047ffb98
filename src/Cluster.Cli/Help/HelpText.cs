namespace Cluster.Cli.Help;

/// <summary>
/// Lays out a help page in two columns. Lines are wrapped only for a terminal: in a pipe each row is one line, for
/// <c>grep</c> and for the manual pages that deploy/lib/manual.sh writes.
/// </summary>
internal static class HelpText
{
    private const string Indent = "  ";
    private const string Gap = "  ";

    /// <summary>On a terminal, a longer label gets a line of its own, so that descriptions keep their room.</summary>
    private const int MaxWrappedLabel = 28;

    private const int MinWidth = 60;

    /// <param name="sections">The page.</param>
    /// <param name="width">The columns of the terminal, or null if the output is not one.</param>
    public static IEnumerable<string> LinesOf(IReadOnlyList<HelpSection> sections, int? width)
    {
        int columns = Math.Max(width ?? int.MaxValue, MinWidth);
        int longest = sections
            .SelectMany(static section => section.Rows)
            .Where(static row => row.Description.Length > 0)
            .Select(static row => row.Label.Length)
            .DefaultIfEmpty()
            .Max();
        int labelWidth = width is null ? longest : Math.Min(longest, MaxWrappedLabel);
        List<string> lines = [];
        foreach (HelpSection section in sections)
        {
            lines.Add("");
            lines.Add(section.Heading + ":");
            lines.AddRange(section.Rows.SelectMany(row => LinesOf(row, labelWidth, columns)));
        }

        return lines.Skip(1);
    }

    private static IEnumerable<string> LinesOf(HelpRow row, int labelWidth, int columns)
    {
        if (row.Description.Length == 0)
        {
            return Wrap(row.Label, Indent, columns);
        }

        string label = Indent + row.Label.PadRight(labelWidth) + Gap;
        string margin = new(' ', Indent.Length + labelWidth + Gap.Length);
        return label.Length > margin.Length
            ? Wrap(row.Description, margin, columns).Prepend(label.TrimEnd())
            : Wrap(row.Description, label, columns);
    }

    /// <summary>Breaks the text between words. Later lines are indented as far as the prefix of the first.</summary>
    private static IEnumerable<string> Wrap(string text, string prefix, int columns)
    {
        string[] words = text.Split(' ');
        string line = prefix + words[0];
        foreach (string word in words.Skip(1))
        {
            if (line.Length + 1 + word.Length <= columns)
            {
                line = $"{line} {word}";
                continue;
            }

            yield return line;
            line = new string(' ', prefix.Length) + word;
        }

        yield return line;
    }
}
