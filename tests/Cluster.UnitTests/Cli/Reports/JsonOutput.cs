using System.Text.Json.Nodes;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli.Reports;

/// <summary>Reads what a command prints with <c>--format json</c>.</summary>
internal static class JsonOutput
{
    /// <summary>Fails unless the command has this exit code, and every line of its standard output is an object.</summary>
    public static JsonObject[] Objects(this CliResult result, int exitCode = 0)
    {
        Assert.True(result.ExitCode == exitCode, $"exit code {result.ExitCode}: {result.Error}");
        string[] lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(static line => JsonNode.Parse(line)!.AsObject())];
    }

    public static async Task<JsonObject[]> JsonLinesAsync(this FakeDaemon daemon, string line, int exitCode = 0) =>
        (await daemon.RunAsync([.. line.Split(' '), "--format", "json"])).Objects(exitCode);

    public static async Task<JsonObject> JsonAsync(this FakeDaemon daemon, string line, int exitCode = 0) =>
        Assert.Single(await daemon.JsonLinesAsync(line, exitCode));

    /// <summary>Compares values and their types. An object may have further keys, but a list no further items.</summary>
    public static void AssertHas(string expected, JsonNode? actual) => Compare("$", JsonNode.Parse(expected), actual);

    private static void Compare(string path, JsonNode? expected, JsonNode? actual)
    {
        if (expected is JsonObject { Count: > 0 } fields && actual is JsonObject present)
        {
            foreach ((string key, JsonNode? value) in fields)
            {
                Assert.True(present.ContainsKey(key), $"{path} has no {key}: {present.ToJsonString()}");
                Compare($"{path}.{key}", value, present[key]);
            }
        }
        else if (expected is JsonArray items && actual is JsonArray list && items.Count == list.Count)
        {
            foreach ((int index, JsonNode? item) in items.Index())
            {
                Compare($"{path}[{index}]", item, list[index]);
            }
        }
        else
        {
            Assert.True(
                JsonNode.DeepEquals(expected, actual),
                $"{path} is {actual?.ToJsonString()}, not {expected?.ToJsonString()}"
            );
        }
    }
}
