using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tour;

/// <summary>What a new user types: the commands of README.md and of the manual as they stand there, on the first manager of a lab.</summary>
[Collection(ManualLabCollection.Name)]
public sealed class ManualTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string QuickStart = "docs/quickstart.md";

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

    /// <summary>Commands of README.md that are not for a host of the lab, and where they are run.</summary>
    private static readonly Dictionary<string, string> Elsewhere = new(StringComparer.Ordinal)
    {
        ["sudo deploy/lab up"] = nameof(LabFixture),
        ["sudo deploy/lab shell m1"] = nameof(LabFixture),
        ["sudo apt install ./cluster_0.1.0_amd64.deb"] = nameof(Packages.PackageTests),
        ["sudo cluster node init"] = nameof(Packages.PackageTests),
    };

    [Fact]
    public void The_quick_start_has_the_commands_of_the_readme()
    {
        IEnumerable<string> commands = [.. PageCommands.Read("README.md").Select(static typed => typed.Command)];
        Assert.NotEmpty(commands);
        Assert.Empty(commands.Except(Elsewhere.Keys).Except(PageCommands.Read(QuickStart).Select(static typed => typed.Command)));
    }

    [Fact]
    public async Task The_first_commands_run_as_they_stand() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        await lab.UpAsync([], ct); // with the stack
        await TypeAsync(lab, QuickStart, ct);
        await TypeAsync(lab, "docs/lab.md", ct);
        await CleanUpAsync(lab, ct);
    });

    [Theory]
    [InlineData("services")]
    [InlineData("updates")]
    [InlineData("jobs")]
    [InlineData("placement")]
    [InlineData("stacks")]
    [InlineData("networks")]
    [InlineData("volumes")]
    [InlineData("secrets")]
    [InlineData("images")]
    [InlineData("one-machine")]
    public async Task The_commands_of_a_page_run_as_they_stand(string page) => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.RunAsync(["images"], ct)).OrThrow(); // a lab has no way to a registry
        await TypeAsync(lab, $"docs/{page}.md", ct);
        await CleanUpAsync(lab, ct);
    });

    private async Task TypeAsync(Lab lab, string page, CancellationToken ct)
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

    private static async Task CleanUpAsync(Lab lab, CancellationToken ct)
    {
        foreach (var host in lab.Hosts) (await lab.ExecuteAsync(host, ["bash", "-ec", CleanUp], ct)).OrThrow();
    }

    /// <summary>Of a table, whose last columns a page may leave out. The rest has names and times that are other ones each time.</summary>
    private static bool IsHeading(string line) => line.Length > 0 && line == line.ToUpperInvariant() && char.IsAsciiLetter(line[0]);

    private static string Words(string line) => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
