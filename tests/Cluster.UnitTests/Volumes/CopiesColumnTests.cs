using Cluster.Api.V1;
using Cluster.Cli.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class CopiesColumnTests
{
    private readonly ManagedVolumeState _state = new()
    {
        Volume = new()
        {
            Policy = new() { Copies = 2 },
            Holders =
            {
                new VolumeHolder { NodeId = "id", Copy = new() },
            },
        },
        NodeNames = { ["id"] = "w1" },
    };

    [Theory]
    [InlineData(ReplicaState.Current, 2, "2/2: w1 1m16s old")]
    [InlineData(ReplicaState.Stale, 1, "1/2: w1 1m16s old (stale)")]
    [InlineData(ReplicaState.Unspecified, 1, "1/2: w1 1m16s old (syncing)")]
    public void Shows_the_verdict_of_the_leader(ReplicaState state, int current, string text)
    {
        ReplicaHealth replica = new()
        {
            NodeId = "id",
            State = state,
            AgeTicks = 76 * TimeSpan.TicksPerSecond,
        };
        _state.Health = new() { CurrentCopies = current, Replicas = { replica } };
        Assert.Equal(text, CopiesColumn.Of(_state, TimeProvider.System));
    }

    [Fact]
    public void Counts_complete_replicas_if_the_leader_is_older() =>
        Assert.StartsWith("2/2: w1 ", CopiesColumn.Of(_state, TimeProvider.System), StringComparison.Ordinal);
}
