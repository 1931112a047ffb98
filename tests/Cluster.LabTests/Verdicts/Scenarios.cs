using Xunit.Abstractions;

namespace Cluster.LabTests.Verdicts;

/// <summary>Independent parts of one test, which overlap to save time.</summary>
internal static class Scenarios
{
    /// <summary>Waits for all, and prints each failure with its name, because only the first is thrown.</summary>
    public static async Task RunAsync(ITestOutputHelper output, params (string Name, Task Run)[] scenarios)
    {
        try
        {
            await Task.WhenAll(scenarios.Select(static one => one.Run));
        }
        finally
        {
            foreach ((string name, Task run) in scenarios)
            {
                output.WriteLine($"{name}: {run.Status} {run.Exception?.InnerException}");
            }
        }
    }
}
