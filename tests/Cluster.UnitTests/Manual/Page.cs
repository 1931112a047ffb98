using System.Text.RegularExpressions;
using Cluster.UnitTests.Architecture;

namespace Cluster.UnitTests.Manual;

/// <summary>A file in Markdown: its links, its headings as GitHub makes anchors of them, and the rows of its tables.</summary>
/// <param name="Path">From the root of the repository.</param>
internal sealed partial record Page(string Path)
{
    private const string Fence = "```";

    private string Text { get; } = WithoutCode(Sources.Read(Path));

    /// <summary>Everything in one directory, and all pages below it.</summary>
    public static IEnumerable<Page> In(string directory) => Sources.Files(directory, "*.md").Select(static file => new Page(file));

    /// <summary>Targets of links and pictures, as they stand there.</summary>
    public IEnumerable<string> Links => Link().Matches(Text).Select(static match => match.Groups["target"].Value);

    public HashSet<string> Anchors
    {
        get
        {
            HashSet<string> anchors = new(StringComparer.Ordinal);
            foreach (Match heading in Heading().Matches(Text))
            {
                string anchor = AnchorOf(heading.Groups["text"].Value), unique = anchor;
                for (int i = 1; !anchors.Add(unique); i++) unique = $"{anchor}-{i}";
            }

            return anchors;
        }
    }

    /// <summary>The cells of each row of all tables that begins with a name in code.</summary>
    public IEnumerable<string[]> AllRows => RowsIn(Text.Split('\n'));

    /// <summary>Those below a heading, up to the next.</summary>
    public IEnumerable<string[]> Rows(string heading) =>
        RowsIn(Text.Split('\n').SkipWhile(line => line != heading).Skip(1).TakeWhile(static line => !line.StartsWith('#')));

    /// <summary>What stands between backticks in a text.</summary>
    public static IEnumerable<string> CodeIn(string text) => Code().Matches(text).Select(static match => match.Groups["code"].Value);

    private static IEnumerable<string[]> RowsIn(IEnumerable<string> lines) => lines
        .Where(static line => line.StartsWith("| `", StringComparison.Ordinal))
        .Select(static line => Cell().Split(line.Trim().Trim('|')).Select(static cell => cell.Trim()).ToArray());

    private static string AnchorOf(string heading) =>
        NoAnchor().Replace(heading.Trim().ToLowerInvariant(), "").Replace(' ', '-');

    /// <summary>Examples may have anything in them.</summary>
    private static string WithoutCode(string text)
    {
        bool isCode = false;
        return string.Join('\n', text.Split('\n').Where(line =>
        {
            bool isFence = line.TrimStart().StartsWith(Fence, StringComparison.Ordinal);
            if (isFence) isCode = !isCode;
            return !isFence && !isCode;
        }));
    }

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"^#+ (?<text>.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NoAnchor();

    [GeneratedRegex(@"(?<!\\)\|")]
    private static partial Regex Cell();

    [GeneratedRegex("`(?<code>[^`]+)`")]
    private static partial Regex Code();
}
