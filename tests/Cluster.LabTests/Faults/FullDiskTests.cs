using System.Globalization;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Faults;

/// <summary>
/// The only manager's log has a disk of its own, which others fill. People can look, hear why nothing can be changed, and go on when there is
/// room, also when the daemon was started again meanwhile.
/// </summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class FullDiskTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    /// <summary>Two segments of the log fit, and little more.</summary>
    private const string Size = "size=140m";

    /// <summary>Of a config, so that few fill a segment.</summary>
    private const int ConfigBytes = 1_000_000;

    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task A_manager_without_room_reads_on_refuses_changes_and_recovers_by_itself() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var manager = lab.Managers[0];
        string log = Path.Combine(lab.StateDirectory, manager, "raft"), beside = log + ".beside", filler = Path.Combine(log, "filler");
        await lab.KillDaemonAsync(manager, ct);
        await RunAsync("mv", log, beside);
        await RunAsync("mkdir", log);
        await RunAsync("mount", "-t", "tmpfs", "-o", Size, "none", log);
        try
        {
            await RunAsync("sh", "-c", $"cp -a --sparse=never {beside}/. {log}/");
            await lab.StartAsync(manager, ct);
            await WaitForManagerAsync(lab, ct);
            var daemon = Assert.Single(lab.Processes(manager), process => process.Program == "clusterd").ProcessId;
            await Command.RunAsync("dd", ["if=/dev/zero", $"of={filler}", "bs=1M"], ct); // until there is no room

            List<string> acknowledged = [];
            string error;
            while ((error = await CreateAsync(lab, $"c{Text(acknowledged.Count)}", ct)).Length == 0)
            {
                acknowledged.Add($"c{Text(acknowledged.Count)}");
            }

            Assert.Contains("is full", error, StringComparison.Ordinal);
            Assert.Contains("no change is accepted until space is freed", await CreateAsync(lab, "more", ct), StringComparison.Ordinal);
            Assert.Empty(acknowledged.Except(await ConfigsAsync(lab, ct)));
            Assert.Equal(daemon, Assert.Single(lab.Processes(manager), process => process.Program == "clusterd").ProcessId);

            // Whoever starts it again is no worse off.
            await lab.KillDaemonAsync(manager, ct);
            await lab.StartAsync(manager, ct);
            await WaitForManagerAsync(lab, ct);
            Assert.Empty(acknowledged.Except(await ConfigsAsync(lab, ct)));

            File.Delete(filler);
            await Eventually.HoldsAsync("changes are taken again", Limit, async token =>
                await CreateAsync(lab, "later", token) is { Length: > 0 } errors ? errors : null, ct);
            Assert.Empty(acknowledged.Append("later").Except(await ConfigsAsync(lab, ct)));
            (await lab.ClusterAsync(["config", "rm", .. await ConfigsAsync(lab, ct)], ct)).OrThrow();
        }
        finally
        {
            // Also when the test's time is over: nobody can remove a lab with a disk in it.
            await lab.RunAsync(["kill", manager], CancellationToken.None); // which may have ended
            var back = $"rm -rf {beside} {filler}; cp -a --sparse=never {log} {beside}; umount {log} && rmdir {log} && mv {beside} {log}";
            (await Command.RunAsync("sh", ["-c", back], CancellationToken.None)).OrThrow();
            await lab.StartAsync(manager, CancellationToken.None);
        }

        await WaitForManagerAsync(lab, ct);

        async Task RunAsync(string program, params string[] arguments) => (await Command.RunAsync(program, arguments, ct)).OrThrow();
    });

    /// <summary>A daemon opens its socket before its manager has started.</summary>
    private static async Task WaitForManagerAsync(Lab lab, CancellationToken ct) =>
        await Eventually.HoldsAsync("the manager responds", Limit, async token =>
            (await lab.ClusterAsync(["config", "ls"], token)) is { ExitCode: not 0 } result ? result.Errors : null, ct);

    /// <summary>What the command line says against it; empty: it is there.</summary>
    private static async Task<string> CreateAsync(Lab lab, string config, CancellationToken ct)
    {
        var result = await lab.ClusterWithInputAsync(lab.Managers[0], new byte[ConfigBytes], ["config", "create", config, "-"], ct);
        return result.ExitCode == 0 ? "" : result.Errors;
    }

    private static async Task<HashSet<string>> ConfigsAsync(Lab lab, CancellationToken ct) =>
        [.. (await lab.ClusterAsync(["config", "ls", "--format", "{{.Name}}"], ct)).OrThrow().Lines];

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);
}
