using Cluster.Api.V1;
using Cluster.Rpc;
using Grpc.Core;
using Grpc.Health.V1;
using Xunit;
using ServingStatus = Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager;

/// <summary>gRPC's standard health checks, as probes and load balancers make them.</summary>
public sealed class HealthTests
{
    [Fact]
    public async Task Answers_a_probe_without_a_certificate()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        await using RpcChannel channel = manager.Connect(null);
        Health.HealthClient health = new(channel);

        Assert.Equal(ServingStatus.Serving, (await health.CheckAsync(new HealthCheckRequest())).Status);
        HealthCheckRequest other = new() { Service = "shop" };
        RpcException error = await Assert.ThrowsAsync<RpcException>(async () => await health.CheckAsync(other));
        Assert.Equal(StatusCode.NotFound, error.StatusCode);

        using AsyncServerStreamingCall<HealthCheckResponse> watch = health.Watch(new HealthCheckRequest());
        error = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(CancellationToken.None));
        Assert.Equal(StatusCode.Unauthenticated, error.StatusCode);
    }

    [Fact]
    public async Task Tells_a_watcher_when_there_is_no_majority_any_more()
    {
        await using RunningManager first = await RunningManager.StartWithFailoverAsync();
        await using RunningManager second = await first.AddAsync();
        await using RpcChannel channel = first.Connect(await first.IssueUserAsync("balancer", UserRole.Reader));
        using AsyncServerStreamingCall<HealthCheckResponse> watch = new Health.HealthClient(channel).Watch(new HealthCheckRequest());
        await BecomesAsync(ServingStatus.Serving);

        await second.StopAsync();
        await BecomesAsync(ServingStatus.NotServing);

        await second.RestartAsync();
        await BecomesAsync(ServingStatus.Serving);

        async Task BecomesAsync(ServingStatus wanted)
        {
            // An election in between is a moment without service.
            do Assert.True(await watch.ResponseStream.MoveNext(CancellationToken.None));
            while (watch.ResponseStream.Current.Status != wanted
                || (await new Health.HealthClient(channel).CheckAsync(new HealthCheckRequest())).Status != wanted);
        }
    }
}
