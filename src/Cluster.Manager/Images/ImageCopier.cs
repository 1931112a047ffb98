using Cluster.Control.Images;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Store;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Images;

/// <summary>
/// While this manager leads, has nodes fetch the images that <see cref="ImageCopyPlan"/> assigns to them. It stores
/// nothing: nodes report their copies, and the plan follows from these reports.
/// </summary>
internal sealed partial class ImageCopier(
    ManagerEventLoop control,
    NodeExec nodes,
    TimeProvider timeProvider,
    ILogger<ImageCopier> logger
)
{
    /// <summary>The limit for each kind of copy, so that a slow registry cannot delay second copies.</summary>
    private const int MaxRunning = 4;

    private static readonly TimeSpan CopyTimeout = TimeSpan.FromMinutes(30);

    /// <summary>The shortest time between two plans. A finishing deployment waits for the second copy.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<ImageCopy, Task<bool>> _running = [];
    private readonly ImageCopyAttempts _attempts = new();

    public async Task RunAsync(CancellationToken ct)
    {
        try
        {
            while (true)
            {
                Task[] changes = [control.Committed.Next, control.Leadership.Next];
                DateTimeOffset now = timeProvider.GetUtcNow();
                await RecordEndedAsync(now);
                if (control.IsLeading)
                {
                    StartDue(control.Committed.Current, now, ct);
                }

                await Task.Delay(Pause, timeProvider, ct);
                await WaitAsync(changes, _attempts.TimeUntilNext(now), ct);
            }
        }
        finally
        {
            await Task.WhenAll(_running.Values);
        }
    }

    private async Task WaitAsync(Task[] changes, TimeSpan untilDue, CancellationToken ct)
    {
        using CancellationTokenSource waiting = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task[] causes = [.. changes, Task.Delay(untilDue, timeProvider, waiting.Token), .. _running.Values];
        await Task.WhenAny(causes);
        await waiting.CancelAsync();
        ct.ThrowIfCancellationRequested();
    }

    private async Task RecordEndedAsync(DateTimeOffset now)
    {
        foreach ((ImageCopy copy, Task<bool> work) in _running.Where(static one => one.Value.IsCompleted).ToArray())
        {
            _running.Remove(copy);
            _attempts.Record(copy, await work, now);
        }

        _attempts.ForgetOld(now);
    }

    private void StartDue(StoreSnapshot view, DateTimeOffset now, CancellationToken ct)
    {
        IEnumerable<ImageCopy> planned = ImageCopyPlan
            .SecondCopies(view, IsPossible)
            .Concat(ImageCopyPlan.ForReplicas(view));
        foreach (ImageCopy copy in planned)
        {
            if (_attempts.IsDue(copy, now) && CanStart(copy))
            {
                _running[copy] = CopyAsync(copy, view.GetNode(copy.Node)!.Name, ct);
            }
        }

        bool IsPossible(ImageCopy copy) =>
            !_attempts.HasJustFailed(copy, now) && !ImageRelayService.IsClosedTo(view, copy.Node, copy.Reference);
    }

    private bool CanStart(ImageCopy copy)
    {
        ImageCopy[] alike = [.. _running.Keys.Where(other => other.IsForReplica == copy.IsForReplica)];
        if (alike.Length >= MaxRunning)
        {
            return false;
        }

        // The plan may choose another node while the second copy is on its way.
        return copy.IsForReplica ? !alike.Contains(copy) : !alike.Any(other => other.Digest == copy.Digest);
    }

    private async Task<bool> CopyAsync(ImageCopy copy, string node, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(CopyTimeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        string? error;
        try
        {
            if (copy.IsForReplica && await ReadManifestAsync(copy, pull: false, either.Token) is null)
            {
                return true;
            }

            error = await ReadManifestAsync(copy, pull: true, either.Token);
        }
        catch (Exception e) // the edge: an image must not end the manager
        {
            error = timeout.IsCancellationRequested ? "the transfer takes too long" : e.Message;
        }

        if (error is null)
        {
            LogCopied(logger, copy.Reference, node);
        }
        else if (!ct.IsCancellationRequested)
        {
            LogNotCopied(logger, copy.Reference, node, error);
        }

        return error is null;
    }

    /// <summary>A node sends the manifest only if it has the whole image.</summary>
    /// <returns>The reason why the node does not have the image, or null if it has.</returns>
    private Task<string?> ReadManifestAsync(ImageCopy copy, bool pull, CancellationToken ct)
    {
        V1.ExecStart start = new()
        {
            NodeId = copy.Node.ToString(),
            ReadImage = new V1.ReadImageRequest { Reference = copy.Reference, Pull = pull },
        };
        return nodes.ReadAsync(start, static (_, _) => Task.CompletedTask, ct);
    }

    [LoggerMessage(LogLevel.Information, "image {Image} was copied to node {Node}")]
    private static partial void LogCopied(ILogger logger, string image, string node);

    [LoggerMessage(LogLevel.Warning, "image {Image} could not be copied to node {Node}, and will be retried: {Reason}")]
    private static partial void LogNotCopied(ILogger logger, string image, string node, string reason);
}
