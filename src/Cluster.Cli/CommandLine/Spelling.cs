using System.CommandLine.Parsing;

namespace Cluster.Cli.CommandLine;

/// <summary>
/// Decides which spellings users are shown, in help, completions and suggestions. A command or flag has one: its name,
/// with the first one-letter alias of a flag. All other aliases are accepted but never shown, so a flag is renamed by
/// making its released name an alias.
/// </summary>
internal static class Spelling
{
    /// <summary>The value that turns a setting off.</summary>
    public const string Off = "off";

    /// <summary>Returns the short form that is shown, such as <c>-q</c>, or null.</summary>
    public static string? ShortFormOf(Option flag) =>
        flag.Aliases.FirstOrDefault(static alias => alias is ['-', var letter] && char.IsAsciiLetter(letter));

    public static bool Accepts(Option flag, string word) => flag.Name == word || flag.Aliases.Contains(word);

    public static bool TakesValue(Option flag) =>
        flag.Arity.MaximumNumberOfValues > 0 && flag.ValueType != typeof(bool);

    /// <summary>Returns the flags that a command inherits, except those whose name it has for a flag of its own.</summary>
    public static IEnumerable<Option> InheritedFlagsOf(CommandResult result)
    {
        IList<Option> own = result.Command.Options;
        for (SymbolResult? above = result.Parent; above is CommandResult noun; above = above.Parent)
        {
            foreach (Option flag in noun.Command.Options.Where(static flag => flag.Recursive))
            {
                if (!own.Any(other => Accepts(other, flag.Name)))
                {
                    yield return flag;
                }
            }
        }
    }
}
