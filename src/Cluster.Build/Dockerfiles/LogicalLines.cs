using System.Text;
using System.Text.RegularExpressions;
using Cluster.Model.Parsing;

namespace Cluster.Build.Dockerfiles;

/// <summary>A line of a Dockerfile, with those that continue it.</summary>
/// <param name="Number">Where it begins; the first is 1.</param>
/// <param name="Documents">The here-documents that follow it.</param>
internal readonly record struct LogicalLine(int Number, string Text, IReadOnlyList<HereDocument>? Documents = null);

/// <summary>Splits a Dockerfile into logical lines, dropping comments and joining continuations.</summary>
internal static partial class LogicalLines
{
    /// <summary>
    /// Also returns the escape and continuation character, which a directive at the top of the file may change.
    /// </summary>
    public static (IReadOnlyList<LogicalLine> Lines, char Escape) Read(string text, DockerfileBudget budget)
    {
        List<LogicalLine> lines = [];
        StringBuilder current = new();
        (char escape, int begin, bool isTop) = ('\\', 0, true);
        string[] written = TextFileDecoder.Lines(text);
        for (int index = 0; index < written.Length; index++)
        {
            string line = written[index];
            if (isTop && Directive().Match(line) is { Success: true } directive)
            {
                if (directive.Groups["name"].Value.Equals("escape", StringComparison.OrdinalIgnoreCase))
                    escape = EscapeOf(directive.Groups["value"].Value, index + 1);
                continue;
            }

            isTop = false;
            if (line.TrimStart() is "" or ['#', ..]) continue; // also between lines that belong together
            if (current.Length == 0) (begin, line) = (index + 1, line.TrimStart());
            string end = line.TrimEnd(' ', '\t');
            bool continues = end.EndsWith(escape) && !(end.Length > 1 && end[^2] == escape);
            current.Append(continues ? end[..^1] : line);
            if (continues) continue;
            LogicalLine whole = new(begin, current.ToString().Trim());
            budget.SpendInstruction(whole.Number, whole.Text.Length);
            lines.Add(whole with { Documents = HereDocument.Read(whole, written, ref index, budget) });
            current.Clear();
        }

        if (current.ToString().Trim() is { Length: > 0 } last) lines.Add(new LogicalLine(begin, last));
        return (lines, escape);
    }

    /// <summary>The value of a directive at the top of the file; null: there is none.</summary>
    public static string? DirectiveOf(string text, string name) => TextFileDecoder.Lines(text)
        .Select(static line => Directive().Match(line)).TakeWhile(static match => match.Success)
        .FirstOrDefault(match => match.Groups["name"].Value.Equals(name, StringComparison.OrdinalIgnoreCase))?
        .Groups["value"].Value;

    private static char EscapeOf(string value, int line) => value is "\\" or "`" ? value[0]
        : throw Instruction.Wrong(line, $"the escape character can be \\ or `, not '{value}'");

    [GeneratedRegex(@"^#\s*(?<name>[a-zA-Z][a-zA-Z0-9]*)\s*=\s*(?<value>\S(.*\S)?)")]
    private static partial Regex Directive();
}
