using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Systems;

/// <summary>The only manager starts once with a clock far ahead. That moves cluster time for good, so it shares no lab.</summary>
[Trait("Suite", "setup")]
public sealed partial class WrongClockTests(OwnProgramsLabFixture fixture, ITestOutputHelper output)
    : IClassFixture<OwnProgramsLabFixture>
{
    private const string Manager = "m1";
    private const string Worker = "w1";

    [Fact]
    public async Task The_cluster_names_the_clock_and_recovers_when_it_is_corrected()
    {
        using CancellationTokenSource download = new(TimeSpan.FromMinutes(15));
        string ahead = Directory.CreateDirectory(Path.Combine(fixture.Location, "ahead")).FullName;
        await HostPrograms.RunAsync(["clock", fixture.Location, "+0"], download.Token);
        await HostPrograms.RunAsync(["clock", ahead, "+100d"], download.Token);
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            string identity = Path.Combine(fixture.Location, "identity.pem");
            (await lab.ClusterAsync(["cert", "issue", "ann", "--role=operator", "--output", identity], ct)).OrThrow();
            string[] remote = ["cluster", "--identity", identity, "node", "ls"];
            string[] job = ["service", "create", "--name=nightly", "--mode=replicated-job", "--schedule=0 3 * * *"];

            await lab.UpgradeAsync(Manager, ahead, ct);
            await NamesTheClockAsync(() => lab.ExecuteAsync("lan", remote, ct), ct);
            await NamesTheClockAsync(() => lab.ClusterAsync(Worker, ["info"], ct), ct);
            await NamesTheClockAsync(() => lab.RunAsync(["logs", Worker], ct), ct);
            (await lab.ClusterAsync([.. job, "--detach", "--entrypoint=true", "lab/web:1"], ct)).OrThrow();

            await lab.UpgradeAsync(Manager, fixture.Location, ct);
            string[] web = ["service", "create", "--quiet", "--name=web", "--constraint=node.role==worker"];
            await Eventually.HoldsAsync("the worker is connected", Eventually.Patience, FindDisconnectedAsync, ct);
            (await lab.ClusterAsync([.. web, "lab/web:1"], ct)).OrThrow();
            (await lab.ExecuteAsync("lan", remote, ct)).OrThrow();
            await Eventually.HoldsAsync("the job is due within a day", Eventually.Patience, FindLateRunAsync, ct);
            (await lab.ClusterAsync(["service", "rm", "web", "nightly"], ct)).OrThrow();

            async Task<string?> FindDisconnectedAsync(CancellationToken token)
            {
                CommandResult info = await lab.ClusterAsync(Worker, ["info"], token);
                return info.Output.Contains("ConnectedManager", StringComparison.Ordinal) ? null : info.Output;
            }

            async Task<string?> FindLateRunAsync(CancellationToken token)
            {
                string[] inspect = ["service", "inspect", "--format={{.JobStatus.NextExecution}}", "nightly"];
                string next = (await lab.ClusterAsync(inspect, token)).OrThrow().Output;
                DateTimeOffset tomorrow = TimeProvider.System.GetUtcNow().AddDays(1);
                return DateTimeOffset.Parse(next, CultureInfo.InvariantCulture) <= tomorrow ? null : next;
            }
        });
    }

    private static Task NamesTheClockAsync(Func<Task<CommandResult>> run, CancellationToken ct) =>
        Eventually.HoldsAsync(
            "the message names the clock",
            Eventually.Patience,
            async _ =>
            {
                CommandResult result = await run();
                string text = result.Output + result.Errors;
                return ClockMessage().IsMatch(text) ? null : $"{result.Command}: {text}";
            },
            ct
        );

    [GeneratedRegex("its certificate is valid from .*Z to .*Z, but this machine's time is .*Z: check the clocks")]
    private static partial Regex ClockMessage();
}
