using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Metrics;

/// <summary>Debian's Prometheus on the lab's machine beside the hosts, until it is disposed.</summary>
internal sealed class Prometheus : IAsyncDisposable
{
    private const string Address = "127.0.0.1:9090";

    private readonly Lab _lab;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task<CommandResult> _running;

    public Prometheus(Lab lab, string settings, string data)
    {
        _lab = lab;
        var tool = Environment.GetEnvironmentVariable("CLUSTER_TEST_PROMTOOL") ?? "promtool";
        var program = Path.Combine(Path.GetDirectoryName(tool)!, "prometheus"); // both are in one package
        _running = lab.ExecuteAsync(
            "lan", [program, $"--config.file={settings}", $"--storage.tsdb.path={data}", $"--web.listen-address={Address}"], _ending.Token);
    }

    /// <summary>What it has found to scrape, where, and how that goes.</summary>
    public async Task<IReadOnlyList<string>> TargetsAsync(CancellationToken ct) =>
        [.. List(await AskAsync("targets?state=active", ct), "activeTargets")
            .Select(static one => $"{one!["labels"]!["instance"]} {one["scrapeUrl"]} {one["health"]}").Order(StringComparer.Ordinal)];

    /// <summary>Each with how its last evaluation went.</summary>
    public async Task<IReadOnlyList<string>> RulesAsync(CancellationToken ct) =>
        [.. List(await AskAsync("rules", ct), "groups").SelectMany(static group => (JsonArray)group!["rules"]!)
            .Select(static rule => $"{rule!["name"]} {rule["lastError"]} {rule["health"]}")];

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _running.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        _ending.Dispose();
    }

    private static JsonArray List(JsonNode? data, string name) => data?[name] as JsonArray ?? [];

    /// <summary>Null: it does not listen yet, or answers 503 because it is not ready.</summary>
    private async Task<JsonNode?> AskAsync(string path, CancellationToken ct)
    {
        if (_running.IsCompleted) throw new InvalidOperationException($"prometheus has ended: {(await _running).Errors}");
        var answer = await _lab.ExecuteAsync("lan", ["curl", "-sSf", "--max-time", "10", $"http://{Address}/api/v1/{path}"], ct);
        return answer.ExitCode == 0 ? JsonNode.Parse(answer.Output)?["data"] : null;
    }
}
