using System.Text.RegularExpressions;
using Cluster.UnitTests.Architecture;
using Cluster.UnitTests.Compose.Keys;
using Xunit;

namespace Cluster.UnitTests.Manual;

/// <summary>Holds README.md and the pages of docs/ against the files that they link to, and against the code.</summary>
public sealed partial class ManualTests
{
    private const int MostLinesOfReadme = 100;

    private const string Directory = "docs", Index = "docs/README.md", Commands = "docs/commands.md";

    /// <summary>Of a Compose file.</summary>
    private const string TopLevel = "top level";

    /// <summary>Set to 1, it has the test write the page.</summary>
    private const string WriteVariable = "CLUSTER_WRITE_COMMANDS";

    /// <summary>With pages for people.</summary>
    private static readonly string[] Folders = ["deploy", "docs", "src", "tests"];

    [Fact]
    public void The_readme_is_short() => Assert.InRange(Sources.Read("README.md").Count(static c => c == '\n'), 1, MostLinesOfReadme);

    [Fact]
    public void Every_link_leads_somewhere()
    {
        IEnumerable<Page> pages = [new("README.md"), .. Folders.SelectMany(Page.In)];
        Assert.Empty(
            from page in pages
            from link in page.Links
            where !link.Contains("://", StringComparison.Ordinal) && !Leads(page, link)
            select $"{page.Path}: {link}");
    }

    /// <summary>The package has docs/ and nothing else of the repository, so other links would lead nowhere there.</summary>
    [Fact]
    public void Pages_link_to_pages_only() => Assert.Empty(
        from page in Page.In(Directory)
        from link in page.Links
        where !link.Contains("://", StringComparison.Ordinal)
        where !TargetOf(page, link).StartsWith($"{Directory}/", StringComparison.Ordinal)
        select $"{page.Path}: {link}");

    [Fact]
    public void The_index_has_every_page() => Assert.Equal(
        Page.In(Directory).Select(static page => Path.GetRelativePath(Directory, page.Path)).Where(static name => name != "README.md"),
        new Page(Index).Links.Where(static link => link.EndsWith(".md", StringComparison.Ordinal)).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public async Task The_page_of_all_commands_is_what_their_help_says()
    {
        string current = CommandReference.Render();
        if (Environment.GetEnvironmentVariable(WriteVariable) == "1")
            await File.WriteAllTextAsync(Path.Combine(Sources.Root, Commands), current);
        Assert.True(
            current == Sources.Read(Commands),
            $"the help of a command has changed: write {Commands} again with "
                + $"'{WriteVariable}=1 dotnet test tests/Cluster.UnitTests --filter {nameof(ManualTests)}', and commit it");
    }

    /// <summary>The first file of a row has its path below src/, and the others are in the same folder.</summary>
    [Fact]
    public void The_way_to_a_container_names_at_most_80_files_that_exist()
    {
        string[] files =
        [
            .. from row in new Page("src/READING.md").AllRows
               let names = Page.CodeIn(row[0]).ToArray()
               from name in names
               select Path.Join("src", Path.GetDirectoryName(names[0]), Path.GetFileName(name)),
        ];
        Assert.InRange(files.Length, 1, 80);
        Assert.All(files, static file => Assert.True(File.Exists(Path.Combine(Sources.Root, file)), $"{file} is gone"));
    }

    [Fact]
    public void The_page_about_monitoring_has_every_metric() => AssertSame(
        Sources.Files("src", "*.cs").SelectMany(static file => NamesIn(file, Metric())),
        new Page("docs/monitoring.md").AllRows.SelectMany(static row => Page.CodeIn(row[0])));

    [Fact]
    public void The_page_about_the_daemon_has_every_option() => AssertSame(
        NamesIn("src/Cluster.Daemon/DaemonCommand.cs", DaemonOption()),
        new Page("docs/clusterd.md").AllRows.Select(static row => Page.CodeIn(row[0]).First().Split(' ')[0]));

    /// <summary>
    /// A key has a row below the heading of its part of the file, and that row names the keys inside of it. A key without effect has the word
    /// "Ignored" there, one that is refused "Refused".
    /// </summary>
    [Fact]
    public void The_page_of_Compose_keys_has_every_key()
    {
        Page page = new("docs/compose.md");
        string[][] RowsOf(string part) => [.. page.Rows($"## Keys of {part}")];
        Dictionary<string, string[][]> rows = new[] { TopLevel, "networks", "volumes", "secrets", "configs" }.ToDictionary(part => part, RowsOf);
        rows["services"] = [.. RowsOf("services"), .. RowsOf("deploy")];
        Assert.Empty(ComposeKey.ReadAll().Where(key => !IsExplained(key, rows)).Select(static key => $"{key.Path} {key.Reason}").Distinct());
    }

    private static bool IsExplained(ComposeKey key, Dictionary<string, string[][]> rows)
    {
        string[] path = [.. key.Path.Replace("[]", "", StringComparison.Ordinal).Split('.').Where(static name => name != "*")];
        string part = path.Length > 1 && rows.ContainsKey(path[0]) ? path[0] : TopLevel;
        if (part == path[0]) path = path[1..];
        string[] places = [.. Enumerable.Range(1, path.Length).Select(count => string.Join('.', path.Take(count)))];
        string word = path.Length > 1 || key.Reason.Length == 0 ? ""
            : key.Reason.StartsWith(ComposeKey.Warned, StringComparison.Ordinal) ? "Ignored" : "Refused";
        return rows[part].Any(row => Page.CodeIn(row[0]).Intersect(places).Any()
            && row.SelectMany(Page.CodeIn).Any(code => code.Split('.').Contains(path[^1]))
            && row[1].Contains(word, StringComparison.Ordinal));
    }

    private static bool Leads(Page page, string link)
    {
        string[] parts = link.Split('#', 2);
        string file = TargetOf(page, link);
        return Path.Exists(Path.Combine(Sources.Root, file)) && (parts.Length == 1 || new Page(file).Anchors.Contains(parts[1]));
    }

    /// <summary>The file that a link names, from the root of the repository.</summary>
    private static string TargetOf(Page page, string link)
    {
        string path = link.Split('#')[0];
        string target = path.Length == 0 ? page.Path : Path.Join(Path.GetDirectoryName(page.Path), path);
        return Path.GetRelativePath(Sources.Root, Path.GetFullPath(target, Sources.Root));
    }

    private static IEnumerable<string> NamesIn(string file, Regex name) =>
        name.Matches(Sources.Read(file)).Select(static match => match.Groups["name"].Value);

    private static void AssertSame(IEnumerable<string> code, IEnumerable<string> page) =>
        Assert.Equal(code.Distinct().Order(StringComparer.Ordinal), page.Distinct().Order(StringComparer.Ordinal));

    [GeneratedRegex(@"\.(Gauge|Counter|Histogram)\(\s*""(?<name>\w+)""")]
    private static partial Regex Metric();

    [GeneratedRegex(@"new\(""(?<name>--[a-z-]+)""")]
    private static partial Regex DaemonOption();
}
