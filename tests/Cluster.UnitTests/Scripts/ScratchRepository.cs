using System.Diagnostics;
using Cluster.UnitTests.Architecture;
using Xunit;

namespace Cluster.UnitTests.Scripts;

/// <summary>A temporary git repository with a copy of deploy/, for tests of its shell functions.</summary>
internal static class ScratchRepository
{
    private const string Setup = """
        set -euo pipefail
        shopt -s inherit_errexit
        commit() { git add --all && git commit --quiet --message change; }
        git init --quiet
        git config user.name Test
        git config user.email test@example.com
        cp -r "$SOURCES"/{deploy,.gitignore,global.json,Directory.*.props} .
        source deploy/lib/common.sh
        """;

    /// <summary>Runs the parts as one Bash script, which must succeed. Returns the lines of its output.</summary>
    public static async Task<string[]> RunAsync(params string[] parts)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("cluster-scripts-");
        try
        {
            ProcessStartInfo start = new("bash", ["-c", string.Join('\n', [Setup, .. parts])])
            {
                WorkingDirectory = directory.FullName,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };

            // Neither the caller's build cache nor their git configuration may be used.
            start.Environment.Clear();
            start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
            start.Environment["SOURCES"] = Sources.Root;

            using Process process = Process.Start(start)!;
            Task<string> errors = process.StandardError.ReadToEndAsync();
            string output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, await errors);
            return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
