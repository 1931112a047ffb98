using System.Globalization;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Faults;

/// <summary>A daemon holds keys and secrets, so an image of its memory must reach no disk, whatever its limits allow.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class CoreDumpTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Host = "w1";

    [Fact]
    public async Task Daemon_that_is_aborted_leaves_no_core() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var daemon = lab.Processes(Host).Single(process => process.Program == "clusterd").ProcessId.ToString(CultureInfo.InvariantCulture);
        (await Command.RunAsync("prlimit", ["--pid", daemon, "--core=unlimited"], ct)).OrThrow();
        var directory = new DirectoryInfo($"/proc/{daemon}/cwd").ResolveLinkTarget(returnFinalTarget: true)!.FullName;
        HashSet<string> before = [.. Directory.EnumerateFiles(directory, "core*")];

        (await Command.RunAsync("kill", ["-ABRT", daemon], ct)).OrThrow();

        await Eventually.HoldsAsync(
            "the daemon has ended", Eventually.Patience, _ => Task.FromResult(Directory.Exists($"/proc/{daemon}") ? "it is there" : null), ct);
        Assert.Empty(Directory.EnumerateFiles(directory, "core*").Except(before));
        await lab.StartAsync(Host, ct);
    });
}
