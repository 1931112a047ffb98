using Cluster.Api.V1;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Node.Lifecycle;

/// <summary>Nodes that run with a wrong clock for a while, over real TLS.</summary>
public sealed class WrongClockTests
{
    private readonly Manager.SetClock _clock = new();

    [Theory]
    [InlineData(100)]
    [InlineData(3000)]
    [InlineData(-200)]
    public async Task A_manager_recovers_from_one_start_with_a_wrong_clock(int days)
    {
        // gRPC compares deadlines with the machine's clock, so even the wrong time must not be before that.
        TimeSpan right = TimeSpan.FromDays(200);
        _clock.Ahead = right;
        await using NodeDaemon manager = await NodeDaemon.StartAsync(time: _clock);
        await manager.InitAsync();

        await RestartAsync(right + TimeSpan.FromDays(days), manager);
        await WaitForRenewalAsync(manager);
        await RestartAsync(right, manager);

        await WaitForRenewalAsync(manager);
    }

    [Fact]
    public async Task A_cluster_that_was_created_ahead_recovers_without_a_restart()
    {
        _clock.Ahead = TimeSpan.FromDays(100);
        await using NodeDaemon manager = await NodeDaemon.StartAsync(time: _clock);
        await manager.InitAsync();
        await using NodeDaemon worker = await NodeDaemon.StartAsync(time: _clock);
        await worker.JoinAsync((await TokensOfAsync(manager)).Worker, manager.Address);

        _clock.Ahead = TimeSpan.Zero;

        await WaitForRenewalAsync(manager, worker);
    }

    [Fact]
    public async Task Three_managers_recover_from_one_start_far_ahead()
    {
        await using NodeDaemon first = await NodeDaemon.StartAsync(time: _clock);
        await using NodeDaemon second = await NodeDaemon.StartAsync(time: _clock);
        await using NodeDaemon third = await NodeDaemon.StartAsync(time: _clock);
        await first.InitAsync();
        string token = (await TokensOfAsync(first)).Manager;
        await second.JoinAsync(token, first.Address);
        await third.JoinAsync(token, first.Address);

        await RestartAsync(TimeSpan.FromDays(100), first, second, third);
        await WaitForRenewalAsync(first, second, third);
        await RestartAsync(TimeSpan.Zero, first, second, third);

        await WaitForRenewalAsync(first, second, third);
    }

    [Fact]
    public async Task A_manager_that_starts_in_1970_keeps_its_certificate()
    {
        await using NodeDaemon manager = await NodeDaemon.StartAsync(time: _clock);
        await manager.InitAsync();
        DateTime expiry = await ExpiryOfAsync(manager);

        await RestartAsync(DateTimeOffset.UnixEpoch.AddDays(1) - TimeProvider.System.GetUtcNow(), manager);
        await manager.ServicesAsync(); // it leads, and so knows its root
        var issued = await manager.Manager!.CertifyItselfAsync(CancellationToken.None);
        await RestartAsync(TimeSpan.Zero, manager);

        Assert.Contains("but the manager's time is 1970-01-02", issued.Error?.Message, StringComparison.Ordinal);
        Assert.Equal(expiry, await ExpiryOfAsync(manager));
    }

    [Fact]
    public async Task A_join_names_the_clock_and_not_the_port()
    {
        await using NodeDaemon manager = await NodeDaemon.StartAsync();
        await manager.InitAsync();
        string token = (await TokensOfAsync(manager)).Worker;
        _clock.Ahead = TimeSpan.FromDays(100);
        await using NodeDaemon worker = await NodeDaemon.StartAsync(time: _clock);

        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => worker.JoinAsync(token, manager.Address));

        Assert.Matches(
            "its certificate is valid from .*Z to .*Z, but this machine's time is .*Z: check the clocks",
            refusal.Status.Detail
        );
        Assert.DoesNotContain("port", refusal.Status.Detail, StringComparison.Ordinal);
    }

    private static async Task<GetJoinTokensResponse> TokensOfAsync(NodeDaemon manager) =>
        await manager.Control.GetJoinTokensAsync(new GetJoinTokensRequest());

    private static async Task<DateTime> ExpiryOfAsync(NodeDaemon node) =>
        new((await node.Node.GetStatusAsync(new GetNodeStatusRequest())).CertificateNotAfterTicks, DateTimeKind.Utc);

    private async Task RestartAsync(TimeSpan ahead, params NodeDaemon[] nodes)
    {
        await Task.WhenAll(nodes.Select(static node => node.StopAsync()));
        _clock.Ahead = ahead;
        await Task.WhenAll(nodes.Select(static node => node.RestartAsync()));
    }

    /// <summary>Until each has a certificate of 90 days from now, which only a leader issues.</summary>
    private async Task WaitForRenewalAsync(params NodeDaemon[] nodes)
    {
        foreach (NodeDaemon node in nodes)
        {
            await NodeDaemon.UntilAsync(async () =>
                (await ExpiryOfAsync(node) - _clock.GetUtcNow().UtcDateTime).TotalDays is > 89 and < 91
            );
        }
    }
}
