using Cluster.DockerApi.Connection;
using Cluster.DockerApi.Services;
using Cluster.Manager.EventLoop;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

public sealed class UsersTests
{
    /// <summary>'docker stack rm' failed when a service went between the refusal to remove its secret and the look for users.</summary>
    [Fact]
    public async Task A_change_whose_last_user_has_just_gone_is_tried_once_more()
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        using NodeConnection node = new(daemon.Socket, TimeProvider.System, new SystemIds());
        Assert.Equal(2, await AttemptsAsync(refusals: 1));
        await Assert.ThrowsAsync<RpcException>(() => AttemptsAsync(refusals: 2));

        Task<int> AttemptsAsync(int refusals)
        {
            int attempts = 0;
            return Users.WaitUntilGoneAsync(
                node, () => ++attempts > refusals ? Task.FromResult(attempts) : throw new RpcException(new(StatusCode.FailedPrecondition, "in use")),
                StatusCode.FailedPrecondition, static _ => false, CancellationToken.None);
        }
    }
}
