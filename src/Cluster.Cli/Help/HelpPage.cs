using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Cluster.Cli.Help;

/// <summary>Decides what the help of a command lists, and under which headings.</summary>
internal static class HelpPage
{
    public const string Commands = "Commands";
    public const string Options = "Options";
    public const string GlobalOptions = "Global options";

    public static IReadOnlyList<HelpSection> Of(CommandResult result)
    {
        Command command = result.Command;
        HelpSection[] sections =
        [
            new("Description", [new(command.Description ?? "")]),
            new("Usage", [new(UsageText.Of(result))]),
            new("Arguments", [.. Shown(command.Arguments).Select(RowOf)]),
            .. command is RootCommand ? OfRoot(command) : OfCommand(result),
        ];
        return [.. sections.Where(static section => section.Rows.Count > 0)];
    }

    /// <summary>Only names the global flags, so that the page fits one screen. The help of every command describes them.</summary>
    private static HelpSection[] OfRoot(Command root) =>
        [
            .. Arrange(Shown(root.Subcommands), Commands, HelpGroups.TopLevel),
            new(GlobalOptions, [new(JoinNames(Shown(root.Options)))]),
        ];

    private static HelpSection[] OfCommand(CommandResult result)
    {
        Symbol[] flags = Shown(result.Command.Options);
        bool isLong = flags.Length > HelpGroups.MaxUngroupedFlags;
        IReadOnlyList<HelpGroup> groups = isLong ? HelpGroups.OfFlags(CommandPath.Of(result).ElementAt(1)) : [];
        return
        [
            .. Arrange(Shown(result.Command.Subcommands), Commands, []),
            .. Arrange(flags, Options, groups),
            new(GlobalOptions, [.. Shown(Spelling.InheritedFlagsOf(result)).Select(RowOf)]),
        ];
    }

    /// <summary>Puts each symbol into its closest group. Those that no group covers come first, under the given heading.</summary>
    private static IEnumerable<HelpSection> Arrange(Symbol[] symbols, string heading, IReadOnlyList<HelpGroup> groups)
    {
        HelpGroup others = new(heading, "");
        ILookup<HelpGroup, Symbol> members = symbols.ToLookup(symbol =>
            groups.Where(group => group.Closeness(symbol) > 0).MaxBy(group => group.Closeness(symbol)) ?? others
        );
        return groups
            .Prepend(others)
            .Where(members.Contains)
            .GroupBy(static group => group.Heading)
            .Select(same => new HelpSection(same.Key, [.. same.SelectMany(group => RowsOf(group, members[group]))]));
    }

    private static IEnumerable<HelpRow> RowsOf(HelpGroup group, IEnumerable<Symbol> members)
    {
        if (group.Summary is null)
        {
            return members.Select(RowOf);
        }

        string[] order = group.Names.Split(' ');
        return [new(JoinNames(members.OrderBy(member => Array.IndexOf(order, member.Name))), group.Summary)];
    }

    private static HelpRow RowOf(Symbol symbol) =>
        symbol switch
        {
            Option flag => new(LabelOf(flag), Describe(flag, flag.HasDefaultValue ? flag.GetDefaultValue() : null)),
            Argument argument => new(
                $"<{argument.Name}>",
                Describe(argument, argument.HasDefaultValue ? argument.GetDefaultValue() : null)
            ),
            _ => new(symbol.Name, symbol.Description ?? ""),
        };

    private static string LabelOf(Option flag)
    {
        string names = Spelling.ShortFormOf(flag) is { } letter ? $"{letter}, {flag.Name}" : flag.Name;
        if (!Spelling.TakesValue(flag))
        {
            return names;
        }

        string choices = string.Join(
            '|',
            flag.GetCompletions(CompletionContext.Empty).Select(static choice => choice.Label)
        );
        string value = choices.Length > 0 ? choices : flag.Name.TrimStart('-');
        return $"{names} <{flag.HelpName ?? value}>";
    }

    /// <summary>The description of a switch says itself what happens without it.</summary>
    private static string Describe(Symbol symbol, object? defaultValue) =>
        defaultValue is int or string { Length: > 0 }
            ? string.Create(CultureInfo.InvariantCulture, $"{symbol.Description} (default: {defaultValue})")
            : symbol.Description ?? "";

    private static string JoinNames(IEnumerable<Symbol> symbols) =>
        string.Join(", ", symbols.Select(static symbol => symbol.Name));

    private static Symbol[] Shown(IEnumerable<Symbol> symbols) => [.. symbols.Where(static symbol => !symbol.Hidden)];
}
