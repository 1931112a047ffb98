using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Faults;

/// <summary>A worker's daemon, all its processes or its network go away and come back.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class LostWorkerTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Worker = "w1";
    private static readonly string[] Others = ["m1", "w2"];

    [Fact]
    public async Task Keeps_its_containers_when_a_workers_daemon_is_killed_and_started() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var service = await WebService.CreateAsync(lab, "restarted", ct);
            var before = await service.ContainerOnAsync(Worker, ct);

            await lab.KillDaemonAsync(Worker, ct);
            await lab.StartAsync(Worker, ct);

            await service.NodeIsAsync(Worker, "Ready", ct);
            await service.IsCompleteAsync(lab.Hosts, ct);
            Assert.Equal(before, await service.ContainerOnAsync(Worker, ct));
            await service.RemoveAsync(ct);
        });

    [Fact]
    [Trait("Suite", "smoke")]
    public async Task Is_back_at_three_when_a_worker_loses_all_its_processes() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var service = await WebService.CreateAsync(lab, "crashed", ct);

            await lab.KillAllAsync(Worker, ct);
            await service.NodeIsAsync(Worker, "Down", ct);
            await service.IsCompleteAsync(Others, ct);
            await lab.StartAsync(Worker, ct);

            await service.NodeIsAsync(Worker, "Ready", ct);
            await service.IsCompleteAsync(lab.Hosts, ct);
            await service.RemoveAsync(ct);
        });

    [Fact]
    public async Task Keeps_serving_from_a_silent_worker_and_takes_its_task_back() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Name = "silent";
            const int Port = 8175;
            var service = new WebService(lab, Name);
            string[] create = ["service", "create", "--name", Name, "--constraint", $"node.hostname=={Worker}", "-p", $"{Port}:80", "lab/web:1"];
            (await lab.ClusterAsync(create, ct)).OrThrow();
            await lab.AnswersAsync("m1", Port, ct);
            var before = await service.ContainerOnAsync(Worker, ct);

            await NftAsync("table inet silent { chain out { type filter hook output priority 0; tcp dport 2377 reject with tcp reset; }; }");
            try
            {
                await ServesUntilAsync("Shutdown");
                await service.NodeIsAsync(Worker, "Down", ct);
                Assert.Contains("until replaced", (await lab.ClusterAsync(["service", "ps", Name], ct)).Output, StringComparison.Ordinal);
                (await lab.FetchAsync("m1", Port, ct)).OrThrow();
            }
            finally
            {
                await NftAsync("delete table inet silent");
            }

            await ServesUntilAsync("Running");
            Assert.Equal(before.Id, Assert.Single(await service.RunningAsync(ct)).Id);
            Assert.Equal(before, await service.ContainerOnAsync(Worker, ct));
            await service.RemoveAsync(ct);

            async Task NftAsync(string rules) => (await lab.ExecuteAsync(Worker, ["nft", rules], CancellationToken.None)).OrThrow();

            Task ServesUntilAsync(string desired) => Eventually.HoldsAsync($"the task is desired {desired}", Eventually.Patience, async token =>
            {
                var tasks = await lab.TasksAsync(Name, token);
                Assert.Equal("", (await lab.FetchAsync("m1", Port, token)).Errors);
                return tasks.Any(task => task.Id == before.Id && task.DesiredState == desired) ? null : string.Join('\n', tasks);
            }, ct);
        });
}
