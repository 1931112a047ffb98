using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Cluster.Cli.CommandLine;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>One idea has one spelling in all commands, and released spellings work without being shown.</summary>
public sealed class SpellingTests
{
    private readonly CommandTree _tree = new();

    public static TheoryData<string, string, string> Renamed =>
        new()
        {
            { "backup schedule", "--secret", "--password-secret" },
            { "backup ls", "--s3-secret", "--s3-key-secret" },
            { "volume backup restore", "--secret", "--password-secret" },
            { "backup inspect", "--identity", "--age-key-file" },
            { "backup restore", "--identity", "--age-key-file" },
            { "backup schedule", "--timeout", "--time-limit" },
            { "backup verify", "--timeout", "--time-limit" },
            { "volume backup create", "--timeout", "--time-limit" },
            { "stack rollback", "--force", "--yes" },
            { "stack rollback", "-f", "--yes" },
            { "volume verify", "--check-only", "--dry-run" },
            { "volume create", "--every", "--copies-every" },
            { "volume update", "--every", "--copies-every" },
            { "alert add", "--wait", "--delay" },
            { "route config", "--acme-ca", "--acme-ca-cert" },
            { "stack deploy", "--git-ca", "--git-ca-cert" },
            { "service update", "--continue", "--resume" },
        };

    [Theory]
    [MemberData(nameof(Renamed))]
    public void Both_spellings_give_the_same_flag(string path, string released, string current)
    {
        OptionResult old = Given($"{path} {released} true");

        Assert.Equal(current, old.Option.Name);
        Assert.Same(Given($"{path} {current} true").Option, old.Option);
        Assert.Equal("true", Assert.Single(old.Tokens).Value);
    }

    [Theory]
    [MemberData(nameof(Renamed))]
    public async Task Only_the_current_spelling_is_shown(string path, string released, string current)
    {
        string line = $"cluster {path} -";
        CliResult help = await CliResult.OfAsync([.. path.Split(' '), "--help"]);
        CliResult completion = await CliResult.OfAsync($"[suggest:{line.Length}]", line);
        string suggestion = UnknownWord.DescribeFlag(released + "x", _tree.Find(path).Command);

        Assert.Matches(WordPattern(current), help.Output);
        Assert.Contains(current, completion.Output.Split('\n'));
        Assert.DoesNotMatch(WordPattern(released), help.Output + completion.Output + suggestion);
    }

    [Fact]
    public async Task A_released_verb_works_without_being_shown()
    {
        const string Line = "cluster auth rule ";

        Assert.Same(_tree.Find("auth rule create").Command, _tree.Find("auth rule add").Command);
        Assert.DoesNotMatch(WordPattern("add"), (await CliResult.OfAsync("auth", "rule", "--help")).Output);
        Assert.Equal(
            ["create", "ls", "rm", ""],
            (await CliResult.OfAsync($"[suggest:{Line.Length}]", Line)).Output.Split('\n')
        );
    }

    /// <summary>Docker's <c>prune</c> commands show Docker's <c>--force</c>.</summary>
    [Fact]
    public void A_prompt_is_skipped_with_yes()
    {
        (string Path, Option Flag)[] skipping = [.. Described("(not (prompt|ask)|without) (for )?confirmation")];

        Assert.Contains(skipping, static one => one.Path == "cert revoke");
        Assert.All(skipping, static one =>
        {
            Assert.Equal(one.Path.EndsWith(" prune", StringComparison.Ordinal) ? "--force" : "--yes", one.Flag.Name);
            Assert.True(Spelling.Accepts(one.Flag, "--yes"), one.Path);
        });
    }

    [Theory]
    [InlineData("(change|repair) nothing$|without (applying|making|cloning)", "^--dry-run$")]
    [InlineData("^Time after which .* fails", "^--time-limit$")]
    [InlineData("^Maximum time to wait", "^--timeout$")]
    [InlineData("^Do not wait", "^--detach$")]
    [InlineData("PEM file with .*CA", "^--([a-z]+-)?ca-cert$")]
    [InlineData("replication interval", "copies-every$")]
    [InlineData("^File with ", "-file$")]
    [InlineData("^Secret (with|that) ", "-secret$")]
    public void Flags_for_the_same_idea_have_the_same_name(string description, string name)
    {
        (string Path, Option Flag)[] flags = [.. Described(description)];

        Assert.NotEmpty(flags);
        Assert.Empty(
            flags.Where(one => !Regex.IsMatch(one.Flag.Name, name)).Select(static one => $"{one.Path} {one.Flag.Name}")
        );
    }

    [Theory]
    [InlineData("--yes", "-y")]
    [InlineData("--quiet", "-q")]
    [InlineData("--detach", "-d")]
    [InlineData("--dry-run", null)]
    [InlineData("--wait", null)]
    public void A_switch_is_the_same_in_all_commands(string name, string? shortForm) =>
        Assert.Empty(
            from one in _tree.Flags
            where one.Flag.Name == name
            where Spelling.TakesValue(one.Flag) || Spelling.ShortFormOf(one.Flag) != shortForm
            select one.Path
        );

    [Fact]
    public void A_credential_has_one_name_as_a_file_and_as_a_secret()
    {
        string[] names = [.. _tree.Find("backup schedule").Command.Options.Select(static flag => flag.Name)];

        Assert.Equal(StemsOf("-file"), StemsOf("-secret"));

        IEnumerable<string> StemsOf(string suffix) =>
            names.Where(name => name.EndsWith(suffix, StringComparison.Ordinal)).Select(name => name[..^suffix.Length]);
    }

    [Fact]
    public void Every_list_has_quiet() =>
        Assert.Empty(
            from one in _tree.All
            where one.Command.Name is "ls" or "ps" or "services" or "runs" or "history"
            where one.Command.Options.All(static flag => flag.Name != "--quiet")
            select one.Path
        );

    /// <summary><c>add</c> attaches something that exists outside the cluster, and <c>create</c> makes an object in it.</summary>
    [Fact]
    public void Verbs_are_create_ls_and_rm() =>
        Assert.Equal(
            ["node add", "alert add", "auth provider add"],
            from one in _tree.All
            where one.Command.Name is "add" or "new" or "list" or "remove" or "delete"
            select one.Path
        );

    private static string WordPattern(string word) => $"(?<![a-z-]){word}(?![a-z-])";

    private OptionResult Given(string line) =>
        _tree.Find(line).Children.OfType<OptionResult>().Single(static one => !one.Implicit);

    private IEnumerable<(string Path, Option Flag)> Described(string pattern) =>
        _tree.Flags.Where(one => Regex.IsMatch(one.Flag.Description ?? "", pattern, RegexOptions.IgnoreCase));
}
