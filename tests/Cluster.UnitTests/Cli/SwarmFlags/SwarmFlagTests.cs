using System.CommandLine;
using System.Text.RegularExpressions;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.UnitTests.Architecture;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli.SwarmFlags;

/// <summary>Holds <c>flags.txt</c>, the table of Swarm's flags, against the command line and against the tests that it names.</summary>
public sealed partial class SwarmFlagTests
{
    private static readonly IReadOnlyList<SwarmFlag> Flags = SwarmFlag.ReadAll();

    private static readonly RootCommand Root = CliRoot.Create(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null });

    [Fact]
    public void The_table_has_every_flag_that_Swarm_has_and_claims_no_other() => Assert.Equal(
        SwarmFlag.ReadSwarms().Order(StringComparer.Ordinal),
        Flags.Where(flag => flag.IsSwarms).Select(flag => $"{flag.Command} {string.Join(' ', flag.Names)}").Order(StringComparer.Ordinal));

    [Fact]
    public void The_table_has_every_flag_that_the_commands_have() => Assert.Empty(
        from command in Flags.GroupBy(flag => flag.Command)
        from option in Find(command.Key)?.Options ?? []
        where !command.Any(flag => flag.Names.Contains(option.Name))
        select $"{command.Key} {option.Name}");

    /// <summary>Refused ones are options too, but hidden, one for each name.</summary>
    [Fact]
    public void The_commands_have_every_flag_of_the_table() => Assert.Empty(
        from flag in Flags
        where flag.Refusal is null && flag.Note is null
        let options = flag.Names.Select(name =>
            Find(flag.Command)?.Options.FirstOrDefault(option => option.Name == name || option.Aliases.Contains(name)))
        where options.Any(option => option is null or { Hidden: true }) || (flag.IsSwarms && options.Distinct().Count() > 1)
        select $"{flag.Command} {string.Join(' ', flag.Names)}");

    [Fact]
    public async Task What_is_refused_says_the_reason_of_the_table()
    {
        foreach (SwarmFlag flag in Flags.Where(flag => flag.Refusal is not null))
        {
            foreach (string name in flag.Names)
            {
                CliResult result = await CliResult.OfAsync([.. flag.Command.Split(' '), name, "x"]);
                Assert.Equal(1, result.ExitCode);
                Assert.Contains(flag.Refusal!, result.Error, StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public void A_needless_flag_has_the_note_of_the_table() => Assert.All(
        Flags.Where(flag => flag.Note is not null),
        flag => Assert.Equal(
            $"is not needed: {flag.Note}", Find(flag.Command)!.Options.Single(option => option.Name == flag.Names[0]).Description));

    [Theory]
    [InlineData("--with-registry-auth", "service", "create", "-d", "--with-registry-auth", "lab/web:1")]
    [InlineData("--memory-swappiness", "service", "create", "-d", "--memory-swappiness", "0", "lab/web:1")]
    [InlineData("--max-snapshots", "node", "init", "--max-snapshots", "1")]
    [InlineData("-a", "image", "ls", "-a")]
    [InlineData("--disable-content-trust", "image", "pull", "--disable-content-trust", "lab/web:1")]
    public async Task A_needless_flag_gets_a_note_and_the_command_goes_on(string flag, params string[] command)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        CliResult result = await daemon.RunAsync(command);
        Assert.Equal(0, result.ExitCode);
        Assert.StartsWith($"note: {flag} is not needed: ", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_for_signatures_is_still_refused()
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        string error = await daemon.FailAsync("image", "pull", "--disable-content-trust=false", "lab/web:1");
        Assert.Contains("is not implemented", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_test_of_the_table_is_there()
    {
        HashSet<string> tests = [.. Sources.Files("tests", "*Tests.cs").SelectMany(TestsOf)];
        Assert.Empty(Flags.SelectMany(flag => flag.Tests).Where(test => !tests.Contains(test)).Distinct());
    }

    /// <summary>The tests of the table prove what a setting does; that the flag makes the setting, others do.</summary>
    [Fact]
    public void Every_flag_is_given_in_some_test()
    {
        string given = string.Concat(
            Sources.Files("tests", "*.cs").Where(file => !file.StartsWith(SwarmFlag.Directory, StringComparison.Ordinal)).Select(Sources.Read));
        Assert.Empty(
            from flag in Flags
            where flag.Tests.Length > 0 && !flag.Names.Any(name => Regex.IsMatch(given, $"\"{name}[\"=]"))
            select $"{flag.Command} {flag.Names[0]}");
    }

    private static Command? Find(string command)
    {
        Command? at = Root;
        foreach (string word in command.Split(' ')) at = at?.Subcommands.FirstOrDefault(verb => verb.Name == word);
        return at;
    }

    private static IEnumerable<string> TestsOf(string file) =>
        Test().Matches(Sources.Read(file)).Select(match => $"{Path.GetFileNameWithoutExtension(file)}.{match.Groups["name"].Value}");

    [GeneratedRegex(@"^    \[(Fact|Theory)\b.*?^    public (async )?(Task|void) (?<name>\w+)\(", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Test();
}
