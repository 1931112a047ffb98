using Cluster.Import;
using Cluster.Import.Progress;

namespace Cluster.Cli.Import;

/// <summary>The output of <c>import --format</c>.</summary>
internal static class ImportJson
{
    public static JsonObject Of(ImportReport report) =>
        new()
        {
            ["Nodes"] = new JsonArray([.. report.Nodes.Select(OfNode)]),
            ["NodeDifferences"] = JsonText.Of(report.NodeDifferences),
            ["Steps"] = new JsonArray([.. report.Steps.Select(OfStep)]),
            ["NotImported"] = JsonText.Of(report.NotImported),
        };

    private static JsonObject OfNode((string Old, string New) node) => new() { ["From"] = node.Old, ["To"] = node.New };

    private static JsonObject OfStep(ImportStep step) =>
        new()
        {
            ["Action"] = step.Action.ToString().ToLowerInvariant(),
            ["Stacks"] = JsonText.Of(step.Record.Stacks),
            ["Services"] = JsonText.Of(step.Record.Services),
            ["Volumes"] = new JsonArray([.. step.Record.Volumes.Select(OfVolume)]),
            ["Details"] = JsonText.Of(step.Findings.Actions.Distinct()),
            ["Differences"] = JsonText.Of(step.Findings.Differences.Distinct()),
            ["Obstacles"] = JsonText.Of(step.Findings.Obstacles.Distinct()),
        };

    private static JsonObject OfVolume(ImportedVolume volume) =>
        new()
        {
            ["Name"] = volume.Name,
            ["Node"] = volume.Node,
            ["SourcePath"] = volume.Path,
        };
}
