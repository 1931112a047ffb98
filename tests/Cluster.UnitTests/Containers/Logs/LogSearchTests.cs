using System.Text;
using System.Text.RegularExpressions;
using Cluster.Agent.Logs;
using Cluster.Agent.Runtime;
using Cluster.Containers.Logs;
using Cluster.Model.Ids;
using Cluster.Model.Logs;
using Xunit;

namespace Cluster.UnitTests.Containers.Logs;

public sealed class LogSearchTests : IDisposable
{
    private static readonly LogSearchPlan Web = LogScene.PlanFor("web");

    private readonly LogScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public async Task Merges_running_and_retained_logs_by_time_within_a_range()
    {
        TaskId[] tasks = [_scene.Begin(9), _scene.Begin(2, slot: 2), _scene.Begin(5, slot: 3)];
        for (int second = 1; second <= 9; second++)
        {
            _scene.Print(tasks[second % 3], $"{second}", isError: second == 4);
        }

        _scene.Remove(tasks[1]);
        _scene.Run(7, "another service", "db");
        LogSearchPlan plan = Web with { Tasks = [tasks[0]] };
        Assert.Equal("123456789", await JoinAsync(plan));
        Assert.Equal("3456", await JoinAsync(plan with { Since = TicksAt(3), Until = TicksAt(6) }));
        Assert.Equal("4", await JoinAsync(plan with { Stream = ContainerStream.Stderr }));
        Assert.Equal("456", await JoinAsync(plan with { Tail = 1, Until = TicksAt(6) }));
        Assert.Equal(
            "6789",
            await JoinAsync(
                plan with
                {
                    Tail = 1,
                    Positions = new Dictionary<TaskId, long> { [tasks[0]] = TicksAt(6) },
                }
            )
        );
        Assert.Equal("36789", await JoinAsync(plan with { RetainedSince = TicksAt(7) }));
    }

    [Theory]
    [InlineData("needle", false)]
    [InlineData("NEEDLE", true)]
    [InlineData(@"needle \d*7$", false)]
    [InlineData("^7|needle 1|Hay 99", true)]
    [InlineData(@"\d{4}", false)]
    [InlineData("absent", false)]
    public async Task Finds_the_same_lines_as_matching_each_one(string pattern, bool ignoresCase)
    {
        Random random = new(1);
        string[] words = ["needle", "Needle", "hay", "hay", "hay", "need"];
        string[] lines =
        [
            .. Enumerable
                .Range(0, 8000)
                .Select(number => $"{new string('7', random.Next(3))}{words[random.Next(words.Length)]} {number}"),
        ];
        _scene.Run(1, string.Join('\n', lines), segmentBytes: 100_000);

        Regex expression = new(
            pattern,
            ignoresCase ? RegexOptions.IgnoreCase : RegexOptions.None,
            TimeSpan.FromMinutes(1)
        );
        string[] expected = [.. lines.Where(line => expression.IsMatch(line))];
        LogSearchPlan plan = Matching(new LogPattern(pattern) { IgnoresCase = ignoresCase });
        Assert.Equal(expected, await _scene.SearchAsync(plan));
        Assert.Equal(expected.TakeLast(700), await _scene.SearchAsync(plan with { Tail = 700 }));
    }

    [Fact]
    public async Task Matches_a_long_line_as_a_whole()
    {
        string across = new string('x', LogRecord.MaxLineBytes - 3) + "needle" + new string('y', 40_000);
        _scene.Run(1, $"{new string('z', 50_000)}\n{across}\nshort needle\nother");
        Assert.Equal([across, "short needle"], await _scene.SearchAsync(Matching(new LogPattern("needle"))));
        Assert.Equal([across], await _scene.SearchAsync(Matching(new LogPattern("^x.*y$"))));
    }

    [Fact]
    public async Task The_removed_tasks_of_a_slot_share_one_tail()
    {
        _scene.Run(1, "a\nb");
        _scene.Run(2, "c\nd");
        _scene.Run(3, "x", slot: 2);
        _scene.Run(4, "e\nf");
        Assert.Equal("dxef", await JoinAsync(Web with { Tail = 3 }));
        Assert.Equal("", await JoinAsync(Web with { Tail = 0 }));
    }

    [Fact]
    public async Task Skips_a_segment_that_was_last_written_before_the_range()
    {
        _scene.Run(1, "skipped");
        File.SetLastWriteTimeUtc(
            _scene.Retained.Find(new(1))!.Files.Segment(1),
            LogScene.Start.UtcDateTime.AddDays(-1)
        );
        Assert.Empty(await _scene.SearchAsync(Web with { Since = TicksAt(0) }));
    }

    [Fact]
    public async Task Never_shows_another_stacks_service_of_the_same_name_to_a_scoped_reader()
    {
        _scene.Run(1, "production", stack: "prod");
        _scene.Run(2, "no stack");
        _scene.Run(3, "staging", stack: "staging-2");
        Assert.Equal(
            "staging",
            await JoinAsync(Web with { Selector = Web.Selector with { Scope = new() { Stacks = ["staging*"] } } })
        );
        Assert.Equal(
            "",
            await JoinAsync(
                Web with
                {
                    Selector = new()
                    {
                        Stack = "prod",
                        Scope = new() { Stacks = ["staging*"] },
                    },
                }
            )
        );
        Assert.Equal("", await JoinAsync(Web with { Selector = Web.Selector with { Scope = new() } }));
        Assert.Equal("production", await JoinAsync(Web with { Selector = new() { Stack = "prod" } }));
        Assert.Equal("", await JoinAsync(Web with { NodeId = new(2) }));
    }

    [Fact]
    public async Task Follows_matching_lines_until_the_task_is_removed()
    {
        TaskId task = _scene.Begin(1);
        _scene.Print(task, "error 1\nerror 2\nfine");
        LogSearchPlan plan = Matching(new LogPattern("error")) with { Tasks = [task], Follow = true, Tail = 1 };
        List<string> seen = [];
        await foreach (LogSearchStep step in _scene.Store.SearchAsync(plan, CancellationToken.None))
        {
            seen.AddRange(step.Lines.Select(found => Encoding.UTF8.GetString(found.Line.Data.Span)));
            if (step.IsCaughtUp)
            {
                _scene.Print(task, "fine\nerror 3");
            }
            else if (seen is [.., "error 3"])
            {
                _scene.Print(task, "error 4");
                _scene.Remove(task);
            }
        }

        Assert.Equal(["error 2", "error 3", "error 4"], seen);
    }

    private static long TicksAt(int second) => LogScene.Start.AddSeconds(second).UtcTicks;

    private static LogSearchPlan Matching(LogPattern pattern) =>
        Web with
        {
            Filter = LogFilter.Create([pattern]).Value,
        };

    private async Task<string> JoinAsync(LogSearchPlan plan) => string.Concat(await _scene.SearchAsync(plan));
}
