using System.Text.RegularExpressions;

namespace Cluster.Model.Parsing;

/// <summary>A line of a secret with settings for another program. Nothing in it is expanded. Never printed.</summary>
/// <param name="Number">Counted from 1.</param>
/// <param name="Name">Empty unless the line is <c>NAME=VALUE</c>.</param>
/// <param name="Value">Without its quotes, and without a comment after them.</param>
public sealed partial record SettingLine(int Number, string Name, string Value)
{
    /// <summary>Skips empty lines and comments.</summary>
    public static IEnumerable<SettingLine> Parse(string text) =>
        TextFileDecoder
            .Lines(text)
            .Select(static line => line.Trim())
            .Index()
            .Where(static line => line.Item is not ("" or ['#', ..]))
            .Select(static line => Parse(line.Index + 1, line.Item));

    public override string ToString() => "***";

    private static SettingLine Parse(int number, string line)
    {
        GroupCollection parts = Assignment().Match(line).Groups;
        string value = parts["value"].Value;
        if (value is ['"', .., '"'] or ['\'', .., '\''])
        {
            value = value[1..^1];
        }
        else if (QuotedWithComment().Match(value) is { Success: true } quoted)
        {
            value = quoted.Groups["value"].Value;
        }

        return new(number, parts["name"].Value, value);
    }

    [GeneratedRegex(
        @"\A(export\s+)?(?<name>[A-Za-z0-9_.-]+)\s*=\s*(?<value>[^\0]*)\z",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex Assignment();

    [GeneratedRegex(
        """\A("(?<value>[^"]*)"|'(?<value>[^']*)')\s+#""",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex QuotedWithComment();
}
