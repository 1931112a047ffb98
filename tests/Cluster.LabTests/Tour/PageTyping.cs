using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tour;

/// <summary>Types the commands of a page on the first manager of a lab.</summary>
internal static class PageTyping
{
    /// <summary>After a page: nothing is left for the next one to stumble over.</summary>
    private const string CleanUp =
        """
        cluster ps -aq | xargs -r cluster rm -f
        if cluster node ls -q >/dev/null 2>&1; then
            cluster stack ls --format '{{.Name}}' | xargs -r cluster stack rm
            cluster service ls -q | xargs -r cluster service rm --wait
            for kind in secret config; do cluster $kind ls -q | xargs -r cluster $kind rm; done
        fi
        cluster network prune -f
        cluster volume prune -af
        """;

    public static async Task TypeAsync(Lab lab, ITestOutputHelper output, string page, CancellationToken ct)
    {
        var commands = PageCommands.Read(page);
        Assert.NotEmpty(commands);

        // Shows each line as it comes to it, and ends with the first that fails.
        string[] script =
        [
            "cd \"$(mktemp -d)\"", "trap 'rm -r \"$PWD\"' EXIT", $"ln -s '{PageCommands.Project}/deploy' .", "set -x",
            .. commands.Select(static typed => typed.Command),
        ];
        var run = await lab.ExecuteAsync(lab.Managers[0], ["bash", "-ec", string.Join('\n', script)], ct);
        output.WriteLine($"{run.Errors}\n{run.Output}");
        run.OrThrow();
        var printed = run.Output.Split('\n').Select(Words).ToList();
        Assert.Empty(commands.SelectMany(static typed => typed.Output).Where(IsHeading).Select(Words)
            .Where(heading => !printed.Exists(line => line.StartsWith(heading, StringComparison.Ordinal))));
    }

    public static async Task CleanUpAsync(Lab lab, CancellationToken ct)
    {
        foreach (var host in lab.Hosts) (await lab.ExecuteAsync(host, ["bash", "-ec", CleanUp], ct)).OrThrow();
    }

    /// <summary>Of a table, whose last columns a page may leave out. The rest has names and times that are other ones each time.</summary>
    private static bool IsHeading(string line) => line.Length > 0 && line == line.ToUpperInvariant() && char.IsAsciiLetter(line[0]);

    private static string Words(string line) => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
