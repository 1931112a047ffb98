using Cluster.Client.Connection;
using Cluster.UnitTests.Containers;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Cli;

public sealed class OutagesTests
{
    [Fact]
    public async Task A_read_is_repeated_through_a_restart_and_an_election()
    {
        Queue<Exception> failures = new([new DaemonNotRunningException("socket"), Failure(StatusCode.Unavailable)]);

        string result = await Outages.RetryAsync(
            () => failures.TryDequeue(out Exception? next) ? throw next : Task.FromResult("completed"),
            new FastTime(),
            CancellationToken.None
        );

        Assert.Equal("completed", result);
    }

    [Fact]
    public async Task A_refusal_is_not_repeated()
    {
        int reads = 0;

        await Assert.ThrowsAsync<RpcException>(() =>
            Outages.RetryAsync<string>(
                () =>
                {
                    reads++;
                    throw Failure(StatusCode.NotFound);
                },
                new FastTime(),
                CancellationToken.None
            )
        );

        Assert.Equal(1, reads);
    }

    [Fact]
    public Task A_lasting_outage_is_reported() =>
        Assert.ThrowsAsync<DaemonNotRunningException>(static () =>
            Outages.RetryAsync<string>(
                static () => throw new DaemonNotRunningException("socket"),
                new FastTime(),
                CancellationToken.None
            )
        );

    private static RpcException Failure(StatusCode code) => new(new Status(code, ""));
}
