using Cluster.LabTests.Labs;
using Cluster.LabTests.Metrics;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>Lists, metrics and events agree on the state of a volume.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class VolumeSignalTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    private const string Manager = "m1";
    private const string Worker = "w1";
    private const string Name = "watched";
    private const string Labels = $"volume=\"{Name}\",node=\"{Manager}\"";

    [Fact]
    public Task A_replica_whose_node_is_down_is_stale_until_it_has_caught_up() =>
        fixture.RunAsync(
            output,
            async (lab, ct) =>
            {
                string mount =
                    $"source={Name},target=/data,volume-label=cluster.copies=2,volume-label=cluster.copies.every=2s";
                await OkAsync(
                    lab,
                    $"service create --name {Name} --constraint node.hostname=={Manager} --mount {mount} lab/web:1",
                    ct
                );
                await ShowsAsync(lab, "volume ls", $"2/2: {Worker} ", ct);
                Scrape healthy = await Scrape.ReadAsync(lab, Manager, ct);
                Assert.Equal(2, healthy[$"cluster_volume_copies_wanted{{{Labels}}}"]);
                Assert.True(healthy[$"cluster_volume_replica_age_seconds{{{Labels},replica=\"{Worker}\"}}"] >= 0);
                Assert.InRange(healthy["cluster_volume_pool_free_bytes"], 1, healthy["cluster_volume_pool_size_bytes"]);

                await lab.KillDaemonAsync(Worker, ct);
                await HasEventAsync(lab, $"has a stale replica on {Worker}", ct);
                await ShowsAsync(lab, "volume ls", $"1/2: {Worker} ", ct);
                await ShowsAsync(lab, $"explain {Name}", "(stale: ", ct);
                Scrape degraded = await Scrape.ReadAsync(lab, Manager, ct);
                Assert.Equal(1, degraded[$"cluster_volume_copies_current{{{Labels}}}"]);
                Assert.Equal(1, degraded[$"cluster_volume_replica_stale{{{Labels},replica=\"{Worker}\"}}"]);

                await lab.StartAsync(Worker, ct);
                await HasEventAsync(lab, $"has a current replica on {Worker} again", ct);
                await ShowsAsync(lab, $"volume inspect --format {{{{.CurrentCopies}}}} {Name}", "2", ct);

                await OkAsync(lab, $"service rm --wait {Name}", ct);
                await OkAsync(lab, $"volume rm {Name}", ct);
            },
            more: Eventually.Patience
        );

    [Fact]
    public Task Data_that_vanishes_from_its_node_is_reported_until_it_is_back() =>
        fixture.RunAsync(
            output,
            async (lab, ct) =>
            {
                const string Plain = "vanishing";
                const string Missing = $"cluster_volume_data_missing{{volume=\"{Plain}\",service=\"{Plain}\"}}";
                string onManager = $"--constraint node.hostname=={Manager}";
                await OkAsync(
                    lab,
                    $"service create --name {Plain} {onManager} --mount source={Plain},target=/data lab/web:1",
                    ct
                );
                await OkAsync(lab, $"service scale {Plain}=0", ct);
                CommandResult path = await lab.ClusterAsync(["volume", "inspect", "-f", "{{.Mountpoint}}", Plain], ct);
                string directory = path.OrThrow().Output.Trim();
                Assert.EndsWith($"/volumes/{Plain}", directory, StringComparison.Ordinal);
                string aside = Path.GetFullPath($"{directory}/../../aside");

                (await lab.ExecuteAsync(Manager, ["mv", directory, aside], ct)).OrThrow();
                await HasEventAsync(lab, $"state=data-missing, message=lacks the data of {Plain}.1", ct);
                Assert.Equal(1, (await Scrape.ReadAsync(lab, Manager, ct))[Missing]);

                (await lab.ExecuteAsync(Manager, ["mv", aside, directory], ct)).OrThrow();
                await HasEventAsync(lab, $"is available to {Plain}.1 again", ct);
                Assert.Equal(0, (await Scrape.ReadAsync(lab, Manager, ct))[Missing]);

                await OkAsync(lab, $"service rm --wait {Plain}", ct);
                await OkAsync(lab, $"volume rm {Plain}", ct);
            },
            more: Eventually.Patience
        );

    private static async Task OkAsync(Lab lab, string command, CancellationToken ct) =>
        (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow();

    private static Task HasEventAsync(Lab lab, string text, CancellationToken ct) =>
        ShowsAsync(lab, "events --since 1h --until 0s --filter type=volume", text, ct);

    private static Task ShowsAsync(Lab lab, string command, string text, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"'cluster {command}' shows '{text}'",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(command.Split(' '), token);
                return result.Output.Contains(text, StringComparison.Ordinal) ? null : result.Output + result.Errors;
            },
            ct
        );
}
