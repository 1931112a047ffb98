using System.Runtime.CompilerServices;
using Cluster.Agent.Logs;
using Cluster.Containers.Logs.Retention;
using Cluster.Containers.Logs.Search;
using Cluster.Model.Logs;

namespace Cluster.Containers.Logs;

/// <summary>Gives the agent the logs that are being collected and the retained ones, as one store.</summary>
/// <param name="catchUpAsync">Collects what a task has printed so far.</param>
internal sealed class LogStore(
    LogCollector collector,
    RetainedLogs retained,
    Func<TaskId, CancellationToken, Task> catchUpAsync,
    TimeProvider time
) : ILogStore
{
    public void Adopt(IEnumerable<LogSource> sources)
    {
        foreach (LogSource source in sources)
        {
            LogDirectory files = collector.Files(source.TaskId);
            if (Directory.Exists(files.Path) && IsLacking(files, source))
            {
                LogSourceFile.TryWrite(files, source);
            }
        }
    }

    public void UseRetention(LogRetention retention) => retained.Use(retention);

    public void RemoveRetained()
    {
        try
        {
            retained.Clear();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException($"remove the logs of removed tasks: {e.Message}", IsTemporary: true, e);
        }
    }

    public async IAsyncEnumerable<LogSearchStep> SearchAsync(
        LogSearchPlan plan,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        if (!plan.Follow)
        {
            await Task.WhenAll(plan.Tasks.Select(taskId => catchUpAsync(taskId, ct)));
        }

        await foreach (LogSearchStep step in new LogSearch(plan, collector, retained, time).RunAsync(ct))
        {
            yield return step;
        }
    }

    private static bool IsLacking(LogDirectory files, LogSource source)
    {
        try
        {
            LogSource? stored = LogSourceFile.Read(files, source.TaskId);
            return stored is null || (stored.Stack.Length == 0 && source.Stack.Length > 0);
        }
        catch (IOException)
        {
            return true;
        }
    }
}
