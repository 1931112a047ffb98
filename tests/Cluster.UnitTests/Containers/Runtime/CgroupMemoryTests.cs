using Cluster.Containers.Runtime;
using Cluster.Model.Ids;
using Xunit;

namespace Cluster.UnitTests.Containers.Runtime;

/// <summary>A directory stands in for the cgroup file system.</summary>
public sealed class CgroupMemoryTests : IDisposable
{
    private static readonly TaskId Db = new(1), Web = new(2);

    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Parents_protect_the_sum_of_all_reservations()
    {
        Cgroups cgroups = new("a", isV2: true, _root.Path);
        Write($"cluster/a/{Db}/memory.low", "1000\n");
        Write($"cluster/a/{Web}/memory.low", "24\n");
        Write("cluster/b/memory.low", "5\n");
        cgroups.SumReservations();
        Assert.Equal(("1024", "1029"), (Read("cluster/a/memory.low"), Read("cluster/memory.low")));
        File.Delete($"{_root.Path}/cluster/a/{Db}/memory.low");
        cgroups.Remove(Db);
        Assert.Equal(("24", "29"), (Read("cluster/a/memory.low"), Read("cluster/memory.low")));
    }

    [Theory]
    [InlineData("oom 0\noom_kill 0\n", false, false)]
    [InlineData("oom 1\noom_kill 1\n", true, false)]
    [InlineData("oom 0\noom_kill 1\n", true, true)]
    public void Version_2_tells_the_limit_from_a_full_node(string events, bool wasKilled, bool wasNodeFull)
    {
        Write($"cluster/a/{Db}/memory.events", events);
        Assert.Equal((wasKilled, wasNodeFull), new Cgroups("a", isV2: true, _root.Path).ReadOutOfMemory(Db));
    }

    [Theory]
    [InlineData("67108864\n", false)]
    [InlineData("9223372036854771712\n", true)]
    public void Version_1_blames_the_node_when_there_is_no_limit(string limit, bool wasNodeFull)
    {
        Write($"memory/cluster/a/{Db}/memory.oom_control", "under_oom 0\noom_kill 1\n");
        Write($"memory/cluster/a/{Db}/memory.limit_in_bytes", limit);
        Assert.Equal((true, wasNodeFull), new Cgroups("a", isV2: false, _root.Path).ReadOutOfMemory(Db));
    }

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_root.Path, file))!);
        File.WriteAllText(Path.Combine(_root.Path, file), text);
    }

    private string Read(string file) => File.ReadAllText(Path.Combine(_root.Path, file));
}
