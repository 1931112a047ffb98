using Cluster.Rpc.Server.Listening;
using Cluster.UnitTests.Containers;
using Xunit;

namespace Cluster.UnitTests.Rpc;

public sealed class OptionalServerTests
{
    [Fact]
    public async Task Is_tried_again_until_it_can_listen_and_tells_each_reason_once()
    {
        using CancellationTokenSource ending = new();
        TaskCompletionSource serving = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Queue<string> problems = new(["the socket is taken", "the socket is taken", "nobody knows the name"]);
        List<string> told = [];
        Task running = OptionalServer.RunAsync(
            async ct =>
            {
                if (problems.TryDequeue(out string? problem)) throw new IOException(problem);
                serving.SetResult();
                await Task.Delay(Timeout.InfiniteTimeSpan, ct);
            },
            told.Add, new FastTime(), ending.Token);
        await serving.Task;
        Assert.Equal(["the socket is taken", "nobody knows the name"], told);
        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
