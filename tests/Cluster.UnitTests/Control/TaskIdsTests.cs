using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class TaskIdsTests
{
    [Fact]
    public void Tasks_of_a_small_service_keep_their_random_ids()
    {
        SeededIds same = new(new(1));
        Assert.All(Take(TaskIds.LeastReplicasToCount - 1), id => Assert.Equal(same.Next(), id.Value));
    }

    [Fact]
    public void Tasks_of_a_large_service_are_in_order_and_differ_in_their_short_ids()
    {
        TaskId[] ids = Take(10_000);
        Assert.Equal(ids.Order(), ids);
        Assert.Distinct(ids.Select(id => id.ShortText));
        SeededIds same = new(new(1));
        Assert.All(ids, id => Assert.Equal(same.Next() << 24, id.Value << 24));
    }

    private static TaskId[] Take(int replicas)
    {
        (TaskIds ids, SeededIds source) = (new(), new(new(1)));
        return [.. Enumerable.Range(0, replicas).Select(_ => ids.Next(source, replicas))];
    }
}
