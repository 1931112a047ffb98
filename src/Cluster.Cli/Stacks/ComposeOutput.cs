using Cluster.Compose.Export;

namespace Cluster.Cli.Stacks;

/// <summary>Prints a Compose document as YAML, or as <c>--format</c> asks.</summary>
internal static class ComposeOutput
{
    public const string Example = "{{json .services}}";

    public static Task WriteAsync(ReportWriter report, string document)
    {
        try
        {
            return report.IsRequested ? report.WriteAsync(ComposeJson.Of(document)) : report.Text.WriteAsync(document);
        }
        catch (FormatException e)
        {
            throw new CliException($"--format: {e.Message}");
        }
    }
}
