using System.Text;
using System.Text.RegularExpressions;
using Cluster.UnitTests.Cli.Fakes;

namespace Cluster.UnitTests.Manual;

/// <summary>The page of all commands, made of what each prints for <c>--help</c>.</summary>
internal sealed partial class CommandReference
{
    private const string Head =
        """
        # All commands

        This page is generated from the help of the commands: `cluster COMMAND --help` prints the same text, and each command has a manual
        page, such as `man cluster-service-create`. The options of the daemon are [here](clusterd.md).

        ## Options of every command


        """;

    private readonly StringBuilder _text = new(Head);

    /// <summary>Of the commands that need no other before them.</summary>
    private string[] _names = [];

    /// <summary>The rows of these options.</summary>
    private string[][] _common = [];

    public static async Task<string> RenderAsync()
    {
        CommandReference reference = new();
        Dictionary<string, string[][]> root = await HelpAsync([]);
        reference._common = root["Options"];
        reference._names = [.. root["Commands"].Select(NameIn)];
        reference.AddTable("Option", root["Options"]);
        foreach (string[] row in root["Commands"]) await reference.AddAsync([NameIn(row)]);
        return reference._text.ToString().TrimEnd() + "\n";
    }

    /// <summary>The sections of a command's help, each as rows of one or two columns.</summary>
    private static async Task<Dictionary<string, string[][]>> HelpAsync(string[] command)
    {
        CliResult help = await CliResult.OfAsync([.. command, "--help"]);
        return Section().Matches(help.Output).ToDictionary(
            static section => section.Groups["name"].Value,
            static section => section.Groups["lines"].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(static line => Gap().Split(line.Trim(), 2)).ToArray());
    }

    /// <summary>The first, where a command has several: <c>list, ls</c>.</summary>
    private static string NameIn(string[] row) => row[0].Split(' ', ',')[0];

    private async Task AddAsync(string[] command)
    {
        Dictionary<string, string[][]> help = await HelpAsync(command);
        string usage = help["Usage"][0][0];
        _text.Append($"{new string('#', command.Length + 1)} {Words().Match(usage).Value.TrimEnd()}\n\n{Plain(help["Description"][0][0])}\n\n");
        if (!help.TryGetValue("Commands", out string[][]? commands))
        {
            _text.Append($"```text\n{usage}\n```\n\n");
            if (help.TryGetValue("Arguments", out string[][]? arguments)) AddTable("Argument", arguments);
            AddTable("Option", [.. help["Options"].Where(row => !_common.Any(common => common.SequenceEqual(row)))]);
        }
        else if (command is ["container"])
        {
            _text.Append("Most of these commands have a short name, and stand below under it: `cluster container run` is `cluster run`.\n\n");
            foreach (string name in commands.Select(NameIn).Except(_names)) await AddAsync([.. command, name]);
        }
        else
        {
            foreach (string[] row in commands) await AddAsync([.. command, NameIn(row)]);
        }
    }

    private void AddTable(string heading, string[][] rows)
    {
        if (rows.Length == 0) return;
        _text.Append($"| {heading} | |\n|---|---|\n");
        foreach (string[] row in rows)
        {
            string name = row[0].Replace("|", @"\|", StringComparison.Ordinal);
            _text.Append($"| `{name}` | {Plain(row.ElementAtOrDefault(1) ?? "")} |\n");
        }

        _text.Append('\n');
    }

    /// <summary>A text in which Markdown finds nothing to obey.</summary>
    private static string Plain(string text) => Marks().Replace(text, @"\$0");

    [GeneratedRegex(@"^(?<name>[A-Z]\w+):\n(?<lines>(  .*\n?)+)", RegexOptions.Multiline)]
    private static partial Regex Section();

    [GeneratedRegex("  +")]
    private static partial Regex Gap();

    /// <summary>Of a usage, the words before what is to be filled in: <c>cluster node ls</c>.</summary>
    [GeneratedRegex("^([a-z-]+ ?)+")]
    private static partial Regex Words();

    [GeneratedRegex(@"[|<>*_`\\]")]
    private static partial Regex Marks();
}
