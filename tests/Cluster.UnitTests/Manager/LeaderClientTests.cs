using Cluster.Control.EventLoop;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Rpc;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Manager;

public sealed class LeaderClientTests
{
    [Fact]
    public async Task Call_to_a_silent_leader_goes_to_the_next_leader()
    {
        HeldTime time = new(TimeSpan.FromSeconds(15)); // the call never times out
        Observed<Leadership> leadership = new(new(1, new(1), false));
        using ManagerChannels channels = new(static address => new(new() { Address = RpcAddress.Parse(address) }));
        bool isGivenUp = false;
        LeaderClient client = new(leadership, static _ => "127.0.0.1:9", channels, time);
        AsyncUnaryCall<string> silent = new(
            new TaskCompletionSource<string>().Task, Task.FromResult(new Metadata()), static () => default, static () => [], () => isGivenUp = true);

        Task<string> answer = client.CallAsync(_ => silent, static _ => Task.FromResult("here"), mayForward: true, CancellationToken.None);
        Assert.False(answer.IsCompleted);
        leadership.Publish(new(2, new(2), true));

        Assert.Equal("here", await answer.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.True(isGivenUp);
    }
}
