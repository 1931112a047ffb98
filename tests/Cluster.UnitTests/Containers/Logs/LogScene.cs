using System.Text;
using Cluster.Agent.Logs;
using Cluster.Containers.Logs;
using Cluster.Containers.Logs.Retention;
using Cluster.Model.Ids;
using Cluster.Model.Logs;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.UnitTests.Containers.Logs;

/// <summary>The logs of one node in a temporary directory, with clocks that the test moves.</summary>
internal sealed class LogScene : TimeProvider, IDisposable
{
    public static readonly NodeId Node = new(1);

    /// <summary>In the past, because searches compare it with the times of files.</summary>
    public static readonly DateTimeOffset Start = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TemporaryDirectory _temporary = new();
    private TimeSpan _uptime;

    public LogScene()
    {
        Collector = new LogCollector(_temporary.File("tasks"), this, NullLogger<LogCollector>.Instance);
        Retained = Open();
    }

    public LogCollector Collector { get; }

    public RetainedLogs Retained { get; private set; }

    public LogStore Store => new(Collector, Retained, static (_, _) => Task.CompletedTask, this);

    public string RetainedDirectory => _temporary.File("retained");

    public DateTimeOffset WallClock { get; set; } = Start;

    public long Shortage { get; set; } = long.MinValue / 2;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>A plan that selects the logs of these services by name.</summary>
    public static LogSearchPlan PlanFor(params string[] services) =>
        new()
        {
            NodeId = Node,
            Selector = new() { Names = [.. services] },
        };

    public override DateTimeOffset GetUtcNow() => WallClock;

    public override long GetTimestamp() => _uptime.Ticks;

    public void Pass(TimeSpan time)
    {
        _uptime += time;
        WallClock += time;
    }

    /// <summary>As a new daemon does, which does not know the limits yet.</summary>
    public void Restart()
    {
        Retained.Dispose();
        Retained = Open();
    }

    public TaskId Begin(ulong task, string service = "web", int slot = 1, string stack = "", long segmentBytes = 4096)
    {
        TaskId id = new(task);
        Collector.Attach(id, new LogPolicy(segmentBytes, 64 << 20));
        LogSourceFile.TryWrite(
            Collector.Files(id),
            new LogSource(id, Node, new ServiceId(service[0]), service, slot, stack)
        );
        return id;
    }

    /// <summary>Each call is a second later.</summary>
    public void Print(TaskId task, string text, bool isError = false)
    {
        Pass(TimeSpan.FromSeconds(1));
        File.AppendAllText(isError ? Collector.Files(task).Stderr : Collector.Files(task).Stdout, text + "\n");
        Collector.CatchUp(task);
    }

    public void Remove(TaskId task)
    {
        Collector.Complete(task, LogPolicy.Default);
        Retained.Take(task, Collector.Files(task));
        Collector.Remove(task);
    }

    /// <summary>A task that prints once and is removed.</summary>
    public void Run(
        ulong task,
        string text,
        string service = "web",
        int slot = 1,
        string stack = "",
        long segmentBytes = 4096
    )
    {
        TaskId id = Begin(task, service, slot, stack, segmentBytes);
        Print(id, text);
        Remove(id);
    }

    /// <summary>Returns whole lines.</summary>
    public async Task<string[]> SearchAsync(LogSearchPlan plan)
    {
        StringBuilder text = new();
        await foreach (LogSearchStep step in Store.SearchAsync(plan, CancellationToken.None))
        {
            foreach (FoundLogLine found in step.Lines)
            {
                text.Append(Encoding.UTF8.GetString(found.Line.Data.Span)).Append(found.Line.GoesOn ? "" : "\n");
            }
        }

        return text.ToString().Split('\n')[..^1];
    }

    public void Dispose()
    {
        Retained.Dispose();
        Collector.Dispose();
        _temporary.Dispose();
    }

    private RetainedLogs Open() =>
        new(RetainedDirectory, this, NullLogger.Instance) { MaxCount = 10, ReadShortage = () => Shortage };
}
