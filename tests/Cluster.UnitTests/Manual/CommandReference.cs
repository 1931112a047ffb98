using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using Cluster.Cli.Help;
using Cluster.UnitTests.Cli.Fakes;

namespace Cluster.UnitTests.Manual;

/// <summary>The page of all commands, made of the sections that each prints for <c>--help</c>.</summary>
internal sealed partial class CommandReference
{
    private const string Head =
        """
        # All commands

        This page is generated from the help of the commands: `cluster COMMAND --help` prints the same text, and each command has a manual
        page, such as `man cluster-service-create`. The options of the daemon are [here](clusterd.md).


        """;

    private readonly StringBuilder _text = new(Head);
    private readonly CommandTree _tree = new();

    public static string Render()
    {
        CommandReference reference = new();
        reference.AddOverview();
        foreach (string name in HelpGroups.TopLevel.SelectMany(static group => group.Names.Split(' '))) reference.Add(name);
        return reference._text.ToString().TrimEnd() + "\n";
    }

    private void AddOverview()
    {
        foreach (IGrouping<string, HelpGroup> groups in HelpGroups.TopLevel.GroupBy(static group => group.Heading))
            AddTable(groups.Key, groups.Select(static group => (string.Join(", ", group.Names.Split(' ').Select(Link)), group.Summary ?? "")));
        _text.Append("## Options of every command\n\n");
        AddTable(HelpPage.Of(_tree.Find("version")).Single(static section => section.Heading == HelpPage.GlobalOptions));

        static string Link(string name) => $"[`{name}`](#cluster-{name})";
    }

    private void Add(string path)
    {
        Command command = _tree.Find(path).Command;
        _text.Append($"{new string('#', path.Split(' ').Length + 1)} cluster {path}\n\n{Plain(command.Description ?? "")}\n\n");
        IEnumerable<Command> verbs = command.Subcommands.Where(static verb => !verb.Hidden);
        if (path == "container")
        {
            _text.Append("Most of these commands have a short name, and stand below under it: `cluster container run` is `cluster run`.\n\n");
            verbs = verbs.Where(verb => _tree.Root.Subcommands.All(other => other.Description != verb.Description));
        }

        if (command.Action is not null) AddUsage(HelpPage.Of(_tree.Find(path)));
        foreach (Command verb in verbs) Add($"{path} {verb.Name}");
    }

    /// <summary>The first two sections are the description and the usage.</summary>
    private void AddUsage(IReadOnlyList<HelpSection> help)
    {
        _text.Append($"```text\n{help[1].Rows[0].Label}\n```\n\n");
        foreach (HelpSection section in help.Skip(2).Where(static one => one.Heading is not (HelpPage.GlobalOptions or HelpPage.Commands)))
            AddTable(section);
    }

    private void AddTable(HelpSection section) => AddTable(
        section.Heading, section.Rows.Select(static row => ($"`{row.Label.Replace("|", @"\|", StringComparison.Ordinal)}`", row.Description)));

    private void AddTable(string heading, IEnumerable<(string Name, string Description)> rows)
    {
        _text.Append($"| {heading} | |\n|---|---|\n");
        foreach ((string name, string description) in rows) _text.Append($"| {name} | {Plain(description)} |\n");
        _text.Append('\n');
    }

    /// <summary>A text in which Markdown finds nothing to obey.</summary>
    private static string Plain(string text) => Marks().Replace(text, @"\$0");

    [GeneratedRegex(@"[|<>*_`\\]")]
    private static partial Regex Marks();
}
