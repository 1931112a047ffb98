using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Tour;

/// <summary>
/// What people type from a page of the manual: the lines of its blocks of code that are marked <c>sh</c>, and those of <c>console</c> that begin
/// with a prompt. Below these stands what they print. Blocks that are marked otherwise are for other machines, or for somebody who sits there.
/// </summary>
internal static class PageCommands
{
    private const string Fence = "```", Prompt = "$ ";

    public static readonly string Project = Path.GetDirectoryName(Path.GetDirectoryName(Lab.Script)!)!;

    /// <summary>Each with the lines that it prints, as the page has them.</summary>
    public static IReadOnlyList<(string Command, IReadOnlyList<string> Output)> Read(string page)
    {
        List<(string Command, IReadOnlyList<string> Output)> commands = [];
        List<string> output = [];
        var kind = "";
        foreach (var line in File.ReadLines(Path.Combine(Project, page)))
        {
            if (line.StartsWith(Fence, StringComparison.Ordinal))
            {
                kind = line[Fence.Length..];
            }
            else if (kind == "sh" || (kind == "console" && line.StartsWith(Prompt, StringComparison.Ordinal)))
            {
                output = [];
                commands.Add((kind == "sh" ? line : line[Prompt.Length..], output));
            }
            else if (kind == "console")
            {
                output.Add(line);
            }
        }

        return commands;
    }
}
