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
            // A power cut may have left an empty file.
            LogDirectory files = collector.Files(source.TaskId);
            if (Directory.Exists(files.Path) && new FileInfo(files.Source) is { Exists: false } or { Length: 0 })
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
}
