using System.CommandLine.Parsing;

namespace Cluster.Cli.CommandLine;

/// <summary>
/// <c>--flag=</c> has an empty value, as when a script writes <c>--flag=$UNSET</c>. The parser would take the next word
/// as the value.
/// </summary>
internal static class EmptyValues
{
    /// <summary>No argument of a process can contain this character.</summary>
    private const string Probe = "\0";

    /// <summary>Returns the arguments with each such flag as two words. A container's command stays unchanged.</summary>
    public static IReadOnlyList<string> Separate(RootCommand root, IReadOnlyList<string> arguments)
    {
        List<string> words = [];
        foreach (string argument in arguments)
        {
            bool isEmpty =
                argument is ['-', .., '=']
                && !argument[..^1].Contains('=', StringComparison.Ordinal)
                && EndsWithValue(root.Parse([.. words, argument[..^1], Probe], CliProgram.AsTyped));
            words.AddRange(isEmpty ? [argument[..^1], ""] : [argument]);
        }

        return words;
    }

    private static bool EndsWithValue(ParseResult parsed)
    {
        for (SymbolResult? result = parsed.CommandResult; result is CommandResult command; result = command.Parent)
        {
            if (command.Children.OfType<OptionResult>().Any(static flag => flag.Tokens is [.., { Value: Probe }]))
            {
                return true;
            }
        }

        return false;
    }
}
