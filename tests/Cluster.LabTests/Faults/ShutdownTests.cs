using System.Globalization;
using Cluster.LabTests.Docker;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Faults;

/// <summary>A machine that shuts down lets its containers end in order, and runs them again when it is back, as after a power failure.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class ShutdownTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Host = "w1", Service = "orderly", Own = "own", Begins = "begins", Ends = "ends in order";
    private const string Script = $"trap 'sleep 1; echo {Ends}; exit 0' USR1; trap '' TERM; echo {Begins}; while true; do sleep 0.1; done";

    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task Containers_end_in_order_with_their_machine_and_run_again_after_its_next_start() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var programs = (await File.ReadAllTextAsync(lab.StateDirectory + "/programs", ct)).Trim();
            var directory = Directory.CreateTempSubdirectory("shutdown-").FullName;
            try
            {
                string[] place = ["--constraint", $"node.hostname=={Host}", "--restart-condition", "on-failure", "--restart-delay", "0s"];
                string[] service = ["service", "create", "--name", Service, .. place, "--stop-signal", "USR1", "--entrypoint", "sh"];
                (await lab.ClusterAsync([.. service, "lab/web:1", "-c", Script], ct)).OrThrow();
                string[] own = ["run", "-d", "--restart", "unless-stopped", "--stop-signal", "USR1", "--name", Own, "--entrypoint", "sh"];
                (await lab.ExecuteAsync(Host, [DockerClientTests.Docker, .. own, "lab/web:1", "-c", Script], ct)).OrThrow();
                await SayAsync(lab, [Begins], ct);

                // The daemon alone ends.
                var containers = await UntouchedContainers.ListAsync(lab, [Host], ct);
                await MakeStoppingAsync(programs, directory, ct);
                await lab.UpgradeAsync(Host, directory, ct);
                await containers.StillRunAsync(ct);

                var daemon = lab.HostOf(Host).DaemonId.ToString(CultureInfo.InvariantCulture);
                (await Command.RunAsync("kill", ["-TERM", daemon], ct)).OrThrow();
                await Eventually.HoldsAsync(
                    "the daemon has ended", Limit, _ => Task.FromResult(Directory.Exists($"/proc/{daemon}") ? "it is there" : null), ct);
                Assert.Empty(await lab.ContainersAsync(Host, ct));

                File.Delete(Path.Combine(directory, "systemctl"));
                await lab.RebootAsync(Host, ct);
                await SayAsync(lab, [Begins, Begins, Ends], ct);
                Assert.Equal(2, (await lab.ContainersAsync(Host, ct)).Count(container => container.State == "RUNNING"));
            }
            finally
            {
                await lab.ExecuteAsync(Host, [DockerClientTests.Docker, "rm", "-f", Own], ct);
                await lab.ClusterAsync(["service", "rm", "--wait", Service], ct);
                await lab.UpgradeAsync(Host, programs, ct);
                Directory.Delete(directory, recursive: true);
            }
        });

    /// <summary>The programs, and before all others of the host a <c>systemctl</c> by which the machine shuts down.</summary>
    private static async Task MakeStoppingAsync(string programs, string directory, CancellationToken ct)
    {
        const string Make = "cp -rs \"$0\"/. \"$1\" && printf '#!/bin/sh\\necho stopping; exit 1\\n' >\"$1/systemctl\" && chmod +x \"$1/systemctl\"";
        (await Command.RunAsync("sh", ["-c", Make, programs, directory], ct)).OrThrow();
    }

    /// <summary>Waits until both have said these lines, over all their runs. Those of two tasks come in any order.</summary>
    private static async Task SayAsync(Lab lab, string[] lines, CancellationToken ct)
    {
        await HaveSaidAsync("the service", () => lab.ClusterAsync(["service", "logs", "--raw", Service], ct));
        await HaveSaidAsync("the machine's own container", () => lab.ClusterAsync(Host, ["logs", Own], ct));

        Task HaveSaidAsync(string who, Func<Task<CommandResult>> read) => Eventually.HoldsAsync(
            $"{who} has said: {string.Join(", ", lines)}", Limit, async _ =>
            {
                var said = await read();
                return said.Lines.Order(StringComparer.Ordinal).SequenceEqual(lines, StringComparer.Ordinal) ? null : said.Output + said.Errors;
            }, ct);
    }
}
