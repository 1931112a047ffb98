using Cluster.Agent.Runtime;
using Cluster.Containers.Runtime;
using Cluster.Containers.Spec;
using Xunit;

namespace Cluster.UnitTests.Containers.Runtime;

public sealed class ContainerTimeoutTests
{
    private static readonly OciMount Proc = new("/proc", "proc", "proc", []), Data = new("/data", "nfs", ":/export", ["addr=192.0.2.1"]);

    [Theory]
    [InlineData(true, "the server of /data (nfs :/export) does not respond")]
    [InlineData(false, "something that it mounts does not respond")]
    public async Task Rejects_a_container_whose_mounts_hang(bool hasRemote, string reason)
    {
        OciMount[] mounts = hasRemote ? [Proc, Data] : [Proc];
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(
            () => ContainerTimeout.MakeAsync(mounts, HangAsync, new FastTime(), CancellationToken.None));
        Assert.Equal(($"the container was not made within 5 minutes: {reason}", false), (error.Message, error.IsTemporary));
    }

    [Fact]
    public async Task Leaves_it_to_who_gives_up_before()
    {
        using CancellationTokenSource ending = new();
        Task creating = ContainerTimeout.MakeAsync([Data], HangAsync, TimeProvider.System, ending.Token);
        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => creating);
    }

    private static Task HangAsync(CancellationToken ct) => Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ct);
}
