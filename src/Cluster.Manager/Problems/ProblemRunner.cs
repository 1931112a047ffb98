using Cluster.Control.EventLoop;
using Cluster.Control.Problems;
using Cluster.Manager.EventLoop;
using Cluster.Model.Problems;
using Cluster.Model.Time;
using Cluster.Store;
using Cluster.Store.Replication;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Problems;

/// <summary>
/// Runs the <see cref="ProblemLoop"/> while this manager leads. It works on committed snapshots beside the event loop,
/// so a pass over a large cluster delays no command.
/// </summary>
internal sealed partial class ProblemRunner(
    ManagerEventLoop control,
    LeaderSignals signals,
    NodeSampler sampler,
    TimeProvider time,
    ILogger<ProblemRunner> logger
)
{
    /// <summary>The pause between two passes grows by a second for this many records that the last one has read.</summary>
    private const double RecordsPerSecond = 20_000;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);

    /// <summary>Time alone can make or end a problem.</summary>
    private static readonly TimeSpan LongestRest = TimeSpan.FromSeconds(4);

    private readonly Observed<Decision> _latest = new(Decision.None);

    /// <summary>Empty unless this manager leads. Safe on any thread.</summary>
    public PathSurvey Paths => _latest.Current.Pass?.Paths ?? PathSurvey.Empty;

    /// <summary>Returns the problems as far as this manager knows them. Safe on any thread.</summary>
    public IEnumerable<ProblemRecord> List(StoreView committed) => _latest.Current.Pass?.Problems ?? committed.Problems;

    /// <summary>Returns the latest pass of this leadership, or null if there is none in time. Safe on any thread.</summary>
    /// <param name="isThorough">Whether to wait for a pass that knows the current state, and has asked all nodes.</param>
    /// <param name="patience">How long to wait.</param>
    /// <param name="ct">Cancels the wait.</param>
    public async Task<ProblemPass?> ReadAsync(bool isThorough, TimeSpan patience, CancellationToken ct)
    {
        ulong version = control.Committed.Current.Version;
        using CancellationTokenSource timeout = new(patience, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        await _latest.WhenAsync(IsGoodEnough, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _latest.Current.Pass;

        bool IsGoodEnough(Decision decision)
        {
            if (isThorough && decision.Pass is { HasUnaskedNodes: true })
            {
                sampler.Hurry();
                return false;
            }

            return decision.Pass is not null && (!isThorough || decision.Version >= version);
        }
    }

    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await control.Leadership.WhenAsync(static leadership => leadership.IsHere, ct);
            Leadership leadership = control.Leadership.Current;
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
            Task[] parts =
            [
                control.Leadership.WhenAsync(now => now != leadership || !now.IsHere, ending.Token),
                sampler.RunAsync(ending.Token),
                DecideAsync(ending.Token),
            ];
            Task first = await Task.WhenAny(parts);
            await ending.CancelAsync();
            await Task.WhenAll(parts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _latest.Publish(Decision.None);
            ct.ThrowIfCancellationRequested();

            // The edge: a fault in a rule must not end the manager. Status says that it does not know.
            if (first.Exception?.InnerException is { } error and not LeadershipLostException)
            {
                LogFailed(error);
                await Task.Delay(LongestRest, time, ct);
            }
            else if (first.IsFaulted)
            {
                // Raft has stepped down, and the event loop is about to hear of it.
                await control.Leadership.WhenAsync(now => now != leadership, ct);
            }
        }
    }

    private async Task DecideAsync(CancellationToken ct)
    {
        StoreSnapshot view = control.Committed.Current;
        ProblemLoop loop = new(view);
        Task writing = Task.CompletedTask;
        while (true)
        {
            await signals.ReadAsync(loop.Signals, ct);
            Task committed = control.Committed.Next;
            Task sampled = sampler.Next;
            view = CatchUp(loop, view);
            (ClusterTime now, ClusterTime wallClock) = await control.AskAsync(
                () => (control.Core.Now, control.Core.ScheduleNow),
                ct
            );
            sampler.PassOn(loop.Signals, view, now);
            ProblemPass pass = loop.Run(view, now, wallClock);
            _latest.Publish(new(pass, view.Version));

            // A write waits while the disk is full, which is when the list is needed most.
            if (pass.Writes is { } writes && writing.IsCompleted)
            {
                writing = WriteAsync(writes, ct);
            }

            int records = pass.TasksRead + view.NodeCount + view.ServiceCount;
            await Task.Delay(ShortestPause * (1 + (records / RecordsPerSecond)), time, ct);
            await Task.WhenAny(committed, sampled, Task.Delay(LongestRest, time, ct));
            ct.ThrowIfCancellationRequested();
        }
    }

    private async Task WriteAsync(ProblemWrites writes, CancellationToken ct)
    {
        try
        {
            await control.SubmitAsync<int>(ProblemWrites.Actor, transaction => writes.Apply(transaction), ct);
        }
        catch (Exception e) when (e is LeadershipLostException or OperationCanceledException)
        {
            // The next pass, or the next leader, finds the same difference.
        }
        catch (InvalidOperationException e)
        {
            LogFailed(e);
        }
    }

    /// <summary>Passes the changes after a state to the loop, and returns the newest state.</summary>
    private StoreSnapshot CatchUp(ProblemLoop loop, StoreSnapshot known)
    {
        StoreSnapshot newest = control.Committed.Current;
        ulong version = known.Version;
        while (version < newest.Version)
        {
            WatchWindow window = control.Core.Replica.WatchFrom(version);
            if (window.Compacted || window.Batches.IsEmpty)
            {
                loop.ForgetTasks();
                break;
            }

            // The replica may be ahead of the published state. Its later changes are passed again next time.
            foreach (ChangeBatch batch in window.Batches)
            {
                loop.Committed(batch.Changes);
                version = batch.Version;
            }
        }

        return newest;
    }

    [LoggerMessage(LogLevel.Error, "The list of problems could not be updated")]
    private partial void LogFailed(Exception error);

    /// <param name="Version">The version of the state that the pass has read.</param>
    private sealed record Decision(ProblemPass? Pass, ulong Version)
    {
        public static readonly Decision None = new(null, 0);
    }
}
