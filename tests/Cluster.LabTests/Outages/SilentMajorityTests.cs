using Cluster.LabTests.Faults;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Outages;

[Collection(QuorumLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class SilentMajorityTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const string Name = "majority";
    private const int Port = 8176;
    private static readonly string[] Silent = ["m3", "w1", "w2"];

    [Fact]
    public Task Tasks_of_most_nodes_are_replaced_in_turns_and_no_request_fails() => fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        WebService service = new(lab, Name);
        (
            await lab.ClusterAsync($"service create --name {Name} --replicas 5 -p {Port}:80 lab/web:1".Split(' '), ct)
        ).OrThrow();
        await lab.AnswersAsync("m1", Port, ct);

        await Task.WhenAll(Silent.Select(host => lab.KillDaemonAsync(host, ct)));
        await Eventually.HoldsAsync(
            "all five tasks run on m1 and m2",
            Eventually.Patience,
            async token =>
            {
                Assert.Equal("", (await lab.FetchAsync("m1", Port, token)).Errors);
                IReadOnlyList<TaskRow> tasks = await service.RunningAsync(token);
                return tasks.Count(static task => !Silent.Contains(task.Host)) == 5 ? null : string.Join('\n', tasks);
            },
            ct
        );

        using ManagerConnection manager = lab.Connect("m1");
        Api.V1.ListNodesResponse listed = await manager.Control.ListNodesAsync(new(), cancellationToken: ct);
        long[] turns =
        [
            .. listed.Nodes.Select(static node => node.Status.EvictAfterTicks).Where(static turn => turn > 0),
        ];
        Assert.NotEmpty(turns);
        Assert.Distinct(turns);

        await Task.WhenAll(Silent.Select(host => lab.StartAsync(host, ct)));
        await Quorum.QuorumState.IsWholeAsync(lab, ct);
        await service.IsCompleteAsync(lab.Hosts, ct);
        await service.RemoveAsync(ct);
    }
}
