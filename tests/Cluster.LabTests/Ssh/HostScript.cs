using Cluster.LabTests.Labs;
using Xunit.Abstractions;

namespace Cluster.LabTests.Ssh;

/// <summary>Runs a test that is a script for the hosts of <c>hosts.sh</c>.</summary>
internal static class HostScript
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(25);

    /// <param name="script">Its path within this project.</param>
    public static async Task RunAsync(ITestOutputHelper output, string script, params string[] environment)
    {
        using CancellationTokenSource limit = new(Limit, TimeProvider.System);
        string top = Path.GetDirectoryName(Path.GetDirectoryName(Lab.Script))!;
        string path = Path.Combine(top, "tests", "Cluster.LabTests", script);
        CommandResult result = await Command.RunAsync("env", [.. environment, path], limit.Token);
        output.WriteLine($"{result.Output}\n{result.Errors}");

        // The summary of a test run keeps only the end of a message, and that must be the failure.
        (result with { Output = "" }).OrThrow();
    }
}
