using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Containers.Logs;
using Cluster.Model.Ids;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cluster.UnitTests.Containers.Logs;

public sealed class LogCollectorTests : IDisposable
{
    private readonly TemporaryDirectory _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public void Warns_once_while_the_disk_is_full()
    {
        WarningCounter warnings = new();
        using LogCollector keeper = new(_temporary.Path, TimeProvider.System, warnings);
        TaskId taskId = new(1);
        keeper.Attach(taskId, new LogPolicy(4096, 1 << 20));
        LogDirectory files = keeper.Files(taskId);
        for (int expected = 1; expected <= 2; expected++)
        {
            File.CreateSymbolicLink(files.Next, "/dev/full");
            File.AppendAllText(files.Stdout, new string('x', 5000) + "\n" + new string('y', 5000) + "\n");
            for (int look = 0; look < 5; look++) keeper.PumpAll();
            Assert.Equal(expected, warnings.Count);
            File.Delete(files.Next);
            keeper.PumpAll();
        }
    }

    [Fact]
    public void Hears_of_output_and_need_not_look_for_it()
    {
        using LogCollector keeper = new(_temporary.Path, TimeProvider.System, new WarningCounter());
        TaskId taskId = new(1);
        keeper.Attach(taskId, new LogPolicy(4096, 1 << 20));
        LogTail tail = keeper.Running(taskId)!;
        keeper.PumpAll();
        for (int line = 0; line < 3; line++)
        {
            Assert.True(tail.IsQuiet);
            Task changed = tail.Changed;
            File.AppendAllText(keeper.Files(taskId).Stderr, "something\n");
            keeper.PumpAll();
            Assert.True(changed.IsCompleted);
            keeper.PumpAll(); // it hears of what it stored itself, too
        }
    }

    /// <summary>Nobody has looked at the output yet, and it takes several segments.</summary>
    [Fact]
    public async Task Has_all_that_was_printed_until_now_for_who_does_not_wait()
    {
        TaskId taskId = new(1);
        using LogCollector keeper = new(_temporary.Path, TimeProvider.System, new WarningCounter());
        keeper.Attach(taskId, new LogPolicy(1 << 18, 1 << 24));
        string[] lines = [.. Enumerable.Range(0, 50_000).Select(static i => $"line {i}")];
        File.AppendAllText(keeper.Files(taskId).Stdout, string.Join('\n', lines) + "\nand the beginning of one");
        keeper.CatchUp(taskId);
        List<string> read = [];
        await foreach (ContainerLogLine line in new LogReader(keeper.Files(taskId), () => keeper.Running(taskId)).ReadAsync(LogQuery.All, default))
            read.Add(System.Text.Encoding.UTF8.GetString(line.Data.Span));
        Assert.Equal(lines, read);
    }

    [Fact]
    public async Task Sleeps_until_a_task_comes_or_writes_something()
    {
        using LogCollector keeper = new(_temporary.Path, TimeProvider.System, new WarningCounter());
        using CancellationTokenSource ending = new();
        Task running = keeper.RunAsync(ending.Token);
        for (ulong task = 1; task <= 3; task++)
        {
            TaskId taskId = new(task);
            keeper.Attach(taskId, new LogPolicy(4096, 1 << 20));
            for (int line = 0; line < 3; line++)
            {
                Task changed = keeper.Running(taskId)!.Changed;
                File.AppendAllText(keeper.Files(taskId).Stdout, "something\n");
                await changed;
            }
        }

        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task Goes_on_with_what_another_keeper_had_whose_containers_may_write()
    {
        TaskId running = new(1), ended = new(2);
        using (LogCollector before = new(_temporary.Path, TimeProvider.System, new WarningCounter()))
        {
            foreach (TaskId taskId in (TaskId[])[running, ended]) before.Attach(taskId, new LogPolicy(4096, 8192));
            before.Complete(ended, LogPolicy.Default);
        }

        using LogCollector keeper = new(_temporary.Path, TimeProvider.System, new WarningCounter());
        File.AppendAllText(keeper.Files(running).Stdout, string.Concat(Enumerable.Repeat("meanwhile\n", 100_000)) + "last\n");
        Assert.True(keeper.Resume());
        Assert.Null(keeper.Running(ended));
        while (keeper.PumpAll()) { }
        Assert.InRange(keeper.Files(running).Segments().Sum(number => new FileInfo(keeper.Files(running).Segment(number)).Length), 1, 8192);
        keeper.Complete(running, LogPolicy.Default);
        List<string> lines = [];
        await foreach (ContainerLogLine line in new LogReader(keeper.Files(running), () => null).ReadAsync(LogQuery.All, CancellationToken.None))
            lines.Add(Encoding.UTF8.GetString(line.Data.Span));
        Assert.Matches("^.[0-9]+ bytes of output were dropped here", lines[0]);
        Assert.Equal("last", lines[^1]);
        using LogCollector after = new(_temporary.Path, TimeProvider.System, new WarningCounter());
        Assert.False(after.Resume());
    }

    private sealed class WarningCounter : ILogger<LogCollector>
    {
        public int Count { get; private set; }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Count++;
    }
}
