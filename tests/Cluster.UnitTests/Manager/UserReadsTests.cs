using Cluster.Manager.EventLoop;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Manager;

public sealed class UserReadsTests
{
    [Fact]
    public void A_read_waits_for_its_own_confirmation_and_for_the_entries_before_it()
    {
        ControlScene scene = new();
        StoreSnapshot before = scene.State;
        UserReads reads = new(new(5, 0, before));
        List<StoreSnapshot?> answers = [];
        ulong current = reads.Begin(answers.Add), behind = reads.Begin(answers.Add), refused = reads.Begin(answers.Add);
        reads.Take([new(Token: 1, Confirmed: true, Index: 5)]); // of the event loop
        Assert.Empty(answers);
        reads.Take([new(refused, false, 0), new(current, true, 5), new(behind, true, 6)]);
        Assert.Equal([null, before], answers);
        scene.AddNode();
        reads.Published(new(6, 0, scene.State));
        Assert.Equal([null, before, scene.State], answers);
    }
}
