using System.CommandLine;
using Cluster.Cli.Help;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>The layout of <c>--help</c>. <see cref="HelpGroups"/> is the place for a command or flag that fails here.</summary>
public sealed class HelpTests
{
    private const int ScreenLines = 40;
    private const int ScreenColumns = 80;
    private const int MaxFlagsInARow = 20;

    private readonly CommandTree _tree = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_first_page_fits_one_screen(bool isTerminal)
    {
        string[] lines = await HelpAsync("", isTerminal);

        int wrapped = lines.Sum(static line => 1 + (Math.Max(line.Length - 1, 0) / ScreenColumns));
        Assert.InRange(wrapped, 1, ScreenLines);
    }

    [Fact]
    public void Every_top_level_command_is_in_one_group() =>
        Assert.Equal(
            _tree
                .Root.Subcommands.Where(static one => !one.Hidden)
                .Select(static one => one.Name)
                .Order(StringComparer.Ordinal),
            HelpGroups.TopLevel.SelectMany(static group => group.Names.Split(' ')).Order(StringComparer.Ordinal)
        );

    [Fact]
    public async Task The_first_page_has_the_single_machine_verbs_on_one_line()
    {
        string[] lines = await HelpAsync("", isTerminal: false);

        string verbs = Assert.Single(lines, static line => line.StartsWith("  run, ", StringComparison.Ordinal));
        Assert.Equal(
            _tree.Find("container").Command.Subcommands.Select(static verb => verb.Name).Except(["top", "prune"]),
            verbs.Trim().Split(", ")
        );
        Assert.DoesNotContain("Commands:", lines);
    }

    [Fact]
    public void No_heading_has_more_than_twenty_flags() =>
        Assert.Empty(
            from one in _tree.All
            from section in HelpPage.Of(_tree.Find(one.Path))
            where section.Heading != HelpPage.Commands && section.Rows.Count > MaxFlagsInARow
            select $"{one.Path}: {section.Heading}"
        );

    [Fact]
    public async Task Every_flag_is_listed_once_under_a_heading()
    {
        foreach ((string path, Command command) in _tree.All)
        {
            string[] labels =
            [
                .. (await HelpAsync(path, isTerminal: false)).Select(static line => line.Trim().Split("  ")[0]),
            ];
            string[] names =
            [
                .. labels.Where(static label => label.StartsWith('-')).SelectMany(static label => label.Split(' ')),
            ];
            Assert.All(command.Options, flag =>
                Assert.Equal(flag.Hidden ? 0 : 1, names.Count(name => name == flag.Name))
            );
        }
    }

    [Theory]
    [InlineData("service create", "-d, --detach", "Options:")]
    [InlineData("service create", "--replicas <replicas>", "Scaling and job options:")]
    [InlineData("service create", "--replicas-max-per-node", "Placement options:")]
    [InlineData("service update", "--health-cmd", "Health check options:")]
    [InlineData("service update", "--route-add", "Network options:")]
    [InlineData("container run", "--device-read-bps", "Disk I/O options:")]
    [InlineData("run", "--device <device>", "Security options:")]
    [InlineData("node init", "--problem-disk-percent", "Log and problem options:")]
    [InlineData("backup schedule", "--s3-key-file", "Repository options:")]
    [InlineData("stack deploy", "--resolve-image <always|changed|never>", "Compose file options:")]
    [InlineData("stack deploy", "--git <URL>", "Git options:")]
    [InlineData("service logs", "--since", "Options:")]
    [InlineData("service logs", "-H, --host", "Global options:")]
    public async Task A_flag_is_listed_with_its_subject(string path, string label, string heading)
    {
        string[] lines = await HelpAsync(path, isTerminal: false);

        int row = Array.FindIndex(lines, line => line.StartsWith($"  {label} ", StringComparison.Ordinal));
        Assert.Equal(heading, lines.Take(row).Last(static line => line.Length > 0 && line[0] != ' '));
    }

    [Fact]
    public async Task A_terminal_gets_the_same_words_in_lines_that_fit()
    {
        string[] piped = await HelpAsync("service update", isTerminal: false);
        string[] shown = await HelpAsync("service update", isTerminal: true);

        Assert.Equal(WordsOf(piped), WordsOf(shown));
        Assert.DoesNotContain(shown, static line => line.Length > ScreenColumns && WordsOf([line]).Length > 1);
    }

    private static string[] WordsOf(string[] lines) =>
        string.Join(' ', lines).Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static async Task<string[]> HelpAsync(string path, bool isTerminal)
    {
        CliResult help = await CliResult.OfAsync(
            static _ => null,
            null,
            [.. WordsOf([path]), "--help"],
            "",
            isTerminal
        );
        Assert.Equal((0, ""), (help.ExitCode, help.Error));
        return help.Output.TrimEnd('\n').Split('\n');
    }
}
