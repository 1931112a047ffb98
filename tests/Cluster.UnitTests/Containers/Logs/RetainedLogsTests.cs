using Cluster.Containers.Logs;
using Cluster.Model.Ids;
using Cluster.Model.Logs;
using Xunit;

namespace Cluster.UnitTests.Containers.Logs;

public sealed class RetainedLogsTests : IDisposable
{
    private const int Megabyte = 1 << 20;

    private readonly LogScene _scene = new();

    public RetainedLogsTests() => _scene.Retained.Use(default);

    private long BytesOnDisk =>
        new DirectoryInfo(_scene.RetainedDirectory)
            .EnumerateFiles("*", SearchOption.AllDirectories)
            .Sum(file => file.Length);

    public void Dispose() => _scene.Dispose();

    [Fact]
    public async Task Keeps_a_log_with_its_source_across_a_restart_for_seven_days()
    {
        _scene.Run(1, "hello", "shop_web", slot: 3, stack: "shop");
        Assert.Empty(_scene.Collector.Names());
        _scene.Pass(TimeSpan.FromDays(6.9));
        _scene.Retained.Sweep();
        _scene.Restart();
        _scene.Retained.Use(default);
        _scene.Retained.Sweep();
        Assert.Equal(
            new LogSource(new(1), LogScene.Node, new('s'), "shop_web", 3, "shop"),
            Assert.Single(_scene.Retained.List()).Source
        );
        Assert.Equal(["hello"], await LinesAsync("shop_web"));

        _scene.Pass(TimeSpan.FromDays(0.2));
        _scene.Retained.Sweep();
        Assert.Empty(Directory.GetDirectories(_scene.RetainedDirectory));
    }

    [Theory]
    [InlineData(400)]
    [InlineData(-400)]
    public void A_wrong_clock_neither_deletes_a_log_nor_keeps_it(int days)
    {
        _scene.Run(1, "hello");
        _scene.WallClock += TimeSpan.FromDays(days);
        _scene.Retained.Sweep();
        _scene.Restart();
        _scene.Retained.Use(default);
        _scene.Retained.Sweep();
        Assert.Single(_scene.Retained.List());

        _scene.Pass(TimeSpan.FromDays(7));
        _scene.Retained.Sweep();
        Assert.Empty(_scene.Retained.List());
    }

    [Fact]
    public void Does_not_apply_the_default_age_before_it_knows_the_clusters()
    {
        _scene.Run(1, "hello");
        _scene.Restart();
        _scene.Retained.Sweep();
        _scene.Pass(TimeSpan.FromDays(10));
        _scene.Retained.Sweep();
        Assert.Single(_scene.Retained.List());
    }

    [Fact]
    public async Task A_crash_loop_keeps_its_first_and_latest_logs_and_evicts_no_other_service()
    {
        _scene.Run(100, "quiet", "db");
        _scene.Run(101, "last week");
        _scene.Pass(TimeSpan.FromDays(1));
        for (ulong start = 1; start <= 40; start++)
        {
            _scene.Run(start, $"{start}");
        }

        Assert.Equal(10, Directory.GetDirectories(_scene.RetainedDirectory).Length);
        Assert.Equal("quiet,last week,1,34,35,36,37,38,39,40", string.Join(',', await LinesAsync("web", "db")));
    }

    [Fact]
    public async Task A_noisy_service_loses_its_oldest_lines_to_the_size_limit()
    {
        _scene.Retained.Use(new LogRetention(null, Megabyte));
        _scene.Run(1, "quiet", "db");
        _scene.Run(2, $"first\n{Filler(3)}last", segmentBytes: 100_000);

        string[] lines = await LinesAsync("web", "db");
        Assert.Equal(("quiet", "last"), (lines[0], lines[^1]));
        Assert.DoesNotContain("first", lines);
        Assert.InRange(BytesOnDisk, Megabyte / 2, Megabyte);
    }

    [Fact]
    public void Gives_way_to_a_nearly_full_disk_but_keeps_a_little()
    {
        _scene.Run(1, Filler(24), segmentBytes: Megabyte);
        long before = BytesOnDisk;
        _scene.Shortage = 2 * Megabyte;
        _scene.Retained.Sweep();
        Assert.InRange(before - BytesOnDisk, Megabyte, 4 * Megabyte);

        _scene.Shortage = 1000 * Megabyte;
        _scene.Retained.Sweep();
        Assert.InRange(BytesOnDisk, 14 * Megabyte, 16 * Megabyte);
    }

    [Theory]
    [InlineData(0, Megabyte)]
    [InlineData(7, 0)]
    public void Zero_deletes_the_retained_logs_and_retains_no_more(int days, long bytes)
    {
        _scene.Run(1, "before");
        _scene.Retained.Use(new LogRetention(TimeSpan.FromDays(days), bytes));
        _scene.Retained.Sweep();
        _scene.Run(2, "after");
        Assert.Empty(Directory.GetDirectories(_scene.RetainedDirectory));
    }

    [Fact]
    public async Task Retains_the_log_of_an_older_version_once_it_is_adopted_and_never_one_without_a_source()
    {
        foreach (TaskId task in (TaskId[])[new(1), new(2)])
        {
            _scene.Collector.Attach(task, LogPolicy.Default);
            _scene.Print(task, $"task {task.Value}");
        }

        _scene.Store.Adopt([new LogSource(new(1), LogScene.Node, new(1), "web", 1, "")]);
        _scene.Store.Adopt([new LogSource(new(1), LogScene.Node, new(1), "web", 1, "shop")]);
        _scene.Remove(new(1));
        _scene.Remove(new(2));
        Assert.Single(Directory.GetDirectories(_scene.RetainedDirectory));
        Assert.Equal("shop", Assert.Single(_scene.Retained.List()).Source.Stack);
        Assert.Equal(["task 1"], await LinesAsync("web"));
    }

    [Fact]
    public void Deletes_what_a_crash_has_half_deleted_and_everything_when_the_node_leaves()
    {
        _scene.Run(1, "one");
        _scene.Run(2, "two");
        File.Delete(_scene.Retained.Find(new(1))!.Files.Source);
        _scene.Restart();
        _scene.Retained.Sweep();
        Assert.Single(Directory.GetDirectories(_scene.RetainedDirectory));

        _scene.Store.RemoveRetained();
        Assert.False(Directory.Exists(_scene.RetainedDirectory));
        Assert.Empty(_scene.Retained.List());
    }

    private static string Filler(int megabytes) =>
        string.Concat(Enumerable.Repeat(new string('x', 1023) + "\n", megabytes * 1024));

    private Task<string[]> LinesAsync(params string[] services) => _scene.SearchAsync(LogScene.PlanFor(services));
}
