namespace Cluster.Cli.Help;

/// <summary>A heading of a help page, without its colon, and the rows below it.</summary>
internal sealed record HelpSection(string Heading, IReadOnlyList<HelpRow> Rows);

/// <summary>A command, flag or argument with its description, or only a text if the description is empty.</summary>
internal sealed record HelpRow(string Label, string Description = "");
