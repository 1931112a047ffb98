using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Swarm;

/// <summary>A Markdown file of the clone, in which the benchmark owns the text between two comments.</summary>
/// <param name="Name">The path from the top of the clone.</param>
internal sealed record MarkedPage(string Name)
{
    private const string Begin = "<!-- headline -->",
        End = "<!-- /headline -->";

    private string FullPath => Path.Combine(BenchmarkLab.FindTop(), Name);

    /// <summary>Throws if the comments are missing, so that no run is wasted.</summary>
    public async Task CheckAsync(CancellationToken ct) => Split(await File.ReadAllTextAsync(FullPath, ct));

    public async Task ReplaceAsync(string text, CancellationToken ct)
    {
        (string before, string after) = Split(await File.ReadAllTextAsync(FullPath, ct));
        await File.WriteAllTextAsync(FullPath, before + Begin + text + End + after, ct);
    }

    private (string Before, string After) Split(string page)
    {
        if (page.Split(Begin) is [string before, string rest] && rest.Split(End) is [_, string after])
        {
            return (before, after);
        }

        throw new InvalidOperationException($"{Name} must contain {Begin} and then {End}, once each");
    }
}
