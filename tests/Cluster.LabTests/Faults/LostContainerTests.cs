using System.Globalization;
using Cluster.LabTests.Docker;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Faults;

/// <summary>A container dies, and there is a new one: of a service in its slot, of a machine where it was.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class LostContainerTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public async Task Replaces_a_container_that_is_killed() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var service = await WebService.CreateAsync(lab, "killed", ct);
            var victim = await service.ContainerOnAsync("w1", ct);

            (await Command.RunAsync("kill", ["-KILL", victim.ProcessId.ToString(CultureInfo.InvariantCulture)], ct)).OrThrow();

            await Eventually.HoldsAsync("the dead task is not running", Eventually.Patience, async token =>
                (await service.RunningAsync(token)).Any(task => task.Id == victim.Id) ? $"{victim} still counts" : null, ct);
            await service.IsCompleteAsync(lab.Hosts, ct);
            await service.RemoveAsync(ct);
        });

    [Fact]
    public async Task Keeps_a_container_of_the_machine_while_clusterd_is_away_and_starts_it_again_when_it_dies() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Host = "w1", Name = "own";
            try
            {
                (await DockerAsync("run", "-d", "--restart", "always", "--name", Name, "lab/web:1")).OrThrow();
                var pid = await PidAsync();
                await lab.KillDaemonAsync(Host, ct);
                await lab.StartAsync(Host, ct);
                Assert.Equal(pid, await PidAsync());

                (await Command.RunAsync("kill", ["-KILL", pid], ct)).OrThrow();
                await Eventually.HoldsAsync("it runs again", Eventually.Patience, async _ =>
                {
                    var next = await PidAsync();
                    return next != "0" && next != pid ? null : next;
                }, ct);
            }
            finally
            {
                await DockerAsync("rm", "-f", Name);
            }

            async Task<string> PidAsync() => (await lab.ClusterAsync(Host, ["inspect", "-f", "{{.State.Pid}}", Name], ct)).OrThrow().Output;

            Task<CommandResult> DockerAsync(params string[] arguments) => lab.ExecuteAsync(Host, [DockerClientTests.Docker, .. arguments], ct);
        });
}
