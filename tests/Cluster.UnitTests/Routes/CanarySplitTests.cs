using Cluster.Proxy.Routing;
using Xunit;

namespace Cluster.UnitTests.Routes;

public sealed class CanarySplitTests
{
    private static readonly Dictionary<string, string> Tasks =
        new() { ["a"] = "127.0.0.1", ["b"] = "127.0.0.2", ["c"] = "127.0.0.3", ["new"] = "127.0.0.4" };

    private readonly TaskPool _pool = new("web", TimeProvider.System);

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(80)]
    public void One_canary_gets_its_share_and_the_others_share_the_rest(int share)
    {
        _pool.Update(Tasks, ["new"], share);
        Dictionary<string, int> counts = Enumerable.Range(0, 3000).CountBy(_ => Visit(null).Id).ToDictionary();
        Assert.InRange(counts["new"], (30 * share) - 3, (30 * share) + 3);
        Assert.InRange(counts["a"], (10 * (100 - share)) - 3, (10 * (100 - share)) + 3);
    }

    [Fact]
    public void Sticky_clients_stay_on_their_side()
    {
        _pool.Update(Tasks, ["new"], 50);
        foreach (Backend task in Enumerable.Range(0, 10).Select(_ => Visit(null)).ToList())
            Assert.All(Enumerable.Range(0, 10), _ => Assert.Same(task, Visit(task.Cookie)));
    }

    [Fact]
    public void A_side_without_tasks_gets_nothing()
    {
        _pool.Update(new Dictionary<string, string> { ["new"] = "127.0.0.4" }, ["new"], 5);
        Assert.All(Enumerable.Range(0, 30), _ => Assert.Equal("new", Visit(null).Id));
    }

    private Backend Visit(string? cookie)
    {
        Backend task = _pool.Acquire(80, cookie)!;
        task.Release();
        return task;
    }
}
