using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tour;

/// <summary>What a new user types first: the commands of README.md and of the quick start, on a new lab.</summary>
[Collection(Collection)]
[Trait("Suite", "setup")]
public sealed class QuickStartTests(SmallLabFixture fixture, ITestOutputHelper output) : IClassFixture<SmallLabFixture>
{
    public const string Collection = "quick start";

    private const string QuickStart = "docs/quickstart.md";

    /// <summary>Commands of README.md that are not for a host of the lab, and where they are run.</summary>
    private static readonly Dictionary<string, string> Elsewhere = new(StringComparer.Ordinal)
    {
        ["sudo deploy/lab up"] = nameof(LabFixture),
        ["sudo deploy/lab shell m1"] = nameof(LabFixture),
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
        await PageTyping.TypeAsync(lab, output, QuickStart, ct);
        await PageTyping.TypeAsync(lab, output, "docs/lab.md", ct);
        await PageTyping.CleanUpAsync(lab, ct);
    });
}
