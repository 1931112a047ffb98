namespace Cluster.Cli.Help;

/// <summary>Commands or flags that the help lists together. Groups with the same heading share a section.</summary>
/// <param name="Heading">The title of the section, without its colon.</param>
/// <param name="Names">
/// Separated by spaces. A flag's name also covers the flags that continue it: <c>--health</c> covers <c>--health-cmd</c>.
/// </param>
/// <param name="Summary">If given, the members share one row with this text, instead of a row each.</param>
internal sealed record HelpGroup(string Heading, string Names, string? Summary = null)
{
    /// <summary>Returns the length of the longest name that covers the symbol, or 0. The closest group gets a symbol.</summary>
    public int Closeness(Symbol symbol) =>
        Names
            .Split(' ')
            .Where(name => symbol.Name == name || symbol.Name.StartsWith(name + "-", StringComparison.Ordinal))
            .Select(static name => name.Length)
            .DefaultIfEmpty()
            .Max();
}
