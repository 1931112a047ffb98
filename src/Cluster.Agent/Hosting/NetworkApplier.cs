using Cluster.Agent.Networking;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Applies the newest network table to the node. A table that arrives while another is being applied replaces the
/// waiting one, and a failed table is retried until a newer one arrives. The event loop submits the tables, and
/// operations wait for them.
/// </summary>
internal sealed partial class NetworkApplier(AgentHostOptions options, CancellationToken stopping)
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(5);

    /// <summary>Other components rely on a node learning of a task change within half a second.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private NetworkTable? _next;
    private TaskCompletionSource _tried = Completed();
    private TaskCompletionSource _news = Completed();

    /// <summary>Completes when every table submitted so far has been tried, or replaced by one that has.</summary>
    public Task Tried
    {
        get
        {
            lock (_lock) return _tried.Task;
        }
    }

    public Task Working { get; private set; } = Task.CompletedTask;

    public void Apply(NetworkTable table)
    {
        lock (_lock)
        {
            if (_next is null) _tried = Pending();
            _next = table;
            _news.TrySetResult();
            if (Working.IsCompleted) Working = Task.Run(WorkAsync, CancellationToken.None);
        }
    }

    private async Task WorkAsync()
    {
        NetworkTable? failed = null;
        while (!stopping.IsCancellationRequested)
        {
            TaskCompletionSource tried, news;
            NetworkTable table;
            lock (_lock)
            {
                if ((_next ?? failed) is not { } newest)
                {
                    Working = Task.CompletedTask;
                    return;
                }

                (table, _next) = (newest, null);
                (tried, news) = (_tried, _news = Pending());
            }

            long start = options.TimeProvider.GetTimestamp();
            failed = await TryAsync(table) ? null : table;
            tried.TrySetResult();
            TimeSpan took = options.TimeProvider.GetElapsedTime(start);

            // In a large cluster there may always be a newer table. Pause, so that the node has time for other work.
            if (failed is null) await Task.WhenAny(Task.Delay(took < LongestPause ? took : LongestPause, options.TimeProvider, stopping));
            else await Task.WhenAny(news.Task, Task.Delay(RetryPeriod, options.TimeProvider, stopping));
        }
    }

    private async Task<bool> TryAsync(NetworkTable table)
    {
        try
        {
            await options.Networks.ApplyAsync(table, stopping);
            return true;
        }
        catch (Exception e) // the edge: a mistake in the plane must not end the agent
        {
            if (!stopping.IsCancellationRequested) LogNotApplied(options.Logger, e);
            return false;
        }
    }

    private static TaskCompletionSource Pending() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static TaskCompletionSource Completed()
    {
        TaskCompletionSource completed = Pending();
        completed.SetResult();
        return completed;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "the agent could not apply the network configuration from the managers and will retry")]
    private static partial void LogNotApplied(ILogger logger, Exception exception);
}
