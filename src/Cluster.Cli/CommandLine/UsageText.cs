using System.CommandLine.Parsing;

namespace Cluster.Cli.CommandLine;

/// <summary>
/// Builds a command's usage line. Flags come before arguments, because flags after an image belong to the container.
/// </summary>
internal static class UsageText
{
    public static string Of(CommandResult result)
    {
        Command command = result.Command;
        string path = string.Join(' ', CommandPath.Of(result));
        IEnumerable<string> parts = command.Arguments.Where(static argument => !argument.Hidden).Select(Of);
        return string.Join(' ', [path, .. command.Subcommands.Count > 0 ? ["COMMAND"] : (string[])[], "[options]", .. parts]);
    }

    private static string Of(Argument argument)
    {
        // A name of several words already says which are required.
        string name = argument.Arity.MaximumNumberOfValues > 1 && !argument.Name.Contains(' ', StringComparison.Ordinal)
            ? argument.Name + "..."
            : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }
}

internal static class CommandPath
{
    /// <summary>The words that lead to a command, such as <c>cluster service ls</c>.</summary>
    public static Stack<string> Of(CommandResult result)
    {
        Stack<string> names = [];
        for (SymbolResult? at = result; at is CommandResult command; at = at.Parent)
            names.Push(command.Command is RootCommand ? "cluster" : command.Command.Name);
        return names;
    }
}

/// <summary><c>help</c>: prints the same as <c>--help</c> after a command.</summary>
internal sealed class HelpCommand : Command
{
    public HelpCommand(CliContext context)
        : base("help", "Show help for a command, such as: cluster help service create")
    {
        Argument<string[]> command = new("COMMAND")
        {
            HelpName = "COMMAND", Description = "Command to describe (default: all commands)", Arity = ArgumentArity.ZeroOrMore,
        };
        Add(command);
        SetAction((flags, ct) => CliProgram.RunAsync([.. flags.GetValue(command) ?? [], "--help"], context, ct));
    }
}

/// <summary>Builds the error for an unknown command or flag, with a suggestion.</summary>
internal static class UnknownWord
{
    public static string DescribeFlag(string flag, Command command) => $"unknown flag {flag}{Suggestion(flag, command.Options)}";

    public static string DescribeCommand(string word, Command command) => $"unknown command '{word}'{Suggestion(word, command.Subcommands)}";

    private static string Suggestion(string typed, IEnumerable<Symbol> known)
    {
        IReadOnlyList<string> names = [.. known.Where(symbol => !symbol.Hidden).Select(symbol => symbol.Name).Order(StringComparer.Ordinal)];
        string? meant = names.FirstOrDefault(name => typed.Length > 2
            && (name.StartsWith(typed, StringComparison.Ordinal) || typed.StartsWith(name, StringComparison.Ordinal)));
        meant ??= NearestName.Of(typed, names);
        return meant is null ? "" : $": did you mean {meant}?";
    }
}
