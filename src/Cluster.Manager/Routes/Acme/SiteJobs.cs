using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Routes.Acme;

/// <summary>The running orders and renewal checks, at most one for each host. Only the certificate loop uses it.</summary>
internal sealed partial class SiteJobs(TimeProvider time, ILogger logger) : IAsyncDisposable
{
    public const int MaxJobs = 8;

    /// <summary>An order whose failure could not be stored has no back-off, so it keeps its place for this long.</summary>
    private static readonly TimeSpan PauseAfterError = TimeSpan.FromSeconds(10);

    private readonly List<Job> _jobs = [];

    public bool IsFull => _jobs.Count >= MaxJobs;

    public IEnumerable<string> Hosts => _jobs.Select(static job => job.Host);

    public IEnumerable<Task> Tasks => _jobs.Select(static job => job.Task);

    public void Start(string host, Func<CancellationToken, Task> work)
    {
        CancellationTokenSource stop = new();
        _jobs.Add(new(host, stop, Task.Run(() => RunAsync(host, work, stop.Token))));
    }

    public async Task CancelAsync(Func<string, bool> isUnwanted)
    {
        foreach (Job job in _jobs.Where(job => isUnwanted(job.Host)))
        {
            await job.Stop.CancelAsync();
        }
    }

    public void RemoveEnded()
    {
        foreach (Job job in _jobs.FindAll(static job => job.Task.IsCompleted))
        {
            job.Stop.Dispose();
            _jobs.Remove(job);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await CancelAsync(static _ => true);
        await Task.WhenAll(Tasks);
        RemoveEnded();
    }

    private async Task RunAsync(string host, Func<CancellationToken, Task> work, CancellationToken ct)
    {
        try
        {
            await work(ct);
        }
        catch (Exception e) // the edge: a site's certificate must not end the manager
        {
            if (!ct.IsCancellationRequested)
            {
                LogFailed(host, e.Message);
                await Task.Delay(PauseAfterError, time, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The certificate of {Host} could not be checked or updated: {Reason}")]
    private partial void LogFailed(string host, string reason);

    private sealed record Job(string Host, CancellationTokenSource Stop, Task Task);
}
