namespace Cluster.Import.Planning;

/// <summary>The lines of a plan. They contain text from the source.</summary>
internal sealed class Findings
{
    public List<string> Actions { get; } = [];

    public List<string> Differences { get; } = [];

    /// <summary>Each prevents the import, and says what to do.</summary>
    public List<string> Obstacles { get; } = [];

    public IEnumerable<string> Lines =>
        Actions
            .Concat(Differences.Select(static text => $"difference: {text}"))
            .Concat(Obstacles.Select(static text => $"obstacle: {text}"))
            .Distinct();

    /// <summary>Runs a check whose failure is an obstacle, so that one plan shows all of them.</summary>
    public async Task CheckAsync(string subject, Func<Task> checkAsync, CancellationToken ct)
    {
        try
        {
            await checkAsync();
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } failure)
        {
            Obstacles.Add($"{subject}: {failure}");
        }
    }
}
